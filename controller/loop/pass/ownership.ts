import type { Observation } from '../../../reconcilers/facts/observation.ts';
import { recordedRival } from '../../../reconcilers/report/unconnected.ts';
import type { Timers } from '../../ports/clock.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import {
  type ControllerConnection,
  expiredSeconds,
  isLive,
  type PresencePort,
} from '../../ports/presence.ts';
import type { StoredGroup } from '../../ports/store.ts';

/**
 * Rivals judge us alive by our connections' idle time. We reset it this often, even during a long action or backoff.
 */
const touchEveryMs = 2_500;
/** We stop resetting the idle time if a pass is stuck for this long, so that another controller can take over. */
const maxTouchMs = 60_000;
/**
 * After this long without contact (`#contactAt`), a rival may count us as gone. Redis rounds idle times, hence the 1 s.
 */
const absenceMs = (expiredSeconds - 1) * 1_000;
/** How often the owner (the controller that manages the servers) checks for other controllers. */
const recheckMs = 10_000;
/** How long the owner may be away, as for a restart, before a waiting controller takes over. */
const restartGraceMs = 10_000;
/**
 * A controller that was waiting before its restart waits this long, so that the owner goes first if both
 * start together.
 */
const headStartMs = 3_000;

type Node = Pick<GroupNode, 'name' | 'presence'>;

export interface Rival extends ControllerConnection {
  readonly node: string;
}

interface Wait {
  readonly since: number;
  /** The earliest time to take over. */
  until: number;
  rival?: Rival;
  /**
   * The rival has stayed active for longer than `expiredSeconds`, so it is not a dead process's leftover connection.
   */
  isConfirmed: boolean;
  isRecorded?: boolean;
}

/**
 * Keeps two controllers from managing the same Redis servers. Each names its connections, and then looks in CLIENT LIST
 * for those of other controllers ("rivals"), so at least one of two sees the other. That one disconnects and waits. The
 * owner calls `mayAct` in every pass. A waiting controller calls `poll` instead, until the rival is gone.
 */
export class Ownership {
  readonly #timers: Timers;
  readonly #probeMs: number;
  readonly #contactAt = new Map<string, number>();
  readonly #checkedAt = new Map<string, number>();
  /** When we first saw each live rival connection, by its address. `#findRival` yields to a newer one that stays. */
  #newcomers = new Map<string, number>();
  /**
   * Our last address at each node. The server may still list it after a reconnect, and it must not count as a rival.
   */
  readonly #addresses = new Map<string, string>();
  #wait: Wait | undefined;
  #stopTouching: (() => void) | undefined;

  constructor(timers: Timers, { probeMs, wasWaiting }: { probeMs: number; wasWaiting: boolean }) {
    this.#timers = timers;
    this.#probeMs = probeMs;
    const now = timers.now();
    if (wasWaiting) this.#wait = { since: now, until: now + headStartMs, isConfirmed: true };
  }

  get isWaiting(): boolean {
    return this.#wait !== undefined;
  }

  /** The controller that we are waiting for, once it is known to be alive. */
  get rival(): Rival | undefined {
    return this.#wait?.isConfirmed === true ? this.#wait.rival : undefined;
  }

  get isWaitRecorded(): boolean {
    return this.#wait?.isRecorded === true;
  }

