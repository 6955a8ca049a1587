/**
 * Checks programs with `standby: Warm`. They start on a standby, load, and block at a gate until the node is primary.
 */

import type { GateFault } from '../../crd/status/gate-status.ts';
import { firstAmong } from '../checklist.ts';
import { say } from '../facts/advice.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { type UnitView, unitsOn } from '../facts/observation.ts';
import { installNode, understudy } from '../facts/operator-command.ts';
import { containerGuide } from '../facts/programs/container-faults.ts';
import { gateFaultFor, gateFaultOn, mayWarmUp } from '../facts/programs/gate-proofs.ts';
import { isHeld } from '../facts/programs/held-units.ts';
import { warmUpError } from '../facts/programs/loading.ts';
import { outdatedPrograms, type WhyKept } from '../facts/programs/outdated-code.ts';
import { isLoaded, programsOf, warmUnitsOf } from '../facts/programs/rolling-out.ts';
import { isCrashLooping, unitLog } from '../facts/programs/unit-failures.ts';
import { worded } from '../facts/wording.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';

const gateGuide = 'See "Warm standby" in docs/programs.md.';

function warmUnits({ spec }: GroupFacts, { host }: NodeFacts): UnitView[] {
  return warmUnitsOf(spec).flatMap(({ name }) =>
    unitsOn(host).filter((view) => view.name === name && view.notSetUp !== true),
  );
}

function missingGate(group: GroupFacts, { name }: NodeFacts, unit: UnitView): Finding | undefined {
  if (unit.gate !== undefined) return undefined;
  const fact = `${unit.name} has standby: Warm, but ${name} has no gate for it, so it starts there only once that is primary.`;
  const step = say`To set that up, run: ${installNode(group, name)}`;
  return worded({ reason: Reason.GateMissing, fact, step });
}

/** How to make the program read its gate where that counts. It continues a sentence, and ends with a command. */
function howToProve(group: GroupFacts, unit: string, fault: GateFault | undefined): Advice {
  const name = fault?.isRepeated === true ? fault.node : group.status.currentPrimary;
  const node = group.nodes.find((one) => one.name === name);
  if (node === undefined) return { message: 'start it on the primary.' };
  const view = unitsOn(node.host).find((one) => one.name === unit);
  if (view !== undefined && view.isGateWatched === undefined)
    return say`first update ${node.name}, which cannot see that yet: ${installNode(group, node.name)}`;
  if (node.name !== group.status.currentPrimary)
    return say`let it start there once, as the primary's: ${understudy(group, 'switchover', node.name)}`;
  // `systemctl restart` may leave a container running, which then never reads its gate.
  const restart = { ...understudy(group, 'hold', unit), andThen: understudy(group, 'release', unit).args };
  return say`restart it on ${node.name}: ${restart}`;
}

const whatHappened: Readonly<Record<GateFault['cause'], string>> = {
  Crashed: 'failed to load',
  Exited: 'exited before it reached its gate',
  Ignored: 'did not wait at its gate',
};

function gateFault(group: GroupFacts, node: NodeFacts, { name }: UnitView): Finding | undefined {
  const fault = gateFaultOn(group.status, node.name, name);
  if (fault === undefined || node.name === group.status.currentPrimary) return undefined;
  const isCrash = fault.cause === 'Crashed';
  const again = say`To make it warm again once that is fixed, ${howToProve(group, name, fault)}`;
  return worded({
    reason: isCrash ? Reason.UnitsNotRunning : Reason.IgnoresItsGate,
    fact: `${name} ${whatHappened[fault.cause]} on ${node.name}, so it is cold there.`,
    ...(isCrash
      ? { step: unitLog(node, name), more: again }
      : {
          why: `It may have worked on that standby, and must read its gate first. ${gateGuide}`,
          step: again,
        }),
  });
}

/** A probe does not say whether a program runs in a container, so every unproven gate gets this hint. */
function containerHint(unit: string): string {
  // A slice's name cannot contain @.
  const slice = unit.includes('@') ? 'a unit that is no template' : `--cgroup-parent=${unit}.slice`;
  return `A program in a container first needs its gate passed in and, under systemd, ${slice}: see ${containerGuide}.`;
}

/** A program that is cold without a fault on this node. */
function unprovenGate(group: GroupFacts, node: NodeFacts, unit: UnitView): Finding | undefined {
  const { status } = group;
  const { name, gate } = unit;
  if (gate === undefined || isLoaded(unit) || mayWarmUp(status, node.name, name)) return undefined;
  const fault = gateFaultFor(status, node.name, name);
  if (fault?.node === node.name && node.name !== status.currentPrimary) return undefined;
  const since = fault === undefined ? 'yet' : `since it ${whatHappened[fault.cause]} on ${fault.node}`;
  return worded({
    reason: Reason.GateUnproven,
    subject: name,
    fact: `${name} is cold, because it has not been seen to read its gate ${since}.`,
    why: `It becomes warm when it starts on the primary and reads its gate there. ${gateGuide} ${containerHint(name)}`,
    step: say`Unless it is still loading, ${howToProve(group, name, fault)}`,
  });
}

function failingStart(group: GroupFacts, node: NodeFacts, unit: UnitView): Finding | undefined {
  const error = warmUpError(group, node, unit);
  if (error === undefined) return undefined;
  const message = `${unit.name} should wait on ${node.name}, but its start keeps failing: ${error}`;
  return { reason: Reason.UnitsNotRunning, message };
}

function crashLoop(node: NodeFacts, unit: UnitView): Finding | undefined {
  if (!isCrashLooping(node, unit.name)) return undefined;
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

/**
 * Why a rollout could not load the programs on this node. It retries an earlier crash, and reports a new one itself.
 */
export function whyNoGate(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const isLeftToRollout = ({ name }: UnitView): boolean => {
    const fault = gateFaultFor(group.status, node.name, name);
    return (
      fault?.cause === 'Crashed' && (group.status.rollouts?.open === undefined || fault.node === node.name)
    );
  };
  return firstAmong(
    warmUnits(group, node),
    (unit) =>
      missingGate(group, node, unit) ??
      (isLeftToRollout(unit) ? undefined : (gateFault(group, node, unit) ?? unprovenGate(group, node, unit))),
  );
}

/** Reports each warm program that is cold for lack of a proof. That delays a failover, but does not prevent it. */
export function unprovenGates(group: GroupFacts, primary: NodeFacts): Finding[] {
  const standbys = othersThan(group.nodes, primary).filter(({ isDrained }) => !isDrained);
  return warmUnitsOf(group.spec).flatMap(({ name }) => {
    const findingOn = (node: NodeFacts): Finding | undefined =>
      firstAmong(warmUnits(group, node), (unit) =>
        unit.name === name ? unprovenGate(group, node, unit) : undefined,
      );
    return isHeld(group, name) ? [] : (firstAmong(standbys, findingOn) ?? []);
  });
}

export const whyNotWarm = (group: GroupFacts, node: NodeFacts): Finding | undefined =>
  firstAmong(
    warmUnits(group, node),
    (unit) =>
      missingGate(group, node, unit) ??
      gateFault(group, node, unit) ??
      failingStart(group, node, unit) ??
      crashLoop(node, unit) ??
      oldCode(group, node, unit),
  );
