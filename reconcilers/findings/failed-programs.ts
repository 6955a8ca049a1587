import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { unitLog } from '../facts/programs/unit-failures.ts';
import { type FailedProgram, failedPrograms } from '../primary/hung-programs.ts';
import { type Finding, Reason } from '../reasons.ts';

const steps: Readonly<Record<FailedProgram['next'], string>> = {
  move: 'The primary moves once, as soon as a standby is ready on which no program is known to fail.',
  moved: 'A switchover did not help, so the primary stays.',
  untried: 'The primary stays, because the program was added and has never stayed up.',
  manual: 'The primary stays, because failover.mode is Manual.',
  turnedOff: 'The primary stays, because repair.failedPrograms is false.',
};

/** What the controller does about programs that cannot run on the primary's host. UnitsPlaced raises the alarm. */
export function failedProgramFindings(group: GroupFacts, primary: NodeFacts | undefined): Finding[] {
  if (primary === undefined) return [];
  return failedPrograms(group, primary).map(({ name, next }) => {
    const step = group.whyIdle === undefined ? steps[next] : `Nobody moves it: ${group.whyIdle}.`;
    const advice = say`${name} cannot run on ${primary.name}. ${step} ${unitLog(primary, name)}`;
    return { reason: Reason.ProgramFailed, subject: name, severity: 'info', ...advice };
  });
}
