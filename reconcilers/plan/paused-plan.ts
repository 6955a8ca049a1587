/** Plans the little that a paused group still does, and decides which primary it may open to writes. */

import type { Effect } from '../action.ts';
import { hasWriteFence, isClosedSinceStart } from '../facts/closed-to-writes.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import { Reason } from '../reasons.ts';
import { guardWhilePaused } from './paused-guard.ts';
import type { Plan } from './plan.ts';
import { temporaryChanges } from './settings/apply-imposed.ts';
import { unsavedWrites } from './settings/config-files.ts';
import { dormancyChange, openToWrites } from './settings/write-fence.ts';

/** `lift`: the removal of the write fence, if this pass has planned it already. */
export function pausedPlan(group: GroupFacts, verdict: PrimaryVerdict, lift: Effect | undefined): Plan {
  const guard = guardWhilePaused(group);
  const opening = lift === undefined ? openingActions(group, primaryToOpenWhileIdle(group, verdict)) : [];
  return { ...guard, actions: [...guard.actions, ...opening, ...temporaryChanges(group).actions] };
}

/** Returns the only node that a controller may open to writes while it is paused, or beside another agent. */
export function primaryToOpenWhileIdle(group: GroupFacts, verdict: PrimaryVerdict): string | undefined {
  const { current, change, analysis } = verdict;
  const node = soleAssignedPrimary(group) ?? current;
  // Once the group is resumed, the promotion of another node would lose this one's new writes.
  if (change?.how === 'promote' && change.to !== node) return undefined;
  // Its new writes would leave two data sets, of which one has to go.
  const mayLackData = node === current && analysis !== undefined && restartDoubts.includes(analysis.reason);
  return mayLackData ? undefined : node;
}

/** The primary has restarted, and has less data than a standby or has yet to be compared with one. */
const restartDoubts: readonly Reason[] = [Reason.PrimaryRestartedStale, Reason.PrimaryUnverified];

/** Returns the sole primary if its host is assigned that role, but it started closed: a controller must open it. */
function soleAssignedPrimary({ nodes, status }: GroupFacts): string | undefined {
  const [only, second] = nodes.filter(({ primary }) => primary !== undefined);
  if (only?.primary === undefined || second !== undefined || !isClosedSinceStart(only.primary))
    return undefined;
  const assignment = only.host.state === 'answers' ? only.host.assignment : undefined;
  if (assignment?.role !== 'primary') return undefined;
  // A host that missed a failover still has its old role, and the successor may be serving out of sight.
  const isOutdated = [status.transition, ...(status.history ?? [])].some(
    (change) => change?.kind === 'Failover' && change.from === only.name && change.epoch > assignment.epoch,
  );
  return isOutdated ? undefined : only.name;
}

/** Lets a paused group's primary accept writes without a replica, also after a restart. */
function openingActions(group: GroupFacts, name: string | undefined): Effect[] {
  const primary = group.nodes.find((node) => node.name === name);
  // Leave alone roles that a person has changed.
  if (primary?.primary === undefined) return [];
  // The controller or the watchdog has blocked its writes. Unlike a lift, this waits for the status write.
  if (hasWriteFence(primary.primary)) return [openToWrites(primary.name)];
  const fenceChanges = dormancyChange(primary, false);
  if (fenceChanges.length > 0 || primary.memory.isRoleWritten === false) return fenceChanges;
  return unsavedWrites(group, []).filter((action) => 'node' in action && action.node === primary.name);
}
