import type { Action } from '../action.ts';

/** If one of these fails, nothing after it in the plan is done. */
const blocksAllLater: readonly Action['kind'][] = ['record', 'fence', 'askWhetherOff', 'handOver', 'promote'];

/**
 * Whether `later` must not be done because `failed`, before it in the same plan, was not done. Upkeep of one node
 * or of the units goes on when another one's fails: a program that cannot start must not keep a replica from joining.
 */
function restsOn(later: Action, failed: Action): boolean {
  if (blocksAllLater.includes(failed.kind)) return true;
  switch (failed.kind) {
    case 'stopUnits':
      // Units must have stopped before they start elsewhere, and before writes move to the new primary.
      // safeguard: stop-before-start
      return later.kind === 'startUnits' || later.kind === 'handOver';
    case 'admitReplicas':
      // A node passes the primary's data on as soon as it has its new role.
      return later.kind === 'promote' || later.kind === 'repoint'
        ? later.node === failed.node
        : later.kind === 'setGuard' || later.kind === 'handOver';
    case 'setGuard':
      // Without its guard, a demoted node would copy an unchecked primary.
      return later.kind === 'repoint' && later.node === failed.node && later.whileDown === true;
    case 'preserve':
    case 'repoint':
      return 'node' in later && later.node === failed.node && later.kind !== 'stopUnits';
    default:
      return false;
  }
}

/** The rest of a plan after these actions of it failed. */
export function withoutDependents<Kind extends Action>(
  rest: readonly Kind[],
  failed: readonly Action[],
): Kind[] {
  const dropped = [...failed];
  return rest.filter((action) => {
    const broken = dropped.some((earlier) => restsOn(action, earlier));
    // A skipped action counts as failed too.
    if (broken) dropped.push(action);
    return !broken;
  });
}
