/** Builds the findings for a pause, holds, drains, failing notification sinks, split brain and failed programs. */

import { covers } from '../../crd/requests/timed-names.ts';
import type { Status } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { isClosedSinceStart, isClosedToWrites, isFenced } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import { howToUndrain } from '../facts/drained-nodes.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { InForce } from '../facts/in-force.ts';
import { isRemoved } from '../facts/members.ts';
import { isBehindGate, unitsOn } from '../facts/observation.ts';
import { understudy } from '../facts/operator-command.ts';
import { removedUnits } from '../facts/programs/removed-units.ts';
import { runsAgain, standingOf, unitLog } from '../facts/programs/unit-failures.ts';
import { activeRestore, isSidelined } from '../facts/replication/restoring.ts';
import { instantOf, stampSecond } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { mayRun } from '../fencing/units-set-up.ts';
import { extraPrimaries } from '../primary/decide-primary.ts';
import { type FailedProgram, failedPrograms } from '../primary/hung-programs.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';

export const pausedFinding = (group: GroupFacts): Finding =>
  worded({
    reason: Reason.Paused,
    fact: 'The group is paused: the controller watches it and changes nothing.',
    step: say`To resume it, run: ${understudy(group, 'resume')}`,
  });

const untilText = ({ wall }: GroupFacts, { until }: InForce): string =>
  until === undefined ? '' : ` until ${stampSecond(wall, until)}`;

const idleText = ({ whyIdle }: GroupFacts): string => (whyIdle === undefined ? '' : `, because ${whyIdle}`);

/** Says where a unit still runs although `understudy hold` should stop it. An unreachable host may still run it. */
function heldStateText(group: GroupFacts, unit: string): string {
  const copiesOn = ({ host }: NodeFacts) => unitsOn(host).filter((one) => one.name === unit && mayRun(one));
  // A warm copy behind its gate does no work.
  const running = group.nodes.filter((node) => !copiesOn(node).every(isBehindGate));
  if (running.length > 0)
    return `, but still runs on ${running.map(({ name }) => name).join(', ')}${idleText(group)}`;
  const isDown = group.nodes.every((node) => node.host.state === 'answers' && copiesOn(node).length === 0);
  return isDown ? ' and runs nowhere' : '';
}

function drainedStateText(group: GroupFacts, drain: InForce): string {
  const hasLeft = isRemoved(nodeOf(group, drain.name).spec);
  const fact = hasLeft ? 'has left spec.nodes' : `is drained${untilText(group, drain)}`;
  if (drain.name === group.status.currentPrimary)
    return `${fact}, but is still the primary${idleText(group)}`;
  return hasLeft
    ? `${fact}, and stays in the group until the change of primary is complete`
    : `${fact}, so it does not take over`;
}

function howToRelease(group: GroupFacts, { name, bySpec }: InForce): Advice {
  if (bySpec) return say`To let it run again, remove "hold: true" from it in spec.units.`;
  const holds = group.overrides.holds?.filter(({ unit }) => covers(unit, name)) ?? [];
  return holds.some(({ unit }) => unit === name)
    ? say`To let it run again, run: ${understudy(group, 'release', name)}`
    : say`To end the hold of all programs, run: ${understudy(group, 'release', '--all')}`;
}

/** Reports holds and drains, which are easily forgotten. */
export const operatorRequests = (group: GroupFacts): Finding[] => [
  ...group.held
    .filter(({ name }) => !removedUnits(group.spec).includes(name))
    .map((hold) =>
      worded({
        reason: Reason.UnitHeld,
        subject: hold.name,
        fact: `${hold.name} is held${untilText(group, hold)}${heldStateText(group, hold.name)}.`,
        step: howToRelease(group, hold),
      }),
    ),
  ...group.drained.map((drain) =>
    worded({
      reason: Reason.NodeDrained,
      subject: drain.name,
      fact: `${drain.name} ${drainedStateText(group, drain)}.`,
      step: howToUndrain(group, drain.name),
    }),
  ),
];

