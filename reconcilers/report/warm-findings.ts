/**
 * Checks programs with `standby: Warm`. They start on a standby, load, and block at a gate until the node is primary.
 */

import { firstAmong } from '../checklist.ts';
import { say } from '../facts/advice.ts';
import { lastingError, unitsOfFailed } from '../facts/causes/failed-commands.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isUnitDown, type UnitView, unitsOn } from '../facts/observation.ts';
import { installNode, understudy } from '../facts/operator-command.ts';
import { containerCause, containerGuide } from '../facts/programs/container-faults.ts';
import { failedLoads } from '../facts/programs/failed-loads.ts';
import { outdatedPrograms, type WhyKept } from '../facts/programs/outdated-code.ts';
import { programsOf, warmUnitsOf } from '../facts/programs/rolling-out.ts';
import { isCrashLooping, unitLog } from '../facts/programs/unit-failures.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

const gateLine = `open(os.environ.get("UNDERSTUDY_GATE", os.devnull)).read()`;

function warmUnits({ spec }: GroupFacts, { host }: NodeFacts): UnitView[] {
  return warmUnitsOf(spec).flatMap(({ name }) =>
    unitsOn(host).filter((view) => view.name === name && view.notSetUp !== true),
  );
}

function gateFault(group: GroupFacts, { name, spec }: NodeFacts, unit: UnitView): Finding | undefined {
  if (unit.isGateUnreachable === true) {
    const cause = containerCause(spec ?? { name }, { unit: unit.name, kind: 'gateless' });
    return worded({
      reason: Reason.GateMissing,
      fact: `${unit.name} runs a container that cannot wait at its gate, so it starts on ${name} only once that is primary.`,
      why: `${cause} See ${containerGuide}.`,
    });
  }
  const install = say`run: ${installNode(group, name)}`;
  if (unit.gate === undefined) {
    const fact = `${unit.name} has standby: Warm, but ${name} has no gate for it, so it starts there only once that is primary.`;
    const step = say`To set that up, ${install}`;
    return worded({ reason: Reason.GateMissing, fact, step });
  }
  if (unit.gate !== 'ignored') return undefined;
  const fact = `${unit.name} did not wait at its gate on ${name}, so it was stopped there.`;
  const more = say`Its program must do this before its work (in Python): ${gateLine}\nOnce it does, ${install}`;
  return worded({ reason: Reason.IgnoresItsGate, fact, more });
}

function failingStart({ now }: GroupFacts, node: NodeFacts, unit: UnitView): Finding | undefined {
  const error = lastingError(node, 'warmUp', now);
  const wasTried = unitsOfFailed(node, 'warmUp', [unit.name]).length > 0;
  if (error === undefined || !wasTried || !isUnitDown(unit)) return undefined;
  const message = `${unit.name} should wait on ${node.name}, but its start keeps failing: ${error}`;
  return { reason: Reason.UnitsNotRunning, message };
}

function crashLoop(node: NodeFacts, unit: UnitView): Finding | undefined {
  if (!isCrashLooping(node, unit.name) && !failedLoads(node).includes(unit.name)) return undefined;
  const fact = `${unit.name} should wait on ${node.name}, but keeps ending there soon after each start.`;
  const step = unitLog(node, unit.name);
  return worded({ reason: Reason.UnitsNotRunning, fact, step });
}

const whyNotRestarted: Readonly<Record<WhyKept, string>> = {
  rolloutFailed: 'the last rollout failed, so this may be the last copy that works',
  failsOnPrimary: 'it has been failing on the primary, so this may be the last copy that works',
  checkFailed: 'its check fails with the new files',
  turnedOff: 'repair.outdatedPrograms is false',
};

function oldCode(group: GroupFacts, node: NodeFacts, { name }: UnitView): Finding | undefined {
  const outdated = outdatedPrograms(group, node).find(({ unit }) => unit.name === name);
  if (outdated === undefined) return undefined;
  const reason = Reason.ProgramOutdated;
  const fact = `${name} waits on ${node.name} with older code than its files (units[].sameFiles), and a failover would run that code.`;
  const obstacle = outdated.kept === undefined ? group.whyIdle : whyNotRestarted[outdated.kept];
  if (obstacle === undefined)
    return worded({ reason, fact, why: 'The controller restarts it once the files stop changing.' });
  const restart = programsOf(group.spec).every(({ standby }) => standby === 'Warm')
    ? say`run: ${understudy(group, 'rollout')}`
    : `stop the waiting copy on ${node.name}.`;
  return {
    reason,
    ...worded({
      fact,
      why: `It is not restarted: ${obstacle}.`,
      step: say`To load the files once they are right, ${restart}`,
    }),
  };
}

export const whyNoGate = (group: GroupFacts, node: NodeFacts): Finding | undefined =>
  firstAmong(warmUnits(group, node), (unit) => gateFault(group, node, unit));

export const whyNotWarm = (group: GroupFacts, node: NodeFacts): Finding | undefined =>
  firstAmong(
    warmUnits(group, node),
    (unit) =>
      gateFault(group, node, unit) ??
      failingStart(group, node, unit) ??
      crashLoop(node, unit) ??
      oldCode(group, node, unit),
  );
