import { firstAmong } from '../checklist.ts';
import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { UnitView } from '../facts/observation.ts';
import { installNode } from '../facts/operator-command.ts';
import { isCrashLooping } from '../facts/programs/crash-loop.ts';
import { unitLog } from '../facts/programs/unit-log.ts';
import type { Finding } from '../reasons.ts';
import { Reason } from '../reasons.ts';

/** What a program must do before it does its work. */
const gateLine = `open(os.environ.get("UNDERSTUDY_GATE", os.devnull)).read()`;

/** The node's view of each warm program that is set up there. */
function warmUnits({ spec }: GroupFacts, { host }: NodeFacts): UnitView[] {
  if (host.state !== 'answers') return [];
  return spec.units
    .filter(({ standby }) => standby === 'Warm')
    .flatMap(({ name }) => host.units.filter((view) => view.name === name && view.notSetUp !== true));
}

function gateFault(group: GroupFacts, { name }: NodeFacts, unit: UnitView): Finding | undefined {
  const install = say`run: ${installNode(group, name)}`;
  if (unit.gate === undefined) {
    const advice = say`${unit.name} has standby: Warm, but ${name} has no gate for it, so it starts there only after a failover. To set that up, ${install}`;
    return { reason: Reason.GateMissing, ...advice };
  }
  if (unit.gate !== 'ignored') return undefined;
  const advice = say`${unit.name} did not wait at its gate on ${name}, so it was stopped there. Its program must do this before its work (in Python): ${gateLine}\nOnce it does, ${install}`;
  return { reason: Reason.IgnoresItsGate, ...advice };
}

function crashLoop(node: NodeFacts, unit: UnitView): Finding | undefined {
  if (!isCrashLooping(node, unit.name)) return undefined;
  const advice = say`${unit.name} should wait on ${node.name}, but keeps ending there soon after each start. ${unitLog(node, unit.name)}`;
  return { reason: Reason.UnitsNotRunning, ...advice };
}

/** Why a warm program cannot be started behind its gate on the node. */
export const whyNoGate = (group: GroupFacts, node: NodeFacts): Finding | undefined =>
  firstAmong(warmUnits(group, node), (unit) => gateFault(group, node, unit));

/** Why a program that should wait on a standby, loaded, does not. */
export const whyNotWarm = (group: GroupFacts, node: NodeFacts): Finding | undefined =>
  firstAmong(warmUnits(group, node), (unit) => gateFault(group, node, unit) ?? crashLoop(node, unit));
