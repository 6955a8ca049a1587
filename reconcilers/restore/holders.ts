import type { DataHolder, Restore } from '../../crd/requests/restore-request.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { ServerView } from '../facts/observation.ts';
import { jobKey, type RestoreJob } from '../facts/replication/restoring.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { instantOf } from '../facts/time/wall-clock.ts';

/** How long a server may time out, in ms: forking and flushing block it. */
const maxBlockedMs = 20_000;

export const holderAt = (node: string, { runId, replicationId }: ServerView): DataHolder => ({
  node,
  runId,
  replicationId,
});

export const membersOf = ({ nodes }: GroupFacts, { members }: Restore): NodeFacts[] =>
  nodes.filter(({ name }) => members.includes(name));

/** A supplying command counts as dead after this long without a heartbeat, in ms. */
const supplierTimeoutMs = 30_000;

export function jobOf(
  { reports: { restoreJob }, overrides, now, wall }: GroupFacts,
  restore: Restore,
): RestoreJob | undefined {
  const key = jobKey(restore);
  if (restore.supplied !== true) return restoreJob?.key === key ? restoreJob : undefined;
  const supplier = overrides.restore?.time === restore.request ? overrides.restore.supplier : undefined;
  if (supplier === undefined) return undefined;
  const job = supplier.job?.key === key ? supplier.job : undefined;
  // Each duration is measured on one clock.
  const aliveMs = Date.parse(supplier.time) - Date.parse(restore.request);
  if (now - instantOf(wall, restore.startTime) - aliveMs <= supplierTimeoutMs) return job;
  const message = 'The command that supplied the backups has exited. Run it again.';
  return { ...job, key, failure: { kind: 'Failed', message } };
}

/** A probe has timed out only recently, so the state of the group is unknown. */
export const hasRecentTimeout = (group: GroupFacts): boolean =>
  group.nodes.some(
    (node) =>
      (node.redis.state === 'silent' && !isLongGone(node, group)) ||
      (node.host.state === 'silent' &&
        observedMs(group, node.memory.hostUnreachableSince ?? group.now) <= maxBlockedMs),
  );

export function isLongGone({ spec, data, memory }: NodeFacts, group: GroupFacts): boolean {
  if (spec === undefined) return true;
  return (
    data === undefined &&
    observedMs(group, memory.reportedBusyAt ?? memory.redisDownSince ?? group.now) > maxBlockedMs
  );
}

/** The node whose data the group continues with. A restarted process is never trusted: it may have loaded any snapshot. */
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
  const hasData =
    replica === undefined
      ? [data.replicationId, data.previousReplicationId].includes(replicationId)
      : loaded !== undefined && replica.replicationId === replicationId && replica.link !== 'syncing';
  return { node, state: data.runId === runId && hasData ? 'intact' : 'lost' };
}

/** Whether a restart would find the node's present role, or nothing can be done about that. */
export const hasSavedRole = ({ memory }: NodeFacts): boolean =>
  memory.saved === true || memory.unwritable !== undefined;
