import { EventEmitter, once } from 'node:events';
import type { FailoverGroupSpec, NodeSpec } from '../../../crd/failover-group.ts';
import type { NodeStatus, Status } from '../../../crd/status.ts';
import { conditionOf } from '../../../reconcilers/facts/condition-of.ts';
import { recordedRival } from '../../../reconcilers/report/unconnected.ts';
import type { ControllerEvent } from '../../loop/controller.ts';
import type { StorePort } from '../../ports/store.ts';
import { acceptsConnection } from '../../redis/transport/accepts-connection.ts';
import { type Endpoints, endpointsOf, promotedEndpoints } from './group-endpoints.ts';

/** A group as its clients need to know it. */
export interface ListedGroup {
  readonly key: string;
  readonly name: string;
  readonly nodes: readonly NodeSpec[];
  /** The node that takes writes now; undefined: none does. */
  readonly primary: string | undefined;
  /** The connection to the primary was lost, and no look has been made since. */
  readonly isInDoubt: boolean;
  /** A look was made. Before that, nothing can be said. */
  readonly isKnown: boolean;
  /** The nodes as they were last seen. */
  readonly seen: readonly NodeStatus[];
}

export interface Move {
  readonly group: ListedGroup;
  readonly from: string;
  readonly to: string;
}

/** A node other than the primary has become unreachable, or is back. */
export interface ReplicaChange {
  readonly group: ListedGroup;
  readonly node: string;
  readonly primary: string;
  readonly isDown: boolean;
}

interface Known {
  readonly endpoints: Endpoints;
  readonly seen: readonly NodeStatus[];
  readonly isAvailable: boolean;
  readonly isInDoubt?: true;
}

interface DirectoryTerms {
  readonly store: Pick<StorePort, 'keys' | 'get'>;
  /** Whether the store is new enough to speak for a controller that does not lead. Absent: only what this one sees counts. */
  readonly isFresh?: (key: string) => boolean;
}

const hasPrimary = ({ primary, isInDoubt }: ListedGroup): boolean => primary !== undefined && !isInDoubt;

const isAvailable = (status: Status): boolean => conditionOf(status, 'PrimaryAvailable')?.status !== 'False';

/**
 * Where the primary of each group is, for those who lead clients to it. A primary is in doubt here before a handover
 * disconnects its clients, so those that ask again wait for the new one.
 */
export class Directory {
  readonly #terms: DirectoryTerms;
  readonly #known = new Map<string, Known>();
  readonly #listeners = new Set<(move: Move) => void>();
  readonly #replicaListeners = new Set<(change: ReplicaChange) => void>();
  /** The replicas that listeners know to be down, by group. */
  readonly #down = new Map<string, ReadonlySet<string>>();
  /** The primary that listeners know of, by group. A controller that no longer leads goes on from there. */
  readonly #told = new Map<string, string>();
  /** Tells those who wait for the primary of a group, by its key, that there is one. */
  readonly #found = new EventEmitter().setMaxListeners(0);

  constructor(terms: DirectoryTerms) {
    this.#terms = terms;
  }

  note(event: ControllerEvent): void {
    const { key } = event;
    if (event.kind === 'decided') this.#decided(key, event.situation.spec, event.decision.status);
    else if (event.kind === 'promoted') this.#moved(key, event.node, event.epoch);
    else if (event.kind === 'acted' && event.action.kind === 'promote' && event.outcome.kind === 'done')
      this.#moved(key, event.action.node, event.epoch);
    else if (event.kind === 'lost' || event.kind === 'demoting') this.#lost(key, event.node);
    else if (event.kind === 'waiting') this.#known.delete(key);
    else if (event.kind === 'gone' || event.kind === 'retired') {
      this.#known.delete(key);
      this.#told.delete(key);
      this.#down.delete(key);
    }
  }

  /** The store has heard of a change: a controller that does not lead learns of a new primary by that alone. */
  refresh(key: string): void {
    this.#tell(this.#listed(key, true));
  }

  /** This process no longer leads: what it saw grows old. */
  clear(): void {
    this.#known.clear();
  }

  /** Calls whenever another node has become the primary of a group. */
  onMove(listener: (move: Move) => void): void {
    this.#listeners.add(listener);
  }

  onReplicaChange(listener: (change: ReplicaChange) => void): void {
    this.#replicaListeners.add(listener);
  }

  groups(): readonly ListedGroup[] {
    return this.#named(this.#terms.store.keys());
  }

  /** By its name, or by NAMESPACE/NAME. */
  find(name: string): ListedGroup | undefined {
    const bare = name.slice(name.lastIndexOf('/') + 1);
    const suffix = `/${bare}`;
    const namesakes = this.#terms.store.keys().filter((key) => key === bare || key.endsWith(suffix));
    return this.#named(namesakes).find((group) => group.name === name || group.key === name);
  }

