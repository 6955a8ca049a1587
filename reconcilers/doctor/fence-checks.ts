import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import { fenceFaults } from '../facts/power-fence.ts';
import { powerOf } from '../fencing/fence-commands.ts';
import { fenceFault } from '../findings/power-fences.ts';
import { type Finding, Reason } from '../reasons.ts';
import type { ExaminedGroup } from './examined-group.ts';

/** The reasons that explain why a power fence reports a running node as off. */
const wrongOffReasons: readonly string[] = Object.values(fenceFaults).filter(
  (one) => one !== Reason.FenceFailing,
);

/** Whether a finding says that a failover cannot count on a fence. 'fence' is doctor's reason for a failed query. */
export const isFenceFault = ({ reason = '' }: { readonly reason?: string }): boolean =>
  ['fence', Reason.FenceFailing, ...wrongOffReasons].includes(reason);

/** Reports each power fence that failed doctor's query, or said "off" of a node seen running before and after it. */
export const fenceQueryFindings = (
  { group, nodes }: ExaminedGroup,
  statusFindings: readonly ReportedFinding[],
): Finding[] =>
  nodes.flatMap(({ facts, fence }): Finding | never[] => {
    const { name: subject, powerFence } = facts;
    if (fence === undefined || powerFence === undefined || powerOf(fence.answer) === 'on') return [];
    if (fence.answer.kind !== 'done') {
      const message = `The fence of ${subject} does not work, so a dead ${subject} could not be proved off: ${fence.answer.message}`;
      return { reason: 'fence', subject, message };
    }
    const isReported = statusFindings.some(
      (one) => one.subject === subject && wrongOffReasons.includes(one.reason),
    );
    if (!fence.ranThroughout || isReported) return [];
    const finding = fenceFault(group, { ...facts, powerFence: { ...powerFence, state: 'Wrong' } });
    return finding === undefined ? [] : { ...finding, subject };
  });

/**
 * True if doctor's newer query supersedes a `FenceFailing` finding in status. A failed query ('none') always does. A
 * successful one counts only with the controller's access (`isOwnView`), because the CLI may have more permissions.
 */
export function isOutdatedFailure({ reason, subject }: ReportedFinding, examined: ExaminedGroup): boolean {
  const answer = examined.nodes.find(({ facts }) => facts.name === subject)?.fence?.answer;
  if (reason !== Reason.FenceFailing || answer === undefined) return false;
  return examined.isOwnView === true || powerOf(answer) === 'none';
}
