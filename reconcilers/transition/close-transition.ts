/** Completes a change of primary: lists its remaining steps, decides when it is finished, and records it. */
import type { Status, Transition, TransitionRecord } from '../../crd/status.ts';
import type { Effect } from '../action.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { Progress } from '../facts/memory.ts';
import { unitsOn } from '../facts/observation.ts';
import { isCrashLooping } from '../facts/programs/unit-failures.ts';
import { isResting } from '../facts/programs/unit-run.ts';
import { instantOf, restamp, stamp } from '../facts/time/wall-clock.ts';
import { isPowerOff } from '../fencing/fence-commands.ts';
import { Reason } from '../reasons.ts';
import { isPlanned } from './change.ts';
import { withoutReturn } from './failed-attempt.ts';
import { withRecord } from './history.ts';
import { countedLosses } from './lost-writes.ts';
import { hasNoWayBack, isOnTrial } from './roll-back.ts';

interface UnfinishedSteps {
  /** Resumes the old primary's writes and disconnects its clients, if this process did not see that happen. */
  readonly release: readonly Effect[];
  /** Saves the roles that are not known to be in the config files yet. */
  readonly persist: readonly Effect[];
}

/**
 * Returns the steps after promotion not known to be done. All are idempotent, so a restarted controller may
 * repeat them.
 */
export function unfinishedSteps(group: GroupFacts, { name: primary }: NodeFacts): UnfinishedSteps {
  const open = group.status.transition;
  if (open?.to !== primary) return { release: [], persist: [] };
  const { handedOver = false, persisted = [] } = group.progress ?? {};
  const { from } = open;
  const demoted =
    from !== undefined && isPlanned(open) && nodeOf(group, from).follows === primary ? [from] : [];
  const release = handedOver ? [] : demoted;
  const unsavedNodes = [...demoted, primary].filter(
    (node) => !persisted.includes(node) && !release.includes(node),
  );
  return {
    release: release.map((node) => ({ kind: 'repoint', node, to: primary, wasPrimary: true })),
    persist: unsavedNodes.map((node) => ({ kind: 'persistRole', node })),
  };
}

/**
 * Whether the change is finished: the new node is primary, no step is left, and every unit that can start has started.
 */
export function isFinished(group: GroupFacts, remaining: readonly Effect[]): boolean {
  const open = group.status.transition;
  if (open === undefined) return false;
  const primary = nodeOf(group, open.to);
  if (primary.primary === undefined) return false;
  // A switchover is reverted if a program crashes within `trialSeconds`. The revert itself has the cause PutBack.
  const isRevert = isPlanned(open) && open.cause === Reason.PutBack;
  const awaitsTrial = isPlanned(open) && !isRevert && !hasNoWayBack(group, open) && isOnTrial(primary, group);
  const awaitsPrograms = isRevert && areUnitsStarting(primary);
  if (awaitsTrial || awaitsPrograms) return false;
  return !remaining.some((action) => belongsToChange(group, action) || awaitsFence(group, action));
}

/** Whether a power fence has yet to answer. The programs usually start then, which belongs in the change's record. */
const awaitsFence = (group: GroupFacts, action: Effect): boolean =>
  action.kind === 'askWhetherOff' ||
  (isPowerOff(action) && nodeOf(group, action.node).powerFence?.failure === undefined);

/** A revert waits only for the programs to start: they ran well on that node before, so they need no trial. */
const areUnitsStarting = (node: NodeFacts): boolean =>
  unitsOn(node.host).some(
    ({ name, state }) => state === 'starting' && !isCrashLooping(node, name) && !isResting(node.memory, name),
  );

/**
 * True if the change must wait for the action. Other replicas, snapshots and settings may wait for unreachable nodes.
 */
function belongsToChange(group: GroupFacts, action: Effect): boolean {
  if (action.kind === 'repoint') return action.wasPrimary;
  if (action.kind === 'stopUnits') {
    // A stop that is in doubt may be repeated for hours.
    const { stopsInDoubt } = nodeOf(group, action.node);
    return action.units.some((unit) => !stopsInDoubt.includes(unit));
  }
  return action.kind === 'startUnits' || action.kind === 'persistRole';
}

/** Moves `status.transition` to the head of `status.history`, with its timings and lost writes. */
export function closeTransition(group: GroupFacts): Status {
  const { transition, failedAttempt, ...rest } = group.status;
  if (transition === undefined) return group.status;
  // `isRestart`: the recorded primary restarted as a replica, and was only promoted again. `from` was never
  // seen as a primary, so the history shows an Adoption of the same node instead of a failover.
  const open: Transition = transition.isRestart
    ? { ...transition, kind: 'Adoption', from: undefined, cause: Reason.PrimaryDemoted }
    : transition;
  const disconnectedSubscribers = isPlanned(open) ? group.progress?.subscribers : undefined;
  const record: TransitionRecord = {
    kind: open.kind,
    ...(open.from === undefined ? {} : { from: open.from }),
    to: open.to,
    epoch: open.epoch,
    cause: open.cause,
    startTime: restamp(group.wall, open.startTime),
    completionTime: stamp(group.wall, group.now),
    ...timings(group.progress, wereWritesStopped(group, open)),
    ...countedLosses(group, open),
    ...(disconnectedSubscribers === undefined ? {} : { disconnectedSubscribers }),
    ...(open.userDifferences && { userDifferences: open.userDifferences }),
  };
  // Keep the record of a failed switchover to another node, but drop `back`, the primary that it had to return to.
  const keepsAttempt = failedAttempt !== undefined && failedAttempt.to !== open.to;
  const attemptField = keepsAttempt ? { failedAttempt: withoutReturn(failedAttempt) } : {};
  return { ...rest, ...attemptField, ...withRecord(rest, record) };
}

/**
 * Whether writes were still stopped when the change began. A standby promoted by hand may have accepted some before.
 */
function wereWritesStopped({ status: { outage }, wall }: GroupFacts, { startTime }: Transition): boolean {
  if (outage?.writesStopTime === undefined) return false;
  return instantOf(wall, outage.writesResumeTime ?? startTime) >= instantOf(wall, startTime);
}

function timings(progress: Progress | undefined, wereStopped: boolean): Partial<TransitionRecord> {
  if (progress === undefined) return {};
  const { decidedAt, detectedAt, fencedAt, promotedAt, unitsStoppedAt, unitsStartedAt, writeGapMs } =
    progress;
  const seconds = (name: string, from: number | undefined, to: number | undefined) =>
    from === undefined || to === undefined ? {} : { [name]: Math.max(0, Math.round(to - from)) / 1000 };
  return {
    ...seconds('detectSeconds', detectedAt, decidedAt),
    ...seconds('fenceSeconds', decidedAt, fencedAt),
    ...seconds('promoteSeconds', decidedAt, promotedAt),
    ...seconds('unitsSeconds', unitsStoppedAt ?? promotedAt, unitsStartedAt),
    ...(writeGapMs === undefined
      ? seconds('writeGapSeconds', wereStopped ? detectedAt : undefined, promotedAt)
      : { writeGapSeconds: Math.round(writeGapMs) / 1000 }),
  };
}
