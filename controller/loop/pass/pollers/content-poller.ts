import { ledgerOf } from '../../../../reconcilers/facts/group-facts.ts';
import type {
  NodeObservation,
  Observation,
  PrimaryView,
  ServerView,
} from '../../../../reconcilers/facts/observation.ts';
import { isSameAddress } from '../../../../reconcilers/facts/replication/replication-addresses.ts';
import { type Counters, seemsOnlyExpired } from '../../../../reconcilers/lineage/change-count.ts';
import { compare } from '../../../../reconcilers/lineage/compare.ts';
import type { ContentComparison, ContentResult } from '../../../../reconcilers/lineage/content.ts';
import type { Ledger } from '../../../../reconcilers/lineage/history.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import { InSyncProbes } from './in-sync-probes.ts';
import { Jobs, type Lifetime } from './jobs.ts';
import type { PassContext, Poller } from './poller.ts';

/**
 * A disconnected replica and its primary, if replication IDs cannot relate their data, as after a restart from an AOF.
 */
export interface Pair {
  readonly replica: string;
  readonly primary: string;
  readonly replicaRunId: string;
  readonly primaryRunId: string;
  /**
   * The replica's replication ID and, unless it is promoted, its offset. A change of any field starts a new comparison.
   */
  readonly position: string;
  /** The replica is a primary by now, so no keys are compared. See `promotedPair` for what is checked instead. */
  readonly isPromoted?: boolean;
}

interface Comparison {
  readonly nodes: ReadonlyMap<string, GroupNode>;
  /** The primary's counters when the comparison began. */
  readonly counters: Counters | undefined;
  readonly result: ContentResult;
}

/** Compares the keys of each `Pair` in the background, so that the planner knows whether a resync would lose data. */
export class ContentPoller implements Poller {
  readonly #onResult: () => void;
  readonly #jobs: Jobs<Comparison>;
  readonly #inSync = new InSyncProbes();

  constructor(lifetime: Lifetime) {
    this.#onResult = lifetime.wake;
    this.#jobs = new Jobs(lifetime);
  }

