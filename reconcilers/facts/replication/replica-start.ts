/**
 * Finds a Redis that starts as a replica without the resync guard, and can save neither another role nor the guard.
 * Once promoted, it would copy the old primary at its next start, before any controller could intervene.
 */
import type { ReplicaStart } from '../../../crd/status/failover-status.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import { faultOn } from '../internal.ts';
import { isGuarded } from './resync-guard.ts';
import { isPersistent } from './server-abilities.ts';

/** A server that started as a primary needs exactly one command to become a replica. */
export const hasStartedAsPrimary = (role: 'primary' | 'replica', roleCommands: number): boolean =>
  roleCommands === (role === 'primary' ? 0 : 1);

/**
 * Returns the entry of `status.internal.replicaStarts` for this node. Our own commands soon hide how a server
 * started, so the entry stays until the node's role is saved, or another process shows a different start.
 */
export function replicaStartOf({ status }: GroupFacts, node: NodeFacts): ReplicaStart | undefined {
  const { name, data, host, memory } = node;
  if (host.state === 'answers' && host.hasStartHook === true) return undefined;
  const isSaved = memory.saved === true && status.configNotSaved?.includes(name) !== true;
  const recorded = isSaved ? undefined : status.internal?.replicaStarts?.find((one) => one.node === name);
  const roleCommands = data?.guard?.roleCommands;
  if (data === undefined || roleCommands === undefined || recorded?.runId === data.runId) return recorded;
  if (hasStartedAsPrimary(data.role, roleCommands)) return undefined;
  const start = { node: name, runId: data.runId };
  // A server that is guarded already may have got its guard from its file.
  if (roleCommands === 0) return isGuarded(node) && data.configFile !== undefined ? undefined : start;
  // Somebody else, such as a Sentinel, changed its role before the controller came.
  const isUntouched = !isGuarded(node) && (status.transition ?? status.lastTransition) === undefined;
  return isUntouched ? { ...start, isUncertain: true } : undefined;
}

/** Returns the node's start as a replica, if no save can change it. A cache is exempt: a restart empties it anyway. */
export function lastingReplicaStart(group: GroupFacts, node: NodeFacts): ReplicaStart | undefined {
  const { name, data, memory } = node;
  if (data === undefined || !isPersistent(data)) return undefined;
  const cannotSave =
    data.configFile === undefined ||
    memory.unwritable !== undefined ||
    faultOn(group.status, name, 'ConfigFileNotWritten') !== undefined;
  return cannotSave ? replicaStartOf(group, node) : undefined;
}
