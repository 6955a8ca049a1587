import type { Effect } from '../action.ts';
import { blockedBy } from '../checklist.ts';
import { isClosedToWrites } from '../facts/closed-to-writes.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { unitsOn } from '../facts/observation.ts';
import { withoutStopsInDoubt } from '../fencing/uncontained-units.ts';
import { resumedWrites } from '../primary/blocked-writes.ts';
import { hungPrograms } from '../primary/hung-programs.ts';
import { Reason } from '../reasons.ts';
import { unfinishedSteps } from '../transition/close-transition.ts';
import { guardActions } from './admission.ts';
import { makeReplicas } from './followers.ts';
import { forcedResync } from './forced-resync.ts';
import { pinLinks } from './pinned-links.ts';
import type { Plan } from './plan.ts';
import { overduePowerOffs, proofsByFence } from './power-off.ts';
import { outdatedRestarts } from './programs/outdated-programs.ts';
import { rehearsals } from './programs/rehearsals.ts';
import { repeatedStops, startUnitsOn, stopsBeforeStart } from './programs/unit-placement.ts';
import { endUnits } from './programs/unit-stop.ts';
import { gateWatches, warmStandbys, withWaitingRestarted } from './programs/warm-standby.ts';
import { redisStarts, standbyAssignments } from './redis-starts.ts';
import { killsAfterFailedStop, replacedPrimaryStops } from './replaced-primary.ts';
import { backupRetries, saveRetries } from './retries.ts';
import { temporaryChanges } from './settings/apply-imposed.ts';
import { unsavedWrites } from './settings/config-files.ts';
import { isWithheld } from './settings/costly-settings.ts';
import { firstAofActions, lacksAof } from './settings/first-aof.ts';
import { newPasswordActions, rotationActions } from './settings/password-rotation.ts';
import { configActions, refusedSetting } from './settings/redis-config.ts';
import { reconnectStalled } from './stalled-links.ts';
import { switchOn } from './switched-off.ts';

/** The reasons with which programs wait for proof that they have stopped on an unreachable node. */
const proofWaits: readonly Reason[] = [Reason.WaitingForLease, Reason.UnitsNotProvedStopped];

/**
 * Plans a pass in which the primary stays: moves the programs to it, points replicas at it, applies settings and runs
 * repairs. `lift` is the action that turns off its `min-replicas-to-write`, if one precedes this plan.
 */
