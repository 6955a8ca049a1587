import { serviceOf } from '../../../../reconcilers/adopt/programs.ts';
import type { NodeObservation, ServerView } from '../../../../reconcilers/facts/observation.ts';
import type { ClientConnection, GroupNode } from '../../../ports/group-nodes.ts';

/** A service with a connection over which it has written. `node` is where the service runs. */
export interface Writer {
  readonly unit: string;
  readonly node: string;
}

/** A node with its last probe. */
export type ProbedNode = NodeObservation & { readonly ports: GroupNode };

/**
 * The most surveys in a row that ask no host. Each question costs the host a scan of its processes and lines in its
 * log, and a program that keeps opening connections would cause one in every survey.
 */
const maxSkippedSurveys = 7;

/** Finds the services that write to one node's Redis. It asks a host only about connections that are new to it. */
export class WriterSurvey {
  /** By client ID, the connections that have written and are still open. undefined: no service has it. */
  #known = new Map<number, Writer | undefined>();
  #before: ServerView | undefined;
  #skipped = 0;
  #toSkip = 0;

  /** Names each service once for its node. Resolves with undefined if Redis does not list its clients. */
  async run(
    server: GroupNode,
    view: ServerView,
    nodes: readonly ProbedNode[],
  ): Promise<readonly Writer[] | undefined> {
    const connections = await server.connections?.();
    if (connections === undefined) return undefined;
    const open = new Set(view.runId === this.#before?.runId ? connections.map(({ id }) => id) : []);
    this.#known = new Map([...this.#known].filter(([id]) => open.has(id)));
    const fresh = this.#writersAmong(connections, view).filter(({ id }) => !this.#known.has(id));
    this.#before = view;
    const byNode = Map.groupBy(fresh, (one) => nodes.find((node) => isOn(node, one, server.name)));
    byNode.delete(undefined);
    if (this.#isQuestionDue(byNode.size > 0))
      for (const [node, ones] of byNode) if (node !== undefined) await this.#identify(ones, node, server);
    const writers = [...this.#known.values()].filter((writer) => writer !== undefined);
    // A pool has many connections.
    return [...new Map(writers.map((writer) => [`${writer.node} ${writer.unit}`, writer])).values()];
  }

  /** A transaction may only read. It counts if Redis was written to, and no other connection explains that. */
  #writersAmong(connections: readonly ClientConnection[], view: ServerView): ClientConnection[] {
    const writers = connections.filter(({ id, use }) => use === 'write' || this.#known.has(id));
    const wasWritten = this.#before !== undefined && view.unsavedChanges !== this.#before.unsavedChanges;
    return writers.length === 0 && wasWritten
      ? connections.filter(({ use }) => use === 'transaction')
      : writers;
  }

  /** Backs off while every survey finds new connections. */
  #isQuestionDue(hasFresh: boolean): boolean {
    if (hasFresh && this.#skipped < this.#toSkip) {
      this.#skipped += 1;
      return false;
    }
    this.#skipped = 0;
    this.#toSkip = hasFresh ? Math.min(this.#toSkip + 1, maxSkippedSurveys) : 0;
    return hasFresh;
  }

  async #identify(
    connections: readonly ClientConnection[],
    { name: node, ports }: ProbedNode,
    server: GroupNode,
  ): Promise<void> {
    const reply = await ports.host?.clients?.([server.endpoint.port]);
    if (reply?.kind !== 'done') return;
    const units = new Map(reply.value.map((program) => [plainAddress(program.own), serviceOf(program)]));
    for (const { id, address } of connections) {
      const unit = units.get(plainAddress(address));
      this.#known.set(id, unit === undefined ? undefined : { unit, node });
    }
  }
}

/** A Java client has an IPv6 socket also for IPv4, so its host shows `[::ffff:127.0.0.1]:4242`. */
const plainAddress = (address: string): string => address.replace(/^\[::ffff:([\d.]+)\]/, '$1');

/** True if the connection to the Redis of `server` comes from this node, and its host can be asked about it. */
function isOn({ name, redis, host, ports }: ProbedNode, from: ClientConnection, server: string): boolean {
  if (host.state !== 'answers') return false;
  const address = (redis.state === 'answers' && redis.ip) || ports.endpoint.host;
  return from.isLocal ? name === server : from.host === address;
}
