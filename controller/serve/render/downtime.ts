import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { type WorstDowntime, worstDowntime } from '../../../reconcilers/fencing/watchdog-times.ts';
import { accountOf } from './conditions.ts';
import type { Look } from './look.ts';

/** The worst-case downtime. undefined unless a failover would succeed, since there is no bound otherwise. */
export function downtimeOf(look: Look): WorstDowntime | undefined {
  return look.controllerRunning && isTrue(accountOf(look), 'FailoverReady')
    ? worstDowntime(look.document.group.spec, look.recorded)
    : undefined;
}

/** One sentence, or none. */
export function downtimeText(look: Look): string[] {
  const worst = downtimeOf(look);
  if (worst === undefined) return [];
  const election = look.leader === undefined ? '' : ' An election comes on top if the leader runs there.';
  return [`If ${worst.node} loses power, the programs start elsewhere within ${timeText(worst)}.${election}`];
}

function timeText({ byFenceSeconds, byLeaseSeconds }: WorstDowntime): string {
  if (byFenceSeconds === undefined) return `${byLeaseSeconds} s`;
  const byFence = `${byFenceSeconds} s plus the time of its fence`;
  return byLeaseSeconds === undefined ? byFence : `${byFence}, or by its lease after ${byLeaseSeconds} s`;
}
