/** Checks a restore's background job, and its "holder": the Redis process with the data to keep, old or restored. */
import type { DataHolder, Restore } from '../../crd/requests/restore-request.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { ServerView } from '../facts/observation.ts';
import { jobKey, type RestoreJob } from '../facts/replication/restoring.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { instantOf } from '../facts/time/wall-clock.ts';

/** How long (ms) a server may be unresponsive before it counts as gone. Forking and flushing block it. */
const maxBlockedMs = 20_000;

export const holderAt = (node: string, { runId, replicationId }: ServerView): DataHolder => ({
  node,
  runId,
  replicationId,
});

export const membersOf = ({ nodes }: GroupFacts, { members }: Restore): NodeFacts[] =>
  nodes.filter(({ name }) => members.includes(name));

/**
 * The supplier, a CLI process that serves the backups itself, counts as dead after this long (ms) without a heartbeat.
 */
const supplierTimeoutMs = 30_000;

/** Returns the result of the current step's background job, which the controller or the supplier runs. */
export function jobOf(
  { reports: { restoreJob }, overrides, now, wall }: GroupFacts,
  restore: Restore,
): RestoreJob | undefined {
  const key = jobKey(restore);
  if (restore.supplied !== true) return restoreJob?.key === key ? restoreJob : undefined;
  const supplier = overrides.restore?.time === restore.request ? overrides.restore.supplier : undefined;
  if (supplier === undefined) return undefined;
  const job = supplier.job?.key === key ? supplier.job : undefined;
  // The CLI's clock differs from ours. So compare its time from request to last heartbeat with our time since
  // the start.
  const aliveMs = Date.parse(supplier.time) - Date.parse(restore.request);
  if (now - instantOf(wall, restore.startTime) - aliveMs <= supplierTimeoutMs) return job;
  const message = 'The command that supplied the backups has exited. Run it again.';
  return { ...job, key, failure: { kind: 'Failed', message } };
}

/** True if a Redis or host has only recently begun to time out, so that the state of the group is still unknown. */
export const hasRecentTimeout = (group: GroupFacts): boolean =>
  group.nodes.some(
    (node) =>
      (node.redis.state === 'silent' && !isLongGone(node, group)) ||
      (node.host.state === 'silent' &&
        observedMs(group, node.memory.hostUnreachableSince ?? group.now) <= maxBlockedMs),
  );

/** True if the node has left the spec, or its Redis has long given no usable answer, not even LOADING or BUSY. */
export function isLongGone({ spec, data, memory }: NodeFacts, group: GroupFacts): boolean {
  if (spec === undefined) return true;
  return (
    data === undefined &&
    observedMs(group, memory.reportedBusyAt ?? memory.redisDownSince ?? group.now) > maxBlockedMs
  );
}

/** Returns the node that loaded the backup, or else the original primary, and whether it still has that data. */
export function holderOf(
  group: GroupFacts,
  { original, loaded }: Pick<Restore, 'original' | 'loaded'>,
): { readonly node: NodeFacts; readonly state: 'intact' | 'unknown' | 'lost' } {
  const { node: name, runId, replicationId } = loaded ?? original;
  const node = nodeOf(group, name);
  const { data, redis, replica } = node;
  if (data === undefined) {
    const hasExited = redis.state === 'refused' || redis.state === 'loading';
    return { node, state: hasExited || isLongGone(node, group) ? 'lost' : 'unknown' };
  }
  // A promotion keeps the old ID as the previous one. Only the standby that loaded the backup may still be a replica.
  const hasData =
    replica === undefined
      ? [data.replicationId, data.previousReplicationId].includes(replicationId)
      : loaded !== undefined && replica.replicationId === replicationId && replica.link !== 'syncing';
  // A restarted process is never trusted: it may have loaded any snapshot.
  return { node, state: data.runId === runId && hasData ? 'intact' : 'lost' };
}

/** True if the node's role is saved for its next start, or its config file cannot be written anyway. */
export const hasSavedRole = ({ memory }: NodeFacts): boolean =>
  memory.saved === true || memory.unwritable !== undefined;
