import type { NodeObservation, Observation, PrimaryView } from '../../../../reconcilers/facts/observation.ts';
import { compare } from '../../../../reconcilers/lineage/compare.ts';
import type { ContentComparison, ContentResult } from '../../../../reconcilers/lineage/content.ts';
import type { Ledger } from '../../../../reconcilers/lineage/history.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import { InSyncProbes } from './in-sync-probes.ts';

/** A disconnected or promoted replica and its primary, whose histories do not show how their data relates. */
export interface Pair {
  readonly replica: string;
  readonly primary: string;
  readonly replicaRunId: string;
  readonly primaryRunId: string;
  /** The replica's replication ID and, unless it is promoted, its offset. */
  readonly position: string;
  readonly isPromoted?: boolean;
}

interface Job {
  readonly pair: Pair;
  readonly abort: AbortController;
  /** The primary's count of changes when the job began. */
  readonly changes: number | undefined;
  result: ContentResult;
}

/** Compares the content of such pairs in the background. No pass waits for it. */
export class ContentWatch {
  readonly #onResult: () => void;
  readonly #jobs = new Map<string, Job>();
  readonly #inSync = new InSyncProbes();

  constructor(onResult: () => void) {
    this.#onResult = onResult;
  }

  /** A result outlasts a probe that one of the two has missed, but is reported only for the pair that it was made for. */
  take(
    nodes: ReadonlyMap<string, GroupNode>,
    seen: Observation,
    ledger: Ledger,
  ): Pick<Observation, 'comparisons'> {
    this.#inSync.note(seen);
    const comparisons: ContentComparison[] = [];
    for (const node of seen.nodes) {
      const pair = pairOf(node, { seen, nodes, ledger });
      const known = this.#jobs.get(node.name);
      const isSame =
        known !== undefined &&
        JSON.stringify(known.pair) === JSON.stringify(pair) &&
        !isOutdated(known, seen);
      // A comparison may have failed because one of the two was away.
      if (!isSame && (pair !== undefined || known?.result.state !== 'different')) this.#end(node.name);
      const job = isSame ? known : pair && this.#begin(pair, nodes, seen);
      if (job !== undefined)
        comparisons.push({ ...job.result, replica: node.name, primary: job.pair.primary });
    }
    return comparisons.length === 0 ? {} : { comparisons };
  }

  close(): void {
    for (const replica of [...this.#jobs.keys()]) this.#end(replica);
  }

  #end(replica: string): void {
    this.#jobs.get(replica)?.abort.abort();
    this.#jobs.delete(replica);
  }

  #begin(pair: Pair, nodes: ReadonlyMap<string, GroupNode>, seen: Observation): Job | undefined {
    const { compareWith, hasSameAppends } = nodes.get(pair.replica) ?? {};
    const primary = nodes.get(pair.primary);
    if (compareWith === undefined || primary === undefined) return undefined;
    const changes = changesOf(pair.primary, seen);
    const job: Job = { pair, changes, abort: new AbortController(), result: { state: 'running' } };
    const { signal } = job.abort;
    const finish = (result: ContentResult): void => {
      job.result = result;
      if (!signal.aborted) this.#onResult();
    };
    const compareKeys = (): Promise<ContentResult> => compareWith(primary, { ...pair, signal });
    const since = this.#inSync.since(pair, seen);
    const result =
      since && hasSameAppends
        ? proveOrCompare(() => hasSameAppends(primary, since), compareKeys)
        : compareKeys();
    result.then(finish, () => finish({ state: 'failed' }));
    this.#jobs.set(pair.replica, job);
    return job;
  }
}

/** The proof needs a write of the new process, and the first one may come while the keys are compared. */
async function proveOrCompare(
  prove: () => Promise<boolean>,
  compareKeys: () => Promise<ContentResult>,
): Promise<ContentResult> {
  if (await prove()) return { state: 'equal' };
  const result = await compareKeys();
  return result.state === 'different' && (await prove()) ? { state: 'equal' } : result;
}

function changesOf(node: string, seen: Observation): number | undefined {
  const redis = seen.nodes.find(({ name }) => name === node)?.redis;
  return redis?.state === 'answers' ? redis.unsavedChanges : undefined;
}

/** Between two primaries, a write counts whenever it comes. */
function isOutdated({ pair, result, changes }: Job, seen: Observation): boolean {
  const wasUnchanged = result.state === 'different' && result.isPrimaryUnchanged;
  return pair.isPromoted === true && wasUnchanged && changes !== changesOf(pair.primary, seen);
}

interface Surroundings {
  readonly seen: Observation;
  readonly nodes: ReadonlyMap<string, Pick<GroupNode, 'endpoint'>>;
  readonly ledger: Ledger;
}

export function pairOf(
  { name, redis }: NodeObservation,
  { seen, nodes, ledger }: Surroundings,
): Pair | undefined {
  if (redis.state !== 'answers') return undefined;
  if (redis.role === 'primary') return promotedPair(name, redis, { seen, nodes, ledger });
  if (redis.link !== 'down') return undefined;
  const followed = seen.nodes.find((other) => {
    const endpoint = nodes.get(other.name)?.endpoint;
    return endpoint?.host === redis.of.host && endpoint.port === redis.of.port;
  });
  // A former primary's pod starts as a replica of itself.
  const source = followed?.name === name ? onlyPrimary(seen) : followed;
  if (source?.redis.state !== 'answers' || source.redis.role !== 'primary') return undefined;
  // A new, empty replica has nothing to compare. One that was emptied by its primary has.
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

/** A primary that has restarted from an AOF names no previous history, so its offset does not show whether it has run writes. */
function promotedPair(replica: string, own: PrimaryView, { seen, ledger }: Surroundings): Pair | undefined {
  if (own.previousReplicationId === undefined) return undefined;
  for (const { name: primary, redis } of seen.nodes) {
    if (redis.state !== 'answers' || redis.role !== 'primary') continue;
    if (redis.previousReplicationId !== undefined || compare(ledger, own, redis).kind !== 'unknown') continue;
    const { runId: replicaRunId, replicationId: position } = own;
    return { replica, primary, replicaRunId, primaryRunId: redis.runId, position, isPromoted: true };
  }
  return undefined;
}