  noteWaitRecorded(): void {
    if (this.#wait !== undefined) this.#wait.isRecorded = true;
  }

  /**
   * False if the pass must not act: we have just connected and got no CLIENT LIST yet, or found a rival and now wait.
   */
  async mayAct(answering: readonly Node[]): Promise<boolean> {
    this.stop();
    const nodes = answering.filter(({ presence }) => presence !== undefined);
    if (nodes.length === 0) return true;
    const now = this.#timers.now();
    const isOlder = (times: Map<string, number>, { name }: Node, ms: number): boolean =>
      now - (times.get(name) ?? Number.NEGATIVE_INFINITY) >= ms;
    const outOfContact = nodes.filter((node) => isOlder(this.#contactAt, node, absenceMs));
    const isCheckDue =
      outOfContact.length > 0 || nodes.some((node) => isOlder(this.#checkedAt, node, recheckMs));
    const hasJustConnected = outOfContact.length === nodes.length;
    const rival = isCheckDue ? await this.#findRival(nodes, hasJustConnected) : undefined;
    if (rival !== undefined) {
      this.#wait = { since: now, until: now, rival, isConfirmed: false };
      this.#contactAt.clear();
      return false;
    }
    if (hasJustConnected && this.#checkedAt.size === 0) return false;
    for (const { name } of nodes) this.#contactAt.set(name, now);
    this.#keepTouching(nodes, now + this.#probeMs + maxTouchMs);
    return true;
  }

  /** Ends the wait if no rival is live. A confirmed rival may only be restarting, so it first gets `restartGraceMs`. */
  async poll(nodes: readonly Node[]): Promise<void> {
    const wait = this.#wait;
    if (wait === undefined) return;
    const now = this.#timers.now();
    const lists = await Promise.all(nodes.map((node) => connectionsAt(node, node.presence?.peek())));
    const rival = lists.flatMap((list) => list ?? []).find(isLive);
    if (rival !== undefined) {
      wait.rival = rival;
      // A dead process's connection would have expired by now. The extra second covers the rounding of idle times.
      wait.isConfirmed ||= now - wait.since > (expiredSeconds + 1) * 1_000;
      if (wait.isConfirmed) wait.until = now + restartGraceMs - rival.idleSeconds * 1_000;
    } else if (wait.isConfirmed && lists.every((list) => list === undefined)) {
      // Unreachable servers do not show that the owner has left.
      wait.until = now + restartGraceMs;
    } else if (now >= wait.until) this.#wait = undefined;
  }

  stop(): void {
    this.#stopTouching?.();
    this.#stopTouching = undefined;
  }

  /**
   * Returns the controller to yield to: any live one if we have just connected, otherwise one that connected before us.
   */
  async #findRival(nodes: readonly Node[], hasJustConnected: boolean): Promise<Rival | undefined> {
    const now = this.#timers.now();
    this.#checkedAt.clear();
    const lists = await Promise.all(
      nodes.map((node) => connectionsAt(node, node.presence?.list(hasJustConnected))),
    );
    const connections = lists.flatMap((list) => list ?? []);
    const previousAddresses = [...this.#addresses.values()];
    for (const { node, address } of connections.filter(({ rank }) => rank === 'own'))
      this.#addresses.set(node, address);
    for (const [at, { name }] of nodes.entries()) if (lists[at] !== undefined) this.#checkedAt.set(name, now);
    // Compare with our addresses at all nodes: if two nodes lead to one server, each lists our other connection.
    const ownAddresses = new Set([...previousAddresses, ...this.#addresses.values()]);
    const rivals = connections.filter((one) => isLive(one) && !ownAddresses.has(one.address));
    const firstSeen = ({ address }: Rival): number => this.#newcomers.get(address) ?? now;
    this.#newcomers = new Map(rivals.map((one) => [one.address, firstSeen(one)]));
    // Also yield to a newer connection that stays: its controller has evidently not yielded to us.
    return rivals.find(
      (one) => hasJustConnected || one.rank === 'older' || now - firstSeen(one) > recheckMs * 1.5,
    );
  }

  #keepTouching(nodes: readonly Node[], until: number): void {
    const reachable = new Set(nodes);
    const touch = async (node: Node): Promise<void> => {
      const now = this.#timers.now();
      // After a freeze a rival may have taken over, so only `mayAct` may renew the contact.
      const isPresent = now - (this.#contactAt.get(node.name) ?? 0) < absenceMs;
      if (isPresent && (await node.presence?.touch())) this.#contactAt.set(node.name, now);
      else reachable.delete(node);
    };
    const arm = (): void => {
      this.#stopTouching = this.#timers.after(touchEveryMs, () => {
        for (const node of reachable) void touch(node);
        if (this.#timers.now() < until) arm();
      });
    };
    arm();
  }
}

async function connectionsAt(
  { name }: Node,
  list?: ReturnType<PresencePort['list']>,
): Promise<Rival[] | undefined> {
  return (await list)?.map((connection) => ({ ...connection, node: name }));
}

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

  /**
   * The delay (ms) until the next `poll`, short if a primary may be unmanaged. Jitter separates two that both yielded.
   */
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
