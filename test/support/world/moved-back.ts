import type { Status } from '../../../crd/status.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { waitsForPerson } from '../../../reconcilers/transition/failed-attempt.ts';

/**
 * Whether the last switchover was rolled back because of a program that does not run on the other node. The group is not ready
 * for a failover then, until a person has looked at that program.
 */
export function isMovedBack(status: Pick<Status, 'conditions' | 'failedAttempt'>): boolean {
  const { conditions, failedAttempt } = status;
  const ready = conditions?.find(({ type }) => type === 'FailoverReady');
  const isAbandoned = failedAttempt !== undefined && waitsForPerson(failedAttempt);
  return ready?.reason === Reason.UnitsNotRunning && isAbandoned;
}
