import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';
import { switchoverCause } from '../transition/switchover-causes.ts';
import type { Request } from './request.ts';

/** A child process that has run this long may be stuck, and delays no switchover. */
const maxChildSeconds = 300;

/** Delays a non-urgent switchover during a BGSAVE or an AOF rewrite (docs/design/switchover.md#during-a-snapshot). */
export function waitForSnapshot(
  { status }: GroupFacts,
  { name, data, isLeaving }: NodeFacts,
  { cause }: Request,
): Finding | undefined {
  // A switchover that has begun goes on, since its programs may have stopped.
  if (status.transition !== undefined || isLeaving || !switchoverCause(cause).canWait) return undefined;
  // Before Redis 7.2 the child process holds the clients' sockets, so they would not notice CLIENT KILL and reconnect.
  if ((data?.childHasSocketsSeconds ?? maxChildSeconds) >= maxChildSeconds) return undefined;
  const fact = `Redis on ${name} is writing a snapshot or rewriting its AOF, and cannot disconnect its clients until that ends.`;
  const why = `The switchover waits up to ${maxChildSeconds / 60} minutes for it.`;
  return worded({ reason: Reason.WaitingForSnapshot, fact, why, retryInMs: 200 });
}
