import type { Observation } from '../../reconcilers/facts/observation.ts';
import type { Finding } from '../../reconcilers/reasons.ts';
import { otherController, recordedRival } from '../../reconcilers/report/unconnected.ts';
import type { GroupNode } from '../ports/group-nodes.ts';
import type { StoredGroup } from '../ports/store.ts';
import type { Timers } from '../ports/timers.ts';
import { Ownership } from './ownership.ts';

type Nodes = ReadonlyMap<string, GroupNode>;

/** The `Ownership` of every group. It outlives a group's connections. */
export class GroupOwners {
  readonly #timers: Timers;
  readonly #probeMs: number;
  readonly #groups = new Map<string, Ownership>();

  constructor(timers: Timers, probeMs: number) {
    this.#timers = timers;
    this.#probeMs = probeMs;
  }

  of({ key, status }: StoredGroup): Ownership {
    const known = this.#groups.get(key);
    if (known !== undefined) return known;
    const wasWaiting = recordedRival(status) !== undefined;
    const ownership = new Ownership(this.#timers, { probeMs: this.#probeMs, wasWaiting });
    this.#groups.set(key, ownership);
    return ownership;
  }

  mayAct(stored: StoredGroup, nodes: Nodes, observation: Observation): Promise<boolean> {
    const connected = observation.nodes.filter(
      ({ redis }) => redis.state === 'answers' || redis.state === 'loading' || 'sameServerAs' in redis,
    );
    return this.of(stored).mayAct(connected.flatMap(({ name }) => nodes.get(name) ?? []));
  }

  /** Why the group waits, once that is certain. */
  finding(stored: StoredGroup): Finding | undefined {
    const { rival } = this.of(stored);
    return rival && otherController(stored.group.metadata.name, rival);
  }

  /** When (ms) to poll again. Two controllers that gave way to each other must not return at the same time. */
  retryMs(stored: StoredGroup): number {
    const isUrgent = stored.status.currentPrimary !== undefined && this.of(stored).rival === undefined;
    return (isUrgent ? 50 : 1_000) + Math.random() * 300;
  }

  forget(key: string): void {
    this.#groups.get(key)?.stop();
    this.#groups.delete(key);
  }

  stop(): void {
    for (const ownership of this.#groups.values()) ownership.stop();
  }
}
