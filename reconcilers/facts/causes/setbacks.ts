/** Detects Redis crash loops and repeatedly failing resyncs. In any single probe, both look like progress. */

import type { Fault } from '../../../crd/status/internal-status.ts';
import { Reason } from '../../reasons.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import { faultOn } from '../internal.ts';
import type { Crashes, Episode, Setbacks } from '../memory.ts';
import { episodeMs, failedRepairs } from '../repairs.ts';
import { instantOf } from '../time/wall-clock.ts';

const reportThreshold = 3;
/** A full resync has succeeded when the replica has been in sync for this long (ms). */
const syncedMs = 60_000;

export const isRepeated = (episode: Episode | undefined): episode is Episode =>
  episode !== undefined && episode.count >= reportThreshold;

/**
 * Updates the node's two episodes: its count of crashes and of full resyncs. Each ends once the node has
 * stayed healthy.
 */
export function setbacksNow(group: GroupFacts, node: NodeFacts): Setbacks {
  const { host, data, replica, memory } = node;
  const before = memory.setbacks;
  const probed = {
    restarts: host.state === 'answers' ? host.redisUnit?.restarts : before?.restarts,
    hasFailed: host.state === 'answers' && host.redisUnit?.result !== 'success',
    startedAt: memory.redisStarts?.at,
    isLeaving: node.isLeaving || (data === undefined && before?.isLeaving === true),
    isSyncing: data === undefined ? before?.isSyncing === true : replica?.link === 'syncing',
    fullResyncs: resyncsServedTo(group, node),
  };
  return { ...probed, crashes: crashesNow(group, node, probed), resyncs: resyncsNow(group, node, probed) };
}

type ProbeValues = Omit<Setbacks, 'crashes' | 'resyncs'>;

/** Reads an episode back from status, so that a new controller continues it. */
function recordedEpisode(
  { status, now, wall }: GroupFacts,
  node: string,
  reason: Fault['reason'],
): Episode | undefined {
  const fault = faultOn(status, node, reason);
  const until = fault?.until === undefined ? undefined : instantOf(wall, fault.until);
  return fault === undefined || (until ?? now) < now ? undefined : { count: reportThreshold, until };
}

/**
 * Sets `until`, when a healthy node will count as recovered, and clears it on a relapse. undefined: the
 * episode is over.
 */
function advanceEpisode<T extends Episode>(
  episode: T,
  isHealthy: boolean,
  now: number,
  recoveryMs: number,
): T | undefined {
  const until = isHealthy ? (episode.until ?? now + recoveryMs) : undefined;
  return episode.count === 0 || (until !== undefined && now >= until) ? undefined : { ...episode, until };
}

function crashesNow(group: GroupFacts, node: NodeFacts, probed: ProbeValues): Crashes | undefined {
  const { name, primary, inSyncWith, memory } = node;
  const before = memory.setbacks;
  // A promotion resets the count of crashes, like that of failed repairs, unless the node is in a crash loop already.
  const isBeingPromoted = group.status.transition?.to === name && !isRepeated(before?.crashes);
  if (isBeingPromoted || node.isDrained) return undefined;
  // A new controller continues the episode that status records, or else starts from the number of failed repairs.
  const known: Crashes = (before
    ? before.crashes
    : recordedEpisode(group, name, Reason.RedisCrashLooping)) ?? {
    count: before ? 0 : failedRepairs(group, { kind: 'crashedRedis', node: name }),
  };
  const added = before === undefined ? 0 : newCrashes(node, before, probed);
  const episode =
    added === 0 ? known : { count: known.count + added, wasLoading: memory.loadingSince !== undefined };
  return advanceEpisode(episode, (primary ?? inSyncWith) !== undefined, group.now, episodeMs);
}

const hasRestarted = ({ data, memory }: NodeFacts): boolean =>
  data !== undefined && data.runId !== (memory.run?.runId ?? data.runId);

/** Counts restarts by systemd and by the controller. Without a unit, any unannounced restart counts as a crash. */
function newCrashes(node: NodeFacts, before: ProbeValues, { restarts, startedAt }: ProbeValues): number {
  if (restarts === undefined) return Number(!before.isLeaving && hasRestarted(node));
  const isRestartedByUs = before.hasFailed && startedAt !== before.startedAt;
  return Math.max(0, restarts - (before.restarts ?? restarts)) + Number(isRestartedByUs);
}

/**
 * The primary's `sync_full` while only this replica syncs from it. Backups and other replicas raise that counter too.
 */
function resyncsServedTo({ nodes }: GroupFacts, { follows, replica, memory }: NodeFacts): number | undefined {
  const source =
    replica?.link === 'syncing' ? nodes.find(({ name }) => name === follows)?.primary : undefined;
  if (source === undefined) return undefined;
  const isShared = source.replicas.filter(({ state, port }) => state === 'syncing' || port === 0).length > 1;
  return isShared ? undefined : (source.fullResyncs ?? memory.setbacks?.fullResyncs);
}

function resyncsNow(group: GroupFacts, node: NodeFacts, probed: ProbeValues): Episode | undefined {
  const { name, data, inSyncWith, memory } = node;
  const before = memory.setbacks;
  if (data?.role === 'primary' || group.status.transition !== undefined) return undefined;
  // The load of a backup is no resync, and ends the episode of earlier ones.
  const restore = group.status.restores?.open;
  if (restore?.step === 'Load' && restore.to === name) return undefined;
  const known = before ? before.resyncs : recordedEpisode(group, name, Reason.ResyncFailing);
  // Reset the count after a completed resync, even if the replica is out of sync because it drops writes again.
  const hasSucceeded = before !== undefined && node.integrity?.resyncs !== memory.integrity?.resyncs;
  const { count = 0, until } = hasRestarted(node) || hasSucceeded ? {} : (known ?? {});
  const hasBegun = probed.isSyncing && before?.isSyncing !== true;
  // A replica may restart its resync between two probes. Only the primary's `sync_full` shows that.
  const missedResyncs = (probed.fullResyncs ?? 0) - (before?.fullResyncs ?? Number.POSITIVE_INFINITY);
  const episode = { count: count + (hasBegun ? 1 : Math.max(0, missedResyncs)), until };
  return advanceEpisode(episode, inSyncWith !== undefined, group.now, syncedMs);
}
