import { isAddressUnit } from '../../crd/spec/address-spec.ts';
import { recordedPrimary } from '../facts/derive.ts';
import { type GroupFacts, type NodeFacts, othersThan, startedUnits } from '../facts/group-facts.ts';
import { instantOf, stampSecond } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { Reason } from '../reasons.ts';
import { freshWatchdogStops, withWatchdogStops } from '../transition/history.ts';
import { earlierFindings } from './current.ts';
import type { Found } from './reported.ts';

const listedMs = 3_600_000;

/**
 * Reports nodes that recently ran programs at the same time as the primary, as a frozen machine does when it resumes.
 */
export function overlappedPrograms(group: GroupFacts): Found[] {
  const { nodes, status, now, wall } = group;
  const reason = Reason.ProgramsOverlapped;
  const earlier = earlierFindings(group, reason);
  const primary = recordedPrimary(group);
  const primaryUnits = (primary.activeUnits ?? []).filter((unit) => !isAddressUnit(unit));
  const movedAt = status.lastTransition === undefined ? 0 : instantOf(wall, status.lastTransition.startTime);
  const newFindings = othersThan(nodes, primary).flatMap((node): Found[] => {
    const stoppedAt = lateStopAt(group, node);
    const mayHaveRun = stoppedAt === undefined ? startedUnits(node) : primaryUnits;
    const units = primaryUnits.filter((unit) => mayHaveRun.includes(unit));
    // Skip a node that was reported (at `until - listedMs`) since the primary last moved. 1 s covers the rounding.
    const isListed = earlier.some(
      ({ subject, until = '' }) =>
        subject === node.name && instantOf(wall, until) - listedMs + 1_000 > movedAt,
    );
    if (units.length === 0 || isListed) return [];
    const fact = `${units.join(', ')} may have run on both ${node.name} and ${primary.name} at about ${stampSecond(wall, stoppedAt ?? now)}.`;
    const why = 'That happens when a frozen machine resumes, or after a start by hand.';
    const step = 'Check the logs on both nodes for work that was done twice.';
    return [
      worded({
        reason,
        severity: 'warning',
        subject: node.name,
        until: stampSecond(wall, now + listedMs),
        fact,
        why,
        step,
      }),
    ];
  });
  return [...newFindings, ...earlier];
}

/** When (ms) an old primary's watchdog stopped its programs. Undefined unless that was after they started elsewhere. */
function lateStopAt(group: GroupFacts, { name }: NodeFacts): number | undefined {
  const { status, wall } = group;
  const unitsStartTime = status.history?.find(({ from }) => from === name)?.outage?.unitsStartTime;
  const stop = freshWatchdogStops(status, withWatchdogStops(group)).find(({ to }) => to === name);
  if (unitsStartTime === undefined || stop === undefined) return undefined;
  const at = instantOf(wall, stop.startTime);
  return at > instantOf(wall, unitsStartTime) ? at : undefined;
}
