import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { installNode } from '../facts/operator-command.ts';
import { isCrashLooping } from '../facts/programs/crash-loop.ts';
import { unitLog } from '../facts/programs/unit-log.ts';
import type { Finding } from '../reasons.ts';
import { Reason } from '../reasons.ts';

/** What a program must do before it does its work. */
const gateLine = `open(os.environ.get("UNDERSTUDY_GATE", os.devnull)).read()`;

/** Why a program that should wait on a standby, loaded, does not. */
export function whyNotWarm(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const { name, host } = node;
  if (host.state !== 'answers') return undefined;
  for (const unit of group.spec.units) {
    const seen = host.units.find((view) => view.name === unit.name);
    if (unit.standby !== 'Warm' || seen === undefined || seen.notSetUp === true) continue;
    const install = say`run: ${installNode(group, name)}`;
    if (seen.gate === undefined) {
      const advice = say`${unit.name} has standby: Warm, but ${name} has no gate for it, so it starts there only after a failover. To set that up, ${install}`;
      return { reason: Reason.GateMissing, ...advice };
    }
    if (seen.gate === 'ignored') {
      const advice = say`${unit.name} did not wait at its gate on ${name}, so it was stopped there. Its program must do this before its work (in Python): ${gateLine}\nOnce it does, ${install}`;
      return { reason: Reason.IgnoresItsGate, ...advice };
    }
    if (isCrashLooping(node, unit.name)) {
      const advice = say`${unit.name} should wait on ${name}, but keeps ending there soon after each start. ${unitLog(node, unit.name)}`;
      return { reason: Reason.UnitsNotRunning, ...advice };
    }
  }
  return undefined;
}