export function steadyStatePlan(group: GroupFacts, primary: NodeFacts, lift?: Effect): Plan {
  const stops = stopsBeforeStart(group, primary);
  const start = startUnitsOn(group, primary, stops);
  const replicas = makeReplicas(group, primary);
  const stalled = reconnectStalled(group, primary);
  const restarts = redisStarts(group);
  const resumed = resumedWrites(group, primary);
  const unfinished = unfinishedSteps(group, primary);
  const settings = configActions(
    group,
    primary,
    replicas.actions,
    lift,
    (node, setting) =>
      // `firstAofActions` turns the AOF on.
      (setting === 'appendonly' && lacksAof(group, node)) || isWithheld(group, node, setting),
  );
  // Actions run in the listed order, and action-order.ts says which ones a failure skips. These positions matter:
  // - Pauses end, and a closed primary gets its `settings`, before the programs start, so that these can write.
  // - Otherwise `settings` come last, because a failed `applyConfig` on the primary would skip a later `startUnits`.
  // - `stops` precede `start`, so that no program runs twice. `persist` follows it, to leave the CPU to the programs.
  // - `gateWatches` precede `start`, so that a program's first start proves its gate.
  // - `standbyAssignments` precede `restarts`, so that an old primary starts as a standby.
  // - `guardActions` precede `replicas`, so that the admissions are in place when a node is repointed.
  const refusesWrites = lift === undefined && primary.data !== undefined && isClosedToWrites(primary.data);
  const mainActions: readonly Effect[] = [
    ...(refusesWrites ? settings : []),
    ...endCopyPause(primary, group.now),
    ...resumed.actions,
    ...unfinished.release,
    ...stops,
    ...gateWatches(group),
    ...start.actions,
    ...endUnits(withoutStopsInDoubt(primary), unitsToStop(group, primary), group.now),
    ...standbyAssignments(group.nodes, primary.name),
    ...replacedPrimaryStops(group, primary),
    ...guardActions(group, primary),
    ...replicas.actions /* safeguard: repoint-replicas */,
    ...unfinished.persist,
    ...restarts.actions,
    ...withWaitingRestarted(group, primary, rotationActions(group)),
    ...newPasswordActions(group),
    ...(refusesWrites ? [] : settings),
  ];
  const waitsForProof = start.blocked !== undefined && proofWaits.includes(start.blocked.reason);
  const powerActions = waitsForProof
    ? proofsByFence(group, primary)
    : [...overduePowerOffs(group, primary), ...switchOn(group, primary)];
  const preserveFailure = Object.values(replicas.notFollowing).find(
    ({ reason }) => reason === Reason.PreserveImpossible,
  );
  const blocked = preserveFailure ?? refusedSetting(group);
  const unitsWait = start.blocked === undefined ? undefined : blockedBy(start.blocked);
  const outdated = outdatedRestarts(group, primary);
  const saves = saveRetries(group, primary);
  const checks = rehearsals(group, primary);
  const temporary = temporaryChanges(group);
  const resync = forcedResync(group, primary);
  const repairs = [
    ...resync.repairs,
    ...temporary.repairs,
    ...saves.repairs,
    ...checks.repairs,
    ...backupRetries(group, primary),
    ...resumed.repairs,
    ...restarts.repairs,
    ...outdated.repairs,
  ];
  const waits = [unitsWait?.retryInMs, replicas.retryInMs, stalled.retryInMs].filter(
    (ms) => ms !== undefined,
  );
  return {
    actions: [
      ...mainActions,
      ...unsavedWrites(group, mainActions),
      ...stalled.actions,
      ...pinLinks(group, primary),
      ...powerActions,
      ...outdated.actions,
      ...warmStandbys(group, primary),
      ...checks.actions,
      ...saves.actions,
      ...temporary.actions,
      ...resync.actions,
      ...firstAofActions(group, primary, mainActions),
      ...repeatedStops(group),
      // These kills are `fence` actions. They come last, because a failed fence skips everything after it.
      ...killsAfterFailedStop(group, primary),
    ],
    notFollowing: replicas.notFollowing,
    ...(repairs.length === 0 ? {} : { repairs }),
    ...(blocked === undefined ? {} : { blocked }),
    ...(unitsWait === undefined ? {} : { unitsBlocked: unitsWait.blocked }),
    ...(waits.length === 0 ? {} : { retryInMs: Math.min(...waits) }),
  };
}

/**
 * Returns the units to stop on the primary: held ones, hung ones that are due a restart, and those we began to stop.
 */
function unitsToStop(group: GroupFacts, primary: NodeFacts): string[] {
  const hung = hungPrograms(group, primary).filter(({ next }) => next === 'restart');
  const { host, memory } = primary;
  const stopping = unitsOn(host).filter(
    ({ name, state }) => state === 'stopping' && memory.unitRuns?.[name]?.isAsked === true,
  );
  return [...group.held, ...hung, ...stopping].map(({ name }) => name);
}

/** Ends the write pause that preserve.ts began on this node for a snapshot, before it turned out to be the primary. */
function endCopyPause({ name, primary, memory }: NodeFacts, now: number): Effect[] {
  const isPaused = primary !== undefined && (memory.preserving?.pausedUntil ?? 0) > now;
  // On a node that is primary already, `promote` changes no role. It only lifts the write fence and resumes writes.
  return isPaused ? [{ kind: 'promote', node: name, evenWhileSyncing: false }] : [];
}
