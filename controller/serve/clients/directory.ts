import { EventEmitter, once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { NodeStatus, Status, TransitionRecord } from '../../../crd/status.ts';
import { recordedRival } from '../../../reconcilers/report/unconnected.ts';
import { type Knowledge, type RedisProbe, rolesOf } from '../../../reconcilers/routing/node-roles.ts';
import { promotedRoutes, type Routes, routesOf } from '../../../reconcilers/routing/routes.ts';
import type { ControllerEvent } from '../../loop/pass/controller.ts';
import type { StoredGroup, StorePort } from '../../ports/store.ts';
import { CrashSuspicion } from './crash-suspicion.ts';
import { GroupNames } from './group-names.ts';

export interface ListedGroup extends Routes {
  readonly key: string;
  readonly name: string;
  readonly aliases: readonly string[];
}

export interface Move {
  readonly group: ListedGroup;
  readonly from: string;
  readonly to: string;
}

/** A replica is no longer offered to readers, or is again. */
export interface ReplicaChange {
  readonly group: ListedGroup;
  readonly node: string;
  readonly primary: string;
  readonly isDown: boolean;
}

interface Entry {
  readonly doubt: CrashSuspicion;
  routes?: Routes;
  /** The last pass of this controller, while it leads. */
  pass?: Knowledge | undefined;
  /** On a controller that does not lead (a follower): its own last probe, and the status at that time. */
  probed?: { readonly probe: RedisProbe; readonly status: Status } | undefined;
  /** The primary that was last announced to listeners. */
  announced?: string | undefined;
  lastMove?: Pick<TransitionRecord, 'from' | 'completionTime'>;
  /** The replicas that listeners know to be down. */
  down: readonly string[];
  replicaTimer?: NodeJS.Timeout | undefined;
}

interface DirectoryOptions {
  readonly store: Pick<StorePort, 'keys' | 'get'>;
  /** Whether the store may have a newer status than this process. Absent: never. */
  readonly isStale?: () => boolean;
  /** Resolves when the store has tried to read its groups. The ports open earlier. */
  readonly firstRead?: Promise<void>;
}

/** How long (ms) a query waits for a primary. */
export interface WaitLimits {
  /** Applies while there is a fallback, such as the outgoing primary. */
  readonly briefMs: number;
  readonly maxMs: number;
}

/** A query first waits this many event loop turns, so that a lost connection that arrived with it is noticed. */
const closingTurns = 4;

/** Time (ms) for clients to reach a new primary before another event makes node-redis start over. */
export const settleMs = 1_000;

/**
 * Tracks each group's primary and readable replicas for the Sentinel port and the HTTP checks, and emits their changes.
 */
export class Directory extends EventEmitter<{ move: [Move]; replica: [ReplicaChange] }> {
  readonly names: GroupNames;
  readonly #options: DirectoryOptions;
  readonly #entries = new Map<string, Entry>();
  /** Wakes those who wait for the primary of a group, by its key. */
  readonly #changed = new EventEmitter().setMaxListeners(0);

  constructor(options: DirectoryOptions) {
    super();
    this.#options = options;
    this.names = new GroupNames(options.store);
  }

  note(event: ControllerEvent): void {
    const { key } = event;
    const promoted = promotionIn(event);
    if (event.kind === 'decided') {
      const { spec, observation } = event.situation;
      const entry = this.#entry(key);
      entry.doubt.settle(event.situation);
      entry.pass = { spec, status: event.decision.status, probe: observation.nodes };
      entry.routes = routesOf(entry.pass, entry.routes);
      this.refresh(key);
    } else if (promoted !== undefined) this.#noteMove(key, promoted.node, promoted.epoch);
    else if (event.kind === 'lost' || event.kind === 'demoting') this.#entry(key).doubt.raise(event.node);
    else if (event.kind === 'waiting') this.#entry(key).pass = undefined;
    else if (event.kind === 'gone' || event.kind === 'retired') this.#entries.delete(key);
  }

  /** Forgets the last passes. Call it when this process no longer leads, since their observations go stale. */
  clear(): void {
    for (const entry of this.#entries.values()) entry.pass = undefined;
  }

  /** Returns the groups that a follower must probe itself, because their stored status may be out of date. */
  needingProbe(): readonly StoredGroup[] {
    const { store } = this.#options;
    const unledKeys = store.keys().filter((key) => this.#entries.get(key)?.pass === undefined);
    return unledKeys.flatMap((key) => store.get(key) ?? []).filter(({ status }) => this.#mayBeBehind(status));
  }

  /** Records a follower's own probe. The first argument is the group as it was before the probe. */
  probed({ key, status }: StoredGroup, probe: RedisProbe): void {
    this.#entry(key).probed = { probe, status };
    this.refresh(key);
  }

  groups(): readonly ListedGroup[] {
    return this.#options.store.keys().flatMap((key) => this.#listedGroup(key) ?? []);
  }

  find(name: string): ListedGroup | undefined {
    const group = this.#listedGroup(this.names.ownerOf(name) ?? name);
    return group?.name === name || group?.aliases.includes(name) ? group : undefined;
  }

  /**
   * Returns each group's last change of primary, if it lies between these times (ms). After a restart, it reads status.
   */
  movesBetween(start: number, end: number): readonly Move[] {
    const { store } = this.#options;
    return store.keys().flatMap((key) => {
      const { from, completionTime = '' } =
        this.#entry(key).lastMove ?? store.get(key)?.status.lastTransition ?? {};
      const at = Date.parse(completionTime);
      const group = start < at && at <= end ? this.#listedGroup(key) : undefined;
      return from && group?.primary && from !== group.primary ? [{ group, from, to: group.primary }] : [];
    });
  }

  /** Waits for the store's first read, so that a controller that has just started does not deny that a group exists. */
  async whenRead(): Promise<void> {
    await this.#options.firstRead;
  }

  /** False while the store is unreachable: a group that is not listed may then exist. */
  get isComplete(): boolean {
    return this.#options.isStale?.() !== true;
  }

  /**
   * Like `find`, but waits while the group has no primary, or its primary is in doubt. A client that is given
   * a crashed primary backs off before it asks again: node-redis for a second.
   */
  async findWithPrimary(name: string, { briefMs, maxMs }: WaitLimits): Promise<ListedGroup | undefined> {
    const askedAt = performance.now();
    for (let turn = 0; turn < closingTurns; turn += 1) await nextTurn();
    for (;;) {
      const group = this.find(name);
      if (group === undefined || this.#canAnswerNow(group)) return group;
      const hasNoFallback = group.isKnown && (group.primary ?? group.outgoing) === undefined;
      const leftMs = Math.ceil(askedAt + (hasNoFallback ? maxMs : briefMs) - performance.now());
      if (leftMs <= 0) return group;
      await once(this.#changed, group.key, { signal: AbortSignal.timeout(leftMs) }).catch(() => undefined);
    }
  }

  /** Whether to answer without waiting. A controller that does not know says so at once, since another one may know. */
  #canAnswerNow({ key, primary, isKnown, isInDoubt }: ListedGroup): boolean {
    if (isInDoubt) return false;
    return primary === undefined ? !isKnown : !this.#entry(key).doubt.isSuspected(primary);
  }

  /** The role in which a node answered the last probe. */
  roleOf(key: string, node: string): NodeStatus['role'] {
    const stored = this.#options.store.get(key);
    const known = stored && (this.#entry(key).pass ?? this.#fromStatus(stored));
    const { view, recorded } = (known && rolesOf(known).find(({ name }) => name === node)) ?? {};
    return (view ?? recorded)?.role ?? 'unknown';
  }

  #listedGroup(key: string): ListedGroup | undefined {
    const stored = this.#options.store.get(key);
    if (stored === undefined) return undefined;
    const entry = this.#entry(key);
    if (entry.pass === undefined || entry.routes === undefined)
      entry.routes = routesOf(this.#fromStatus(stored), entry.routes);
    const [name = key, ...aliases] = this.names.of(stored);
    return { ...entry.routes, key, name, aliases };
  }

  /**
   * What a follower knows. A probe from before the last change of primary is dropped, since it would undo the change.
   */
  #fromStatus({ key, group, status }: StoredGroup): Knowledge {
    const entry = this.#entry(key);
    const atProbe = entry.probed?.status;
    const isSameEpoch = atProbe?.epoch === status.epoch && atProbe?.currentPrimary === status.currentPrimary;
    if (!isSameEpoch || !this.#mayBeBehind(status)) entry.probed = undefined;
    return {
      spec: group.spec,
      status,
      isStale: this.#options.isStale?.() === true,
      probe: entry.probed?.probe,
    };
  }

  #mayBeBehind(status: Status): boolean {
    const { transition, currentPrimary } = status;
    const isMoving = transition !== undefined && transition.to !== currentPrimary;
    return isMoving || this.#options.isStale?.() === true || recordedRival(status) !== undefined;
  }

  #entry(key: string): Entry {
    return this.#entries.getOrInsertComputed(key, () => ({ doubt: new CrashSuspicion(), down: [] }));
  }

  #noteMove(key: string, primary: string, epoch: number): void {
    const entry = this.#entry(key);
    if (entry.routes === undefined) return;
    entry.routes = promotedRoutes(entry.routes, primary, epoch);
    this.refresh(key);
  }

  /**
   * Wakes waiting queries, and emits the group's changes. A follower calls this when the group changes in its store.
   */
  refresh(key: string): void {
    const group = this.#listedGroup(key);
    if (group === undefined) return;
    const entry = this.#entry(key);
    const status = this.#options.store.get(key)?.status;
    // After a restart, clients still use the primary that the previous process gave them, even if it is down now.
    const from = entry.announced ?? status?.transition?.from ?? status?.currentPrimary;
    const to = group.primary;
    entry.announced = to ?? from;
    this.#changed.emit(key);
    if (from !== undefined && to !== undefined && from !== to) {
      entry.lastMove = { from, completionTime: new Date().toISOString() };
      this.emit('move', { group, from, to });
    }
    if (changedReplicas(group, entry).length === 0) return;
    // Delay replica events, and restart the delay at a move: a change of primary takes replicas away for a moment only.
    if (from !== to && to !== undefined) entry.replicaTimer?.refresh();
    entry.replicaTimer ??= setTimeout(() => this.#emitReplicas(key, entry), settleMs).unref();
  }

  #emitReplicas(key: string, entry: Entry): void {
    entry.replicaTimer = undefined;
    const [group, primary] = [this.#listedGroup(key), entry.announced];
    if (group === undefined || primary === undefined) return;
    for (const { name: node, hasData } of changedReplicas(group, entry)) {
      entry.down = hasData ? entry.down.filter((name) => name !== node) : [...entry.down, node];
      this.emit('replica', { group, node, primary, isDown: !hasData });
    }
  }
}

/** The replicas that need an event: those that have data but are in `down`, and those that have none but are not. */
const changedReplicas = ({ readers }: Routes, { announced, down }: Entry): Routes['readers'] =>
  readers.filter(
    ({ name, hasData, isAnnounced }) => name !== announced && isAnnounced && hasData === down.includes(name),
  );

/** The node that this event has made primary, from which moment clients are sent there. */
export function promotionIn(event: ControllerEvent): { node: string; epoch: number } | undefined {
  if (event.kind === 'promoted') return event;
  if (event.kind !== 'acted' || event.action.kind !== 'promote' || event.outcome.kind !== 'done')
    return undefined;
  return { node: event.action.node, epoch: event.epoch };
}
