import type { Status } from '../../../crd/status.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { waitsForPerson } from '../../../reconcilers/transition/failed-attempt.ts';

/**
 * Whether the last switchover was rolled back because of a program that does not run on the other node. The group is not ready
 * for a failover then, until a person has looked at that program.
 */
export function isMovedBack({
  conditions,
  failedAttempt,
}: Pick<Status, 'conditions' | 'failedAttempt'>): boolean {
  const ready = conditions?.find(({ type }) => type === 'FailoverReady');
  return (
    ready?.reason === Reason.UnitsNotRunning && failedAttempt !== undefined && waitsForPerson(failedAttempt)
  );
}
