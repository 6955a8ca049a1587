import type { UnitSpec } from '../../../crd/failover-group.ts';
import type { EffectOf } from '../../action.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { othersThan } from '../../facts/group-facts.ts';
import { clockErrorMs } from '../../facts/programs/rehearsal.ts';
import { rolloutAt } from '../../facts/programs/rolling-out.ts';
import { rolloutChecks } from '../../facts/programs/rollout-checks.ts';

/** After a change, a check waits until the last one is this old (ms): some files change all the time. */
const changesMs = 60_000;
/** How long (ms) the answer of a host may take to show a check that was begun there. */
const beginsMs = 120_000;

/** Begins the checks that are due on the standbys: after the time in the spec, after a change there, and in a rollout. */
export function rehearsals(
  group: Pick<GroupFacts, 'nodes' | 'spec' | 'status' | 'rehearsals' | 'now'>,
  primary: NodeFacts,
): EffectOf<'rehearse'>[] {
  const { nodes, spec, status, now } = group;
  return othersThan(nodes, primary).flatMap((node) => {
    if (node.host.state !== 'answers') return [];
    const rollout = rolloutAt(status, 'Check', node.name);
    const isWanted = (unit: UnitSpec): boolean =>
      rollout === undefined ? isDue(node, unit, now) : rolloutChecks(group, node, rollout) === 'due';
    const units = spec.units.filter(isWanted).flatMap(({ check }) => check ?? []);
    return units.length === 0 ? [] : [{ kind: 'rehearse' as const, node: node.name, units }];
  });
}

function isDue({ memory }: NodeFacts, { check, checkEverySeconds = 3_600 }: UnitSpec, now: number): boolean {
  const { rehearsedAt = Number.NEGATIVE_INFINITY } = memory;
  const { checks, changedAt = Number.NEGATIVE_INFINITY } = memory.rehearsal ?? {};
  const last = checks?.[check ?? ''];
  if (last === undefined || last.state === 'missing') return false;
  const isShown = last.endedAt !== undefined && last.endedAt > rehearsedAt - clockErrorMs;
  if (now - rehearsedAt < beginsMs && !isShown) return false;
  if (last.endedAt === undefined) return true;
  const sinceMs = now - last.endedAt;
  return sinceMs >= checkEverySeconds * 1000 || (last.endedAt < changedAt && sinceMs >= changesMs);
}
