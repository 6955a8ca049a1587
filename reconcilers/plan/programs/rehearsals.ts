import type { UnitSpec } from '../../../crd/failover-group.ts';
import type { EffectOf, RepairPlan } from '../../action.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { failedChecks } from '../../facts/programs/failed-checks.ts';
import { clockErrorMs } from '../../facts/programs/rehearsal.ts';
import { rolloutAt, rolloutChecks } from '../../facts/programs/rolling-out.ts';
import { mayRepair, type Repair } from '../../facts/repairs.ts';
import { problemSince } from '../../primary/hung-programs.ts';
import { isRetryDue } from '../retries.ts';

/** Minimum time (ms) between two checks that file changes trigger, because some files change all the time. */
const minIntervalMs = 60_000;
/** How long (ms) to wait for a host to report a check that we started, before starting it again. */
const reportDelayMs = 120_000;

/** Plans rehearsals: runs of a program's `check` unit, which show whether a standby could run that program. */
export function rehearsals(group: GroupFacts, primary: NodeFacts): RepairPlan {
  const { nodes, spec, status, now } = group;
  const actions: EffectOf<'rehearse'>[] = [];
  const repairs: Repair[] = [];
  const unitsWithCheck = spec.units.flatMap((unit) => {
    const { name, check } = unit;
    return check === undefined ? [] : [{ unit, check, since: problemSince(group, primary, name) }];
  });
  for (const node of nodes) {
    if (node.host.state !== 'answers') continue;
    const rollout = rolloutAt(status, 'Check', node.name);
    const units: string[] = [];
    for (const { unit, check, since } of unitsWithCheck) {
      // On the primary, run a check only if its program hangs or fails, or if the check itself has failed there.
      const isHealthy = since === undefined && !failedChecks(group, node).includes(check);
      if (node.name === primary.name && isHealthy) continue;
      const trigger =
        rollout === undefined ? checkTrigger(node, unit, now, since) : rolloutChecks(group, node, rollout);
      const repair: Repair = { kind: 'failedChecks', node: node.name, name: check };
      const isRetried = trigger === 'retry' && !units.includes(check) && mayRepair(group, repair);
      if (isRetried) repairs.push(repair);
      if (isRetried || trigger === 'due') units.push(check);
    }
    if (units.length > 0) actions.push({ kind: 'rehearse', node: node.name, units });
  }
  return { actions, repairs };
}

/**
 * Returns `due` after `checkEverySeconds`, a file change or a problem of the program, and `retry` after a failed check.
 */
function checkTrigger(
  { memory }: NodeFacts,
  { check, checkEverySeconds = 3_600 }: UnitSpec,
  now: number,
  problemAt = Number.NEGATIVE_INFINITY,
): 'due' | 'retry' | undefined {
  const { rehearsedAt = Number.NEGATIVE_INFINITY } = memory;
  const { checks, changedAt = Number.NEGATIVE_INFINITY } = memory.rehearsal ?? {};
  const lastCheck = checks?.[check ?? ''];
  if (lastCheck === undefined || lastCheck.state === 'missing') return undefined;
  const { endedAt, failingSince } = lastCheck;
  const isReported = endedAt !== undefined && endedAt > rehearsedAt - clockErrorMs;
  if (now - rehearsedAt < reportDelayMs && !isReported) return undefined;
  if (endedAt === undefined || endedAt < problemAt) return 'due';
  const sinceMs = now - endedAt;
  if (sinceMs >= checkEverySeconds * 1000 || (endedAt < changedAt && sinceMs >= minIntervalMs)) return 'due';
  // Retry early: a failed check blocks every switchover, even if its cause lasted only a moment.
  return failingSince !== undefined && isRetryDue(failingSince, endedAt, now) ? 'retry' : undefined;
}
