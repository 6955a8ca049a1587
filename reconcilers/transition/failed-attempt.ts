/** Records a switchover that was rolled back in `status.failedAttempt`, and decides when it is retried. */
import type { FailedAttempt, Status } from '../../crd/status.ts';
import { backoffMs } from '../backoff.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { stamp } from '../facts/time/wall-clock.ts';
import { type Advice, Reason } from '../reasons.ts';

const firstRetryMs = 5_000;
export const maxRetryMs = 300_000;

/**
 * Refusals by a Redis server (controller/adapters/redis/refusals.ts) or by the handover that last until a person acts.
 */
const permanentRefusals: readonly string[] = ['CommandRefused', 'NotAuthorised', 'CandidateDataIncomplete'];

export const isPermanent = (reason: string): boolean => permanentRefusals.includes(reason);

/**
 * True if there is no automatic retry: only an operator can fix the failure, and every attempt stops healthy programs.
 */
export const waitsForPerson = ({ time, retryTime }: FailedAttempt): boolean => time === retryTime;

export interface Cause extends Advice {
  readonly reason: string;
  readonly unitResult?: string;
}

/**
 * Replaces `status.transition` with a failed attempt, to be retried after a backoff ('later') or on request ('asked').
 */
export function withFailedAttempt(
  { status, now, wall }: GroupFacts,
  { reason, message, remedies, unitResult }: Cause,
  next: 'later' | 'asked',
): Status {
  const { transition, ...rest } = status;
  if (transition === undefined) return status;
  const earlierCount = status.failedAttempt?.to === transition.to ? status.failedAttempt.count : 0;
  const attempt = {
    to: transition.to,
    count: earlierCount + 1,
    reason,
    message,
    ...(remedies && { remedies: [...remedies] }),
    ...(unitResult && { unitResult }),
    time: stamp(wall, now),
  };
  if (next === 'asked')
    return {
      ...rest,
      // Mark `spec.primary` as handled, or it would look like a new request. A drain is not requested there.
      ...(transition.cause === Reason.NodeDrained ? {} : { lastRequestedPrimary: transition.to }),
      // Equal times mean "no automatic retry".
      failedAttempt: { ...attempt, retryTime: attempt.time },
    };
  const retryTime = stamp(wall, now + backoffMs(earlierCount + 1, firstRetryMs, maxRetryMs));
  return { ...rest, failedAttempt: { ...attempt, fromEpoch: transition.fromEpoch, retryTime } };
}

/** Drops `back`, the old primary that a failed switchover must return to, once that is no longer due. */
export function withoutReturn({ back: _done, ...attempt }: FailedAttempt): FailedAttempt {
  return attempt;
}
