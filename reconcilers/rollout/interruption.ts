import type { Rollout, RolloutRecord } from '../../crd/requests/rollout-request.ts';
import { firstFinding } from '../checklist.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { Reason } from '../reasons.ts';
import { lastingChecks } from './open-rollout.ts';

export type Ending = Pick<RolloutRecord, 'outcome' | 'message'>;

export const failed = (message: string): Ending => ({ outcome: 'Failed', message });
const stopped = (message: string): Ending => ({ outcome: 'Stopped', message });

/** What ends a rollout at any step: a rollback, a change of primary that it did not ask for, or another request. */
export function interruption(group: GroupFacts, open: Rollout): Ending | undefined {
  const { status, problem } = group;
  const isDuring = (time: string): boolean => Date.parse(time) >= Date.parse(open.startTime);
  const attempt = status.failedAttempt;
  // First, because a rollback changes lastRequestedPrimary, too.
  if (attempt !== undefined && isDuring(attempt.time))
    return failed(`The switchover to ${attempt.to} was rolled back: ${attempt.message}`);
  const other = [status.transition, status.lastTransition].find(
    (change) => change !== undefined && change.cause !== Reason.Rollout && isDuring(change.startTime),
  );
  if (other?.kind === 'Failover') return failed(`${other.from ?? 'The primary'} failed (${other.cause}).`);
  if (other !== undefined) return stopped(`Another change of primary intervened (${other.cause}).`);
  // A record that the API server drops would not survive a restart.
  const finding = problem?.reason === Reason.CrdTooOld ? problem : firstFinding(lastingChecks, group);
  if (finding !== undefined) return stopped(finding.message);
  const needed = [open, ...open.next].map(({ node }) => node);
  const removed = needed.find((node) => !group.nodes.some(({ name }) => name === node));
  if (removed !== undefined) return stopped(`${removed} was removed from spec.nodes.`);
  const drained = group.drained.find(({ name }) => needed.includes(name));
  return drained === undefined ? undefined : stopped(`${drained.name} was drained.`);
}
