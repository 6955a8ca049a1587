/**
 * Decides when to set `repl-diskless-sync-delay` to 0 for a while, so that a full resync starts at once. The delay lets
 * more replicas join one transfer, and leaves time to promote an unguarded replica before a restarted primary wipes it.
 */
import { isRepeated } from '../../facts/causes/setbacks.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import { isLarge } from '../../facts/replication/restoring.ts';
import { admittedBy, isGuarded } from '../../facts/replication/resync-guard.ts';

export const syncDelay = 'repl-diskless-sync-delay';

/** True if the delay can be 0 now. A value in the spec is never overridden. */
export const isDelayUseless = (group: GroupFacts, source: NodeFacts): boolean =>
  !Object.hasOwn(group.spec.redis.config, syncDelay) &&
  (awaitsUndoBackup(group, source) || hasAllReplicasWaiting(group, source));

/** True if a restore has yet to back up this primary (`before`). That takes a full sync, and may stop writes. */
function awaitsUndoBackup({ status }: GroupFacts, source: NodeFacts): boolean {
  const restore = status.restores?.open;
  if (restore?.original.node !== source.name) return false;
  return restore.before === undefined && restore.failure === undefined && isGuarded(source);
}

/** True if a large full resync is due and all other nodes are connected, guarded and admitted: a delay helps nobody. */
function hasAllReplicasWaiting({ nodes }: GroupFacts, source: NodeFacts): boolean {
  const { name, primary } = source;
  if (primary === undefined || primary.isSaving === true || !isLarge(primary.usedMemoryBytes)) return false;
  const others = othersThan(nodes, source);
  const isAllowedToSync = (node: NodeFacts): boolean =>
    node.follows === name && isGuarded(node) && admittedBy(source).includes(node.name);
  return (
    primary.replicas.length >= others.length &&
    primary.replicas.some(({ state }) => state !== 'online') &&
    others.every(isAllowedToSync) &&
    // The link is `down` until the transfer begins. A replica whose resyncs keep failing (`isRepeated`) does not count.
    others.some(({ replica, memory }) => replica?.link === 'down' && !isRepeated(memory.setbacks?.resyncs))
  );
}
