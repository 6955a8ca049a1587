/** Plans a rollout, which deploys new program code by switching over, and checks whether one may begin. */

import { asksToStay, type RolloutStep } from '../../crd/requests/rollout-request.ts';
import { type Check, firstAmong, firstFinding } from '../checklist.ts';
import { say } from '../facts/advice.ts';
import { conditionOf } from '../facts/condition-of.ts';
import { recordedPrimary } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { understudy } from '../facts/operator-command.ts';
import { listedUnits } from '../facts/programs/removed-units.ts';
import { programsOf } from '../facts/programs/rolling-out.ts';
import { worded } from '../facts/wording.ts';
import { operatorRequests, pausedFinding } from '../findings/group-state.ts';
import { whyNotMoveBack, whyNotTakeOver } from '../primary/candidate.ts';
import { successorsOf } from '../primary/choose-successor.ts';
import { isPrimaryRequested } from '../primary/request.ts';
import { comparedFiles, whyNotReady } from '../primary/standby-readiness.ts';
import { type Finding, Reason } from '../reasons.ts';
import { whyNoGate } from '../report/warm-findings.ts';

/** Returns the undrained standbys. A drained node runs no programs, and loads the new code when it is undrained. */
const standbysOf = (group: GroupFacts): NodeFacts[] =>
  successorsOf(group, recordedPrimary(group)).filter((node) => !node.isDrained);

interface Route {
  readonly to: NodeFacts | undefined;
  /** The primary stays on `to`, because a switchover back could put the previous code to work again. */
  readonly stays: boolean;
}

/** Chooses the standby that tries the new code. One that alone is known to have it comes first. */
function routeOf(group: GroupFacts): Route {
  const from = recordedPrimary(group);
  const standbys = standbysOf(group);
  const withNewCode = standbys.find((to) =>
    comparedFiles({ group, from, to }).some(({ version }) => version === 'newer'),
  );
  if (withNewCode !== undefined) return { to: withNewCode, stays: true };
  const stays = asksToStay(group.overrides.rollout?.request ?? '');
  const requested = stays ? standbys.find(({ name }) => name === group.spec.primary) : undefined;
  return { to: requested ?? standbys[0], stays };
}

/**
 * The steps of a rollout. Standbys restart first, so that no failover returns to the old code once the new one runs.
 */
export function plannedSteps(group: GroupFacts): RolloutStep[] {
  const { spec } = group;
  const from = recordedPrimary(group).name;
  const standbys = standbysOf(group).map(({ name }) => name);
  const { to, stays } = routeOf(group);
  if (to === undefined) return [];
  const hasChecks = spec.units.some(({ check }) => check !== undefined);
  const loadSteps = (node: string): RolloutStep[] => [
    { step: 'Load', node },
    ...(hasChecks ? [{ step: 'Check' as const, node }] : []),
  ];
  const trial: RolloutStep[] = [
    ...standbys.flatMap((node): RolloutStep[] => [{ step: 'Stop', node }, ...loadSteps(node)]),
    { step: 'Switchover', node: to.name },
  ];
  // The first switchover has stopped the programs on `from`.
  return stays ? trial : [...trial, ...loadSteps(from), { step: 'Switchover', node: from }];
}

const checkPause: Check<GroupFacts> = (group) => (group.spec.paused ? pausedFinding(group) : undefined);

const programsAreWarm: Check<GroupFacts> = ({ spec }) => {
  const programs = programsOf({ units: listedUnits(spec) });
  if (programs.length === 0)
    return { reason: Reason.NoUnits, message: 'The group has no services to restart (spec.units).' };
  const cold = programs.filter(({ standby }) => standby !== 'Warm').map(({ name }) => name);
  if (cold.length === 0) return undefined;
  return worded({
    reason: Reason.UnitNotWarm,
    fact: 'Every program needs standby: Warm, so that it can load before the running one stops.',
    why: `Cold: ${cold.join(', ')}.`,
    step: 'See "Warm standby" in docs/programs.md.',
  });
};

const nothingIsHeld: Check<GroupFacts> = (group) =>
  operatorRequests(group).find(({ reason }) => reason === Reason.UnitHeld);

const noOtherRequest: Check<GroupFacts> = (group) =>
  isPrimaryRequested(group)
    ? worded({
        reason: Reason.SwitchoverInProgress,
        fact: `${group.spec.primary} was requested as the primary, and that move has not ended.`,
        step: say`To see what it waits for, run: ${understudy(group, 'status')}`,
      })
    : undefined;

/**
 * The checks that also stop a running rollout. A check is named for what it requires, and returns a finding
 * if it fails.
 */
export const ongoingChecks: readonly Check<GroupFacts>[] = [
  checkPause,
  programsAreWarm,
  nothingIsHeld,
  noOtherRequest,
];

/**
 * Ready may be False for these: a drained third node may be off, and the new code may be the fix for a failing program.
 */
const toleratedReasons: readonly string[] = [
  Reason.NodeDrained,
  Reason.ProgramHung,
  Reason.ProgramsDown,
  Reason.UnitsNotRunning,
  Reason.UnitsStarting,
  Reason.SettingPending,
];

/** FailoverReady is not required: after a failed rollout it is False until the next one has loaded the fix. */
const groupIsReady: Check<GroupFacts> = ({ status }) => {
  const ready = conditionOf(status, 'Ready');
  if (ready === undefined)
    return { reason: Reason.NoPrimaryKnown, message: 'The controller has not observed the group yet.' };
  if (ready.status === 'True' || toleratedReasons.includes(ready.reason)) return undefined;
  return { reason: ready.reason as Reason, message: ready.message };
};

const hasUndrainedNodes: Check<GroupFacts> = (group) =>
  recordedPrimary(group).isDrained || standbysOf(group).length === 0
    ? (operatorRequests(group).find(({ reason }) => reason === Reason.NodeDrained) ?? {
        reason: Reason.NoReplica,
        message: 'The group has no standby.',
      })
    : undefined;

const standbysCanTakeOver: Check<GroupFacts> = (group) =>
  firstAmong(standbysOf(group), (node) =>
    whyNotTakeOver({ group, node, from: recordedPrimary(group), planned: true }),
  );

/** Programs that are loading are no obstacle, since the rollout restarts them. */
const standbysAreReady: Check<GroupFacts> = (group) =>
  firstAmong(standbysOf(group), (to) => {
    const finding = whyNotReady({ group, from: recordedPrimary(group), to, cause: Reason.Rollout });
    return finding?.reason === Reason.WaitingForPrograms ? undefined : finding;
  });

/** A rollout that stays needs this too, for the case that its trial fails. */
const primaryCanMoveBack: Check<GroupFacts> = (group) => {
  const { to } = routeOf(group);
  return to && whyNotMoveBack(group, recordedPrimary(group), to);
};

const gatesWork: Check<GroupFacts> = (group) =>
  firstAmong([...standbysOf(group), recordedPrimary(group)], (node) => whyNoGate(group, node));

export const whyNoRollout = (group: GroupFacts): Finding | undefined =>
  firstFinding(
    [
      ...ongoingChecks,
      groupIsReady,
      hasUndrainedNodes,
      standbysCanTakeOver,
      standbysAreReady,
      primaryCanMoveBack,
      gatesWork,
    ],
    group,
  );
