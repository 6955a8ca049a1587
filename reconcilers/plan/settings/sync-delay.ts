/** Decides when to skip Redis's delay before a full resync. */
import { isRepeated } from '../../facts/causes/setbacks.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import { isLarge } from '../../facts/replication/restoring.ts';
import { admittedBy, isGuarded } from '../../facts/replication/resync-guard.ts';

export const syncDelay = 'repl-diskless-sync-delay';

/** Whether the delay is pointless now. It exists to gather further replicas, and to protect unguarded ones. */
export const isDelayUseless = (group: GroupFacts, source: NodeFacts): boolean =>
  !Object.hasOwn(group.spec.redis.config, syncDelay) &&
  (awaitsUndoBackup(group, source) || hasAllReplicasWaiting(group, source));

/** A restore needs a backup of this primary, and may stop writes for it. */
function awaitsUndoBackup({ status }: GroupFacts, source: NodeFacts): boolean {
  const open = status.restores?.open;
  if (open?.original.node !== source.name) return false;
  return open.before === undefined && open.failure === undefined && isGuarded(source);
}

/** A large resync is due, and every other node is guarded, admitted and connected. */
function hasAllReplicasWaiting({ nodes }: GroupFacts, source: NodeFacts): boolean {
  const { name, primary } = source;
  if (primary === undefined || primary.isSaving === true || !isLarge(primary.usedMemoryBytes)) return false;
  const others = othersThan(nodes, source);
  const isChecked = (node: NodeFacts): boolean =>
    node.follows === name && isGuarded(node) && admittedBy(source).includes(node.name);
  return (
    primary.replicas.length >= others.length &&
    primary.replicas.some(({ state }) => state !== 'online') &&
    others.every(isChecked) &&
    others.some(({ replica, memory }) => replica?.link === 'down' && !isRepeated(memory.setbacks?.resyncs))
  );
}
