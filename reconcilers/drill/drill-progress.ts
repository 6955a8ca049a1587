import type { Drill, DrillStep, Drills } from '../../crd/spec/drill-spec.ts';
import type { Status } from '../../crd/status.ts';
import { conditionOf, isTrue } from '../facts/condition-of.ts';
import { nodeOf, recordedPrimary } from '../facts/derive.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { type UnitView, unitsOn } from '../facts/observation.ts';
import { loadSeconds } from '../facts/programs/loading.ts';
import { scheduleInForce, withOutcome } from '../facts/schedule-in-force.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { instantOf, pastInstantOf, secondsSince, stamp } from '../facts/time/wall-clock.ts';
import { whyBlockedForGood, whyNotSwitchOver } from '../primary/guards.ts';
import { isPrimaryRequested, requestForDrill } from '../primary/request.ts';
import type { ConditionType } from '../reasons.ts';
import { stepsOf } from '../transition/drill.ts';
import { withDueDrill } from './due-drill.ts';

/** How long the drill's test client writes before the fault is injected (the `Watch` step). */
const baselineMs = 1_000;
/** Minimum wait (ms) after killing the programs, because the next probe may not show their exit yet. */
const minKillWaitMs = 3_000;
/** A kill that shows no effect within this time (ms) has failed. */
const maxKillWaitMs = 15_000;

/**
 * Updates `status.drills`: advances the drill (a failover test) that is in progress (`open`), or starts one
 * that is due.
 */
export function withDrill(group: GroupFacts): Status {
  const { status } = group;
  const recorded = withClientResults(group, scheduleInForce(group.spec.drill, status.drills, group));
  const open = recorded?.open;
  const drills = open === undefined ? recorded : advanceDrill(group, { ...recorded, open });
  return withOutcome(status, 'drills', withDueDrill(group, drills));
}

/** Adds the results of the drill's test client, which arrive a moment after the drill ends. */
function withClientResults({ reports }: GroupFacts, drills: Drills | undefined): Drills | undefined {
  const [probe, last] = [reports.drillProbe, drills?.last];
  if (probe === undefined || last === undefined || probe.startTime !== last.startTime) return drills;
  if (last.writes !== undefined || last.clientProblem !== undefined) return drills;
  const { startTime: _same, ...results } = probe;
  return { ...drills, last: { ...last, ...results } };
}

function advanceDrill(group: GroupFacts, drills: Drills & { readonly open: Drill }): Drills {
  const { open } = drills;
  const { spec, status, now, wall } = group;
  const end = (outcome: 'Failed' | 'Stopped', message: string) => endDrill(group, drills, outcome, message);
  const attempt = status.failedAttempt;
  // Check for a rollback first: it changes `lastRequestedPrimary`, and would look like an operator's request below.
  if (attempt !== undefined && pastInstantOf(group, attempt.time) >= instantOf(wall, open.startTime))
    return end('Failed', `The switchover to ${attempt.to} was rolled back: ${attempt.message}`);
  if (spec.paused || isPrimaryRequested(group))
    return end('Stopped', 'Somebody asked for something else meanwhile.');
  const drained = group.drained.find(({ name }) => name === open.from || name === open.to);
  if (drained !== undefined) return end('Stopped', `${drained.name} was drained meanwhile.`);
  const failure = whyFailed(group, open) ?? whyBlocked(group);
  if (failure !== undefined) return end('Failed', failure);
  if (!isStepDone[open.step](group, open)) return drills;
  const seconds = secondsSince(group, open.stepTime);
  const steps = [...open.steps, { step: open.step, seconds }];
  const next = stepsOf[open.kind][steps.length];
  if (next !== undefined)
    return { ...drills, open: { ...open, steps, step: next, stepTime: stamp(wall, now) } };
  const took = Math.round((now - instantOf(wall, open.startTime)) / 1000);
  return endDrill(group, { ...drills, open: { ...open, steps } }, 'Passed', `It took ${took} s.`);
}

/** Whether a step is done, judged by the status that the pass before this one recorded. */
const isStepDone: Readonly<Record<DrillStep, (group: GroupFacts, drill: Drill) => boolean>> = {
  Watch: ({ now, wall }, { stepTime }) => now - instantOf(wall, stepTime) >= baselineMs,
  // Only the pass that recorded this step injects the fault, so a restarted controller never injects it twice.
  Strike: () => true,
  TakeOver: ({ status }, { from }) =>
    status.currentPrimary !== from && isSettled(status, ['PrimaryAvailable', 'UnitsPlaced']),
  Restore: (group, drill) => {
    const { kind, from, stepTime } = drill;
    if (lacksEffect(group, drill)) return false;
    const { status, now, wall } = group;
    if (kind === 'kill-programs')
      return now - instantOf(wall, stepTime) >= minKillWaitMs && isSettled(status, ['Ready', 'UnitsPlaced']);
    return nodeOf(group, from).inSyncWith === status.currentPrimary && isSettled(status, ['Ready']);
  },
  Return: ({ status }, { from }) => status.currentPrimary === from && isSettled(status, ['Ready']),
};

