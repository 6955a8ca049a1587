import type { Observation } from '../../../reconcilers/facts/observation.ts';
import type { Data, Segment } from '../../support/node/history.ts';
import type { Server } from '../../support/node/server.ts';

type Servers = ReadonlyMap<string, Server>;

/** What each controller process has seen. A new process has seen nothing. */
export class Observations {
  readonly #segments = new Map<string, Segment>();
  readonly #bySeat = new Map<string, Map<string, Data>>();
  /** By node, whoever it was shown to. */
  readonly #newest = new Map<string, Data>();
  /** Which process of a node's Redis was last there, as Redis itself or its host reported. */
  readonly #incarnations = new Map<string, number>();
  /** Processes that have ended, and none has taken their place. */
  readonly #dead = new Set<string>();
  readonly #hostUnreachable = new Map<string, Set<string>>();
  /** When any controller last heard a node. */
  readonly heardAt = new Map<string, number>();

  /** Registers a segment, so that its replication ID is recognized when a controller observes it later. */
  knows(segment: Segment): void {
    if (!this.#segments.has(segment.id)) this.#segments.set(segment.id, segment);
  }

  /** A new process knows nothing of what the one before saw. */
  began(by: string): void {
    this.#bySeat.delete(by);
    this.#dead.delete(by);
  }

  /** Its process has ended, or another one leads: it can report nothing more. */
  died(by: string): void {
    this.#dead.add(by);
  }

  probed(by: string, { nodes }: Observation, { at, servers }: { at: number; servers: Servers }): void {
    const own = this.#bySeat.get(by) ?? new Map<string, Data>();
    this.#bySeat.set(by, own);
    const unreachable = nodes.filter(({ host }) => host.state !== 'answers').map(({ name }) => name);
    this.#hostUnreachable.set(by, new Set(unreachable));
    for (const { name, redis, host } of nodes) {
      const isThere = host.state === 'answers' && host.redisUnit?.state === 'running';
      if (isThere) this.#incarnations.set(name, servers.get(name)?.incarnation ?? 0);
      if (redis.state !== 'answers') continue;
      this.#incarnations.set(name, Number(redis.runId.split('#')[1]));
      this.heardAt.set(name, at);
      const segment = this.#segments.get(redis.replicationId);
      if (segment === undefined) continue;
      const data = { segment, offset: redis.offset + segment.zero };
      const before = own.get(name);
      // What it held before it started from an append-only file is known by its name then.
      if (before !== undefined && before.segment.zero < segment.zero) own.set(`${name} before`, before);
      own.set(name, data);
      this.#newest.set(name, data);
    }
  }

  /** The data at a recorded replication ID and offset. */
  dataAt(record: { replicationId: string; offset: number } | undefined): Data | undefined {
    const segment = this.#segments.get(record?.replicationId ?? '');
    if (record === undefined || segment === undefined) return undefined;
    return { segment, offset: record.offset + segment.zero };
  }

  /** The processes that still run, and what each of them last saw the nodes hold. */
  *known(): Iterable<readonly [by: string, data: Data]> {
    for (const [by, own] of this.#bySeat)
      if (!this.#dead.has(by)) for (const data of own.values()) yield [by, data];
  }

  /** What that process last saw the node hold. */
  of(by: string, node: string): Data | undefined {
    return this.#bySeat.get(by)?.get(node);
  }

  /** What anybody last saw it hold. */
  newestOf(node: string): Data | undefined {
    return this.#newest.get(node);
  }

  incarnationOf(node: string): number | undefined {
    return this.#incarnations.get(node);
  }

  /** Whether the node's host failed to answer that process's last probe. */
  isHostUnreachable(by: string, node: string): boolean {
    return this.#hostUnreachable.get(by)?.has(node) === true;
  }
}
