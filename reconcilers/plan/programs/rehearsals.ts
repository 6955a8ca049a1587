import type { UnitSpec } from '../../../crd/failover-group.ts';
import type { EffectOf, RepairPlan } from '../../action.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { failedChecks } from '../../facts/programs/failed-checks.ts';
import { clockErrorMs } from '../../facts/programs/rehearsal.ts';
import { rolloutAt, rolloutChecks } from '../../facts/programs/rolling-out.ts';
import { mayRepair, type Repair } from '../../facts/repairs.ts';
import { problemSince } from '../../primary/hung-programs.ts';
import { isRetryDue } from '../retries.ts';

/** After a change, a check waits until the last one is this old (ms): some files change all the time. */
const minIntervalMs = 60_000;
/** How long (ms) the answer of a host may take to show a check that was begun there. */
const reportDelayMs = 120_000;

/**
 * Begins the checks that are due on the standbys: after the time in the spec, a change there or a failure, and in a rollout.
 * The check of a program that hangs or fails runs on the primary too.
 */
export function rehearsals(group: GroupFacts, primary: NodeFacts): RepairPlan {
  const { nodes, spec, status, now } = group;
  const actions: EffectOf<'rehearse'>[] = [];
  const repairs: Repair[] = [];
  const checked = spec.units.flatMap((unit) => {
    const { name, check } = unit;
    return check === undefined ? [] : [{ unit, check, since: problemSince(group, primary, name) }];
  });
  for (const node of nodes) {
    if (node.host.state !== 'answers') continue;
    const rollout = rolloutAt(status, 'Check', node.name);
    const units: string[] = [];
    for (const { unit, check, since } of checked) {
      const isIdle = since === undefined && !failedChecks(group, node).includes(check);
      if (node.name === primary.name && isIdle) continue;
      const turn =
        rollout === undefined ? whyRun(node, unit, now, since) : rolloutChecks(group, node, rollout);
      const repair: Repair = { kind: 'failedChecks', node: node.name, name: check };
      const isRetried = turn === 'retry' && !units.includes(check) && mayRepair(group, repair);
      if (isRetried) repairs.push(repair);
      if (isRetried || turn === 'due') units.push(check);
    }
    if (units.length > 0) actions.push({ kind: 'rehearse', node: node.name, units });
  }
  return { actions, repairs };
}

function whyRun(
  { memory }: NodeFacts,
  { check, checkEverySeconds = 3_600 }: UnitSpec,
  now: number,
  problemAt = Number.NEGATIVE_INFINITY,
): 'due' | 'retry' | undefined {
  const { rehearsedAt = Number.NEGATIVE_INFINITY } = memory;
  const { checks, changedAt = Number.NEGATIVE_INFINITY } = memory.rehearsal ?? {};
  const last = checks?.[check ?? ''];
  if (last === undefined || last.state === 'missing') return undefined;
  const { endedAt, failingSince } = last;
  const isShown = endedAt !== undefined && endedAt > rehearsedAt - clockErrorMs;
  if (now - rehearsedAt < reportDelayMs && !isShown) return undefined;
  if (endedAt === undefined || endedAt < problemAt) return 'due';
  const sinceMs = now - endedAt;
  if (sinceMs >= checkEverySeconds * 1000 || (endedAt < changedAt && sinceMs >= minIntervalMs)) return 'due';
  // A failed check blocks every switchover, even if its cause lasted only a moment.
  return failingSince !== undefined && isRetryDue(failingSince, endedAt, now) ? 'retry' : undefined;
}