/** True if the fault was just injected, but nothing shows that it took effect. */
function lacksEffect(group: GroupFacts, { kind, from, steps, startTime }: Drill): boolean {
  if (steps.at(-1)?.step !== 'Strike') return false;
  const { status, now, wall } = group;
  const { primary, host, memory } = nodeOf(group, from);
  const begunAt = instantOf(wall, startTime);
  const wasDown =
    status.outage !== undefined && instantOf(wall, status.outage.endTime ?? startTime) >= begunAt;
  if (wasDown || primary === undefined || status.currentPrimary !== from) return false;
  // A supervisor may restart a program between two probes, which leaves no outage.
  const hasExited = ({ name, startedSeconds }: UnitView): boolean =>
    (memory.unitRuns?.[name]?.failedAt ?? 0) >= begunAt ||
    (startedSeconds !== undefined && now - startedSeconds * 1000 >= begunAt);
  return kind !== 'kill-programs' || !unitsOn(host).some(hasExited);
}

const isSettled = (status: Status, wanted: readonly ConditionType[]): boolean =>
  status.transition === undefined && wanted.every((type) => isTrue(status, type));

const stepGoalTexts: Readonly<Record<DrillStep, (drill: Drill) => string>> = {
  Watch: () => 'anything was done',
  Strike: ({ from }) => `something was ended on ${from}`,
  TakeOver: ({ to }) => `${to} was primary and ran the programs`,
  Restore: ({ kind, from }) =>
    kind === 'kill-programs' ? `the programs ran again on ${from}` : `${from} was a standby again`,
  Return: ({ from }) => `${from} was primary again`,
};

function whyFailed(group: GroupFacts, drill: Drill): string | undefined {
  const { status, wall } = group;
  const { lastTransition, history = [] } = status;
  const begunAt = instantOf(wall, drill.startTime);
  const realFailover = [lastTransition, ...history].find(
    (record) =>
      record?.kind === 'Failover' &&
      pastInstantOf(group, record.startTime) >= begunAt &&
      record.from !== drill.from,
  );
  if (realFailover !== undefined)
    return `${realFailover.from ?? 'The primary'} failed meanwhile (${realFailover.cause}).`;
  const fence = drill.kind === 'power-off' ? nodeOf(group, drill.from).powerFence : undefined;
  if (fence?.failure !== undefined)
    return `The fence of ${drill.from} did not power it off. ${fence.failure}`;
  if (fence?.powerOnFailure !== undefined)
    return `The fence of ${drill.from} did not power it on again. ${fence.powerOnFailure}`;
  const isKillOverdue = observedMs(group, instantOf(wall, drill.stepTime)) > maxKillWaitMs;
  if (drill.kind !== 'power-off' && isKillOverdue && lacksEffect(group, drill)) {
    const error = nodeOf(group, drill.from).memory.failedCommands?.kill?.message;
    return `The kill had no visible effect on ${drill.from}, so nothing was tested.${error ? ` ${error}` : ''}`;
  }
  // The way back waits until the warm programs have loaded. They work on the other node meanwhile.
  const limitSeconds = drill.maxSeconds + (drill.step === 'Return' ? loadSeconds(group.spec) : 0);
  if (observedMs(group, begunAt) <= limitSeconds * 1000) return undefined;
  const why = isTrue(status, 'Ready') ? undefined : conditionOf(status, 'Ready')?.message;
  return `It took longer than ${limitSeconds} s until ${stepGoalTexts[drill.step](drill)}.${why === undefined ? '' : ` ${why}`}`;
}

function whyBlocked(group: GroupFacts): string | undefined {
  const from = recordedPrimary(group);
  const request = requestForDrill(group, from);
  if (request === undefined || group.status.transition !== undefined) return undefined;
  const { to, cause } = request;
  return whyBlockedForGood(to, whyNotSwitchOver({ group, from, to: nodeOf(group, to), cause }));
}

/** Closes the drill. The primary stays where it is, and whatever was killed is restarted as after any failure. */
function endDrill(
  group: GroupFacts,
  { open, ...drills }: Drills & { readonly open: Drill },
  outcome: 'Passed' | 'Failed' | 'Stopped',
  message: string,
): Drills {
  const { kind, request, from, startTime } = open;
  const steps = lacksEffect(group, open) ? open.steps.slice(0, -1) : open.steps;
  const completionTime = stamp(group.wall, group.now);
  const requestField = request === undefined ? {} : { request };
  return {
    ...drills,
    last: { kind, ...requestField, from, startTime, steps, completionTime, outcome, message },
    ...(outcome === 'Passed' ? { lastPassTime: completionTime } : {}),
  };
}