  /** Resolves when a primary of the group is known, or known again, or when `signal` gives up. */
  async found(key: string, signal: AbortSignal): Promise<void> {
    await once(this.#found, key, { signal }).catch(() => undefined);
  }

  /** Groups of the same name have NAMESPACE/NAME instead: redis-py would take any one of them for its own. */
  #named(keys: readonly string[]): readonly ListedGroup[] {
    const listed = keys.flatMap((key) => this.#listed(key) ?? []);
    const last = new Map(listed.map(({ name, key }) => [name, key]));
    const shared = new Set(listed.flatMap(({ name, key }) => (last.get(name) === key ? [] : [name])));
    return listed.map((group) => (shared.has(group.name) ? { ...group, name: group.key } : group));
  }

  #listed(key: string, isFresh = this.#terms.isFresh?.(key) === true): ListedGroup | undefined {
    const stored = this.#terms.store.get(key);
    if (stored === undefined) return undefined;
    const { group, status } = stored;
    const known =
      this.#known.get(key) ??
      (isFresh && recordedRival(status) === undefined ? recorded(group.spec, status) : undefined);
    return {
      key,
      name: group.metadata.name,
      nodes: group.spec.nodes,
      primary: known?.isAvailable === true ? known.endpoints.primary : undefined,
      isInDoubt: known?.isInDoubt === true,
      isKnown: known !== undefined,
      seen: known?.seen ?? [],
    };
  }

  #decided(key: string, spec: FailoverGroupSpec, status: Status): void {
    const before = this.#known.get(key);
    const endpoints = endpointsOf(spec, status, before?.endpoints);
    const seen = status.nodes ?? [];
    // The look that this rests on is older than the promotion.
    if (endpoints.primary !== status.currentPrimary) this.#know(key, { endpoints, seen, isAvailable: true });
    else this.#know(key, { ...asSeen(endpoints, seen), seen, isAvailable: isAvailable(status) });
  }

  #moved(key: string, primary: string, epoch: number): void {
    const before = this.#known.get(key);
    if (before === undefined) return;
    const endpoints = promotedEndpoints(before.endpoints, primary, epoch);
    this.#know(key, { endpoints, seen: before.seen, isAvailable: true });
  }

  #lost(key: string, node: string): void {
    const known = this.#known.get(key);
    if (known?.endpoints.primary === node) this.#known.set(key, { ...known, isInDoubt: true });
  }

  #know(key: string, known: Known): void {
    this.#known.set(key, known);
    this.#tell(this.#listed(key));
  }

  #tell(group: ListedGroup | undefined): void {
    if (group === undefined) return;
    if (!this.#told.has(group.key)) this.#recall(group.key);
    this.#tellPrimary(group);
    this.#tellReplicas(group);
  }

  /** After a restart, clients still use the primary that the previous process gave them, even if it is down now. */
  #recall(key: string): void {
    const status = this.#terms.store.get(key)?.status;
    const primary = status?.transition?.from ?? status?.currentPrimary;
    if (primary !== undefined) this.#told.set(key, primary);
  }

  #tellReplicas(group: ListedGroup): void {
    const { key, seen } = group;
    const primary = this.#told.get(key);
    if (primary === undefined) return;
    const replicas = seen.filter(({ name }) => name !== primary);
    const before = this.#down.get(key) ?? new Set();
    const down = new Set(replicas.filter(({ reachable }) => !reachable).map(({ name }) => name));
    this.#down.set(key, down);
    for (const { name: node } of replicas.filter(({ name }) => before.has(name) !== down.has(name)))
      for (const listener of this.#replicaListeners)
        listener({ group: this.find(key) ?? group, node, primary, isDown: down.has(node) });
  }

  /** Tells those who wait for a primary, and those who follow it when it is another one than they know of. */
  #tellPrimary(group: ListedGroup): void {
    if (group.primary === undefined || !hasPrimary(group)) return;
    const { key, primary: to } = group;
    this.#found.emit(key);
    const from = this.#told.get(key);
    this.#told.set(key, to);
    if (from === undefined || from === to) return;
    const named = this.find(key) ?? group;
    for (const listener of this.#listeners) listener({ group: named, from, to });
  }
}

/** Somebody may have moved the primary by hand, and a paused group leaves it at that: clients go where writes are taken. */
function asSeen(endpoints: Endpoints, seen: readonly NodeStatus[]): Pick<Known, 'endpoints'> {
  if (seen.find(({ name }) => name === endpoints.primary)?.role !== 'replica') return { endpoints };
  const [other, second] = seen.filter(({ role, reachable }) => role === 'primary' && reachable);
  return { endpoints: { ...endpoints, primary: second === undefined ? other?.name : undefined } };
}

/** What a status says that another controller has written. During a change nobody knows who is primary until the promotion is recorded. */
const recorded = (spec: FailoverGroupSpec, status: Status): Known => ({
  ...asSeen(endpointsOf(spec, status, undefined), status.nodes ?? []),
  seen: status.nodes ?? [],
  isAvailable:
    (status.transition?.to ?? status.currentPrimary) === status.currentPrimary && isAvailable(status),
});

/** It may have crashed a moment ago: it must still take connections. */
async function isThere({ nodes, primary }: ListedGroup): Promise<boolean> {
  const node = nodes.find(({ name }) => name === primary);
  return node !== undefined && (await acceptsConnection(node.redis));
}

/**
 * As `Directory.find`, but waits up to `longestMs` while the group has no primary. A client that is told of none, or of one
 * that has just crashed, waits by itself before it asks again: node-redis for a second.
 */
export async function findWithPrimary(
  directory: Directory,
  name: string,
  longestMs: number,
): Promise<ListedGroup | undefined> {
  const signal = AbortSignal.timeout(longestMs);
  for (;;) {
    const group = directory.find(name);
    if (group?.isKnown !== true || signal.aborted) return group;
    // Before the look at the primary, so that nothing is missed meanwhile.
    const changed = directory.found(group.key, signal).then(() => false);
    if (hasPrimary(group) && (await Promise.race([isThere(group), changed]))) return group;
    await changed;
  }
}
