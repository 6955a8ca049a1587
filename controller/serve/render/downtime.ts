import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { unitsToRun } from '../../../reconcilers/facts/programs/held-units.ts';
import { type WorstDowntime, worstDowntime } from '../../../reconcilers/fencing/watchdog-times.ts';
import type { GroupHealth } from './conditions.ts';
import type { GroupView } from './group-view.ts';

/** The worst-case downtime. undefined unless a failover would succeed, since there is no bound otherwise. */
export function downtimeOf(view: GroupView, health: GroupHealth): WorstDowntime | undefined {
  return view.controllerRunning && isTrue(health, 'FailoverReady')
    ? worstDowntime(view.document.group.spec, view.recorded)
    : undefined;
}

/** The worst-case downtime as one sentence; empty if there is no bound. */
export function downtimeText(view: GroupView, health: GroupHealth): string[] {
  const worst = downtimeOf(view, health);
  const { heldUnits: held = [] } = view.recorded;
  if (worst === undefined || unitsToRun({ spec: view.document.group.spec, held }).length === 0) return [];
  const election = view.leader === undefined ? '' : ' An election comes on top if the leader runs there.';
  return [`If ${worst.node} loses power, the programs start elsewhere within ${timeText(worst)}.${election}`];
}

function timeText({ byFenceSeconds, byLeaseSeconds }: WorstDowntime): string {
  if (byFenceSeconds === undefined) return `${byLeaseSeconds} s`;
  const byFence = `${byFenceSeconds} s plus the time of its fence`;
  return byLeaseSeconds === undefined ? byFence : `${byFence}, or by its lease after ${byLeaseSeconds} s`;
}