export const failingSinks = (group: GroupFacts): Finding[] =>
  (group.status.notices?.failing ?? []).map(({ name, since, problem, dropped }) => {
    return worded({
      reason: Reason.SinkFailing,
      subject: name,
      fact: `The sink ${name} (spec.notify) has taken nothing since ${stampSecond(group.wall, instantOf(group.wall, since))}.`,
      why: `The reason: ${problem}${dropped === undefined ? '' : ` Messages that it will not get: ${dropped}.`}`,
      step: say`To try it, run: ${understudy(group, 'notify', 'test')}`,
    });
  });

/** Reports each second primary, except during a change of primary, which demotes them. */
export function splitBrain({ nodes, status }: GroupFacts, primary: NodeFacts | undefined): Finding[] {
  if (primary?.primary === undefined || status.transition !== undefined) return [];
  // A primary that refuses all writes is no split brain if it has done so since its start, or as part of a restore.
  const isPartOfRestore = (name: string): boolean =>
    isSidelined(status, name) || activeRestore(status) !== undefined;
  const extra = extraPrimaries(nodes, primary.name).filter(
    ({ name, data }) =>
      data && !isClosedSinceStart(data) && !(isClosedToWrites(data) && isPartOfRestore(name)),
  );
  return extra.map(({ name, primary: view }) => {
    const refusesWrites = view?.writeBlock === 'replicas' || isFenced(view);
    const [fact, why] = refusesWrites
      ? [
          `${name} still has the role of a primary, but is fenced and refuses writes.`,
          `The recorded primary is ${primary.name}.`,
        ]
      : [
          `${name} is a second primary.`,
          `Anything written there is missing on ${primary.name}, the recorded one.`,
        ];
    return worded({
      reason: Reason.SplitBrain,
      severity: refusesWrites ? 'warning' : 'critical',
      subject: name,
      fact,
      why,
    });
  });
}

const nextStepTexts: Readonly<Record<FailedProgram['next'], string>> = {
  move: 'The primary moves once, as soon as a standby is ready on which no program is known to fail.',
  stay: 'The primary stays, because nothing shows that another node would do better.',
  moved: 'The primary stays, because it has moved for this program already.',
  untried: 'The primary stays, because the program was added and has never stayed up.',
  manual: 'The primary stays, because failover.mode is Manual.',
  turnedOff: 'The primary stays, because repair.failedPrograms is false.',
};

/** Reports what the controller does about programs that cannot run on the primary. UnitsPlaced raises the alert. */
export function failedProgramFindings(group: GroupFacts, primary: NodeFacts | undefined): Finding[] {
  if (primary === undefined) return [];
  const failed = failedPrograms(group, primary).filter(
    ({ name }) => standingOf(primary, name, group.now) !== 'fine',
  );
  return failed.map(({ name, next }) => {
    // An open change of primary may yet be rolled back for this.
    const nextStep = group.status.transition === undefined ? nextStepTexts[next] : undefined;
    const why = group.whyIdle === undefined ? nextStep : `Nobody moves it: ${group.whyIdle}.`;
    const isUnproven = standingOf(primary, name, group.now) === 'unproven';
    return worded({
      reason: Reason.ProgramFailed,
      subject: name,
      severity: 'info',
      fact: isUnproven ? runsAgain(group, primary, name).fact : `${name} cannot run on ${primary.name}.`,
      why,
      step: unitLog(primary, name),
    });
  });
}

/** Whether status has a program on the primary that is not `fine`. A command's single probe may find it running. */
export const isFailureRecorded = ({ findings = [] }: Status): boolean =>
  findings.some(
    ({ reason, condition, severity }) =>
      reason === Reason.ProgramFailed ||
      (reason === Reason.UnitsNotRunning && condition === 'UnitsPlaced' && severity === 'critical'),
  );