  take({
    nodes,
    seen,
    memory,
    status,
  }: Pick<PassContext, 'nodes' | 'seen' | 'memory' | 'status'>): Pick<Observation, 'comparisons'> {
    this.#inSync.note(seen);
    const ledger = ledgerOf({ memory, status });
    const comparisons: ContentComparison[] = [];
    for (const node of seen.nodes) {
      const pair = pairOf(node, { seen, nodes, ledger });
      if (isOutdated(this.#jobs.resultOf(node.name), pair, { seen, nodes })) this.#jobs.cancel(node.name);
      if (pair === undefined) continue;
      const result = this.#compare(pair, nodes, seen);
      if (result !== undefined) comparisons.push({ ...result, replica: node.name, primary: pair.primary });
    }
    return comparisons.length === 0 ? {} : { comparisons };
  }

  #compare(pair: Pair, nodes: ReadonlyMap<string, GroupNode>, seen: Observation): ContentResult | undefined {
    const { compareWith, hasSameAppends } = nodes.get(pair.replica) ?? {};
    const primary = nodes.get(pair.primary);
    if (compareWith === undefined || primary === undefined) return undefined;
    const job = this.#jobs.of(pair.replica, JSON.stringify(pair));
    job.once(async (signal) => {
      const compareKeys = (): Promise<ContentResult> => compareWith(primary, { ...pair, signal });
      const since = this.#inSync.since(pair, seen);
      const comparing =
        since && hasSameAppends
          ? proveOrCompare(() => hasSameAppends(primary, since), compareKeys)
          : compareKeys();
      const result = await comparing.catch((): ContentResult => ({ state: 'failed' }));
      if (!signal.aborted) this.#onResult();
      return { result, nodes, counters: viewOf(pair.primary, seen) };
    });
    return job.result?.result ?? { state: 'running' };
  }
}

/** Tries to prove from the AOFs that no write is missing. If that fails, compares the keys. */
async function proveOrCompare(
  prove: () => Promise<boolean>,
  compareKeys: () => Promise<ContentResult>,
): Promise<ContentResult> {
  if (await prove()) return { state: 'equal' };
  const result = await compareKeys();
  // Try the proof again: it needs a write on the restarted primary, which may have come meanwhile.
  return result.state === 'different' && (await prove()) ? { state: 'equal' } : result;
}

function viewOf(node: string, seen: Observation): ServerView | undefined {
  const redis = seen.nodes.find(({ name }) => name === node)?.redis;
  return redis?.state === 'answers' ? redis : undefined;
}

/**
 * True if a node's comparison must be dropped. Without a pair, as when a node misses a probe, only `different` is kept.
 * A failure may only mean that a node was unreachable, so it is also retried after a reconnect, which replaces `nodes`.
 */
function isOutdated(
  comparison: Comparison | undefined,
  pair: Pair | undefined,
  { seen, nodes }: Omit<PairContext, 'ledger'>,
): boolean {
  if (comparison === undefined || pair === undefined)
    return pair === undefined && comparison?.result.state !== 'different';
  const { result, counters } = comparison;
  if (result.state !== 'different') return result.state !== 'equal' && comparison.nodes !== nodes;
  // A promoted pair's result may say that `primary` had no write since its start. Its first write makes that untrue.
  if (pair.isPromoted !== true || !result.isPrimaryUnchanged) return false;
  const primary = viewOf(pair.primary, seen);
  return (
    primary?.unsavedChanges !== counters?.unsavedChanges &&
    !(primary && counters && seemsOnlyExpired(primary, counters))
  );
}

interface PairContext {
  readonly seen: Observation;
  readonly nodes: ReadonlyMap<string, Pick<GroupNode, 'endpoint'>>;
  readonly ledger: Ledger;
}

/** Returns the node and its primary if their data needs a comparison. */
export function pairOf(
  { name, redis }: NodeObservation,
  { seen, nodes, ledger }: PairContext,
): Pair | undefined {
  if (redis.state !== 'answers') return undefined;
  if (redis.role === 'primary') return promotedPair(name, redis, { seen, nodes, ledger });
  if (redis.link !== 'down') return undefined;
  const upstream = seen.nodes.find((other) => isSameAddress(nodes.get(other.name)?.endpoint, redis.of));
  // A previous primary's pod starts as a replica of itself, so compare it with the group's only primary.
  // So is a replica that knows its primary by another address than the spec's.
  const source = (upstream?.name ?? name) === name ? onlyPrimary(seen) : upstream;
  if (source?.redis.state !== 'answers' || source.redis.role !== 'primary') return undefined;
  // An empty replica whose link was never up is new. If the link was up, its primary emptied it, so it is compared.
  if (redis.keys === 0 && redis.linkDownSeconds === undefined) return undefined;
  if (compare(ledger, redis, source.redis).kind !== 'unknown') return undefined;
  return {
    replica: name,
    primary: source.name,
    replicaRunId: redis.runId,
    primaryRunId: source.redis.runId,
    position: `${redis.replicationId}@${redis.offset}`,
  };
}

function onlyPrimary({ nodes }: Observation): NodeObservation | undefined {
  const [only, second] = nodes.filter(({ redis }) => redis.state === 'answers' && redis.role === 'primary');
  return second === undefined ? only : undefined;
}

/**
 * Pairs a promoted replica with a primary that restarted from an AOF, whose offset does not show if it has had writes.
 * The job asks it that. If only the promoted node has had writes, it stays primary. If both have, an operator chooses.
 */
function promotedPair(replica: string, own: PrimaryView, { seen, ledger }: PairContext): Pair | undefined {
  if (own.previousReplicationId === undefined) return undefined;
  for (const { name: primary, redis } of seen.nodes) {
    if (redis.state !== 'answers' || redis.role !== 'primary') continue;
    if (redis.previousReplicationId !== undefined || compare(ledger, own, redis).kind !== 'unknown') continue;
    const { runId: replicaRunId, replicationId: position } = own;
    return { replica, primary, replicaRunId, primaryRunId: redis.runId, position, isPromoted: true };
  }
  return undefined;
}
