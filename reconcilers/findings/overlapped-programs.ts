import { isAddressUnit } from '../../crd/spec/address-spec.ts';
import { recordedPrimary } from '../facts/derive.ts';
import { type GroupFacts, type NodeFacts, othersThan, startedUnits } from '../facts/group-facts.ts';
import { instantOf, stampSecond } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { Reason } from '../reasons.ts';
import { freshWatchdogStops, withWatchdogStops } from '../transition/history.ts';
import { earlierFindings } from './current.ts';
import type { Found } from './reported.ts';

/** How long (ms) the finding stays in status. It reports a past event, so nothing else clears it. */
const retentionMs = 3_600_000;
/** A finding's `until` is rounded to whole seconds. */
const roundingMs = 1_000;

/**
 * Warns of programs that may have run on the primary and on another node at once, as when a frozen machine
 * resumes. Each node is reported once per change of primary.
 */
export function overlappedPrograms(group: GroupFacts): Found[] {
  const earlier = earlierFindings(group, Reason.ProgramsOverlapped);
  const primary = recordedPrimary(group);
  const added = othersThan(group.nodes, primary).flatMap((node) => {
    const overlap = overlapOf(group, node, primary);
    if (overlap === undefined || isReportedSinceTransition(group, node, earlier)) return [];
    return [overlapFinding(group, overlap)];
  });
  return [...added, ...earlier];
}

interface Overlap {
  readonly node: string;
  readonly primary: string;
  readonly units: readonly string[];
  /** About when (ms) both nodes ran them. */
  readonly at: number;
  /** None of them was seen to run on `node`, whose host only cannot confirm that they have ended. */
  readonly isDoubt: boolean;
}

/** Returns the primary's programs that also run on `node`, or all of them if its watchdog stopped them too late. */
function overlapOf(group: GroupFacts, node: NodeFacts, primary: NodeFacts): Overlap | undefined {
  const onPrimary = (primary.activeUnits ?? []).filter((unit) => !isAddressUnit(unit));
  const stoppedAt = lateWatchdogStopAt(group, node);
  const onNode = stoppedAt === undefined ? startedUnits(node) : onPrimary;
  const units = onPrimary.filter((unit) => onNode.includes(unit));
  if (units.length === 0) return undefined;
  const isDoubt = stoppedAt === undefined && units.every((unit) => node.stopsInDoubt.includes(unit));
  return { node: node.name, primary: primary.name, units, at: stoppedAt ?? group.now, isDoubt };
}

/** When (ms) an old primary's watchdog stopped its programs. Undefined unless that was after they started elsewhere. */
function lateWatchdogStopAt(group: GroupFacts, { name }: NodeFacts): number | undefined {
  const { status, wall } = group;
  const unitsStartTime = status.history?.find(({ from }) => from === name)?.outage?.unitsStartTime;
  const stop = freshWatchdogStops(status, withWatchdogStops(group)).find(({ to }) => to === name);
  if (unitsStartTime === undefined || stop === undefined) return undefined;
  const stoppedAt = instantOf(wall, stop.startTime);
  return stoppedAt > instantOf(wall, unitsStartTime) ? stoppedAt : undefined;
}

function isReportedSinceTransition(
  { status, wall }: GroupFacts,
  node: NodeFacts,
  findings: readonly Found[],
): boolean {
  const { lastTransition } = status;
  const transitionAt = lastTransition === undefined ? 0 : instantOf(wall, lastTransition.startTime);
  // A finding records only when it expires.
  const reportedAt = ({ until = '' }: Found): number => instantOf(wall, until) - retentionMs;
  return findings.some((one) => one.subject === node.name && reportedAt(one) + roundingMs > transitionAt);
}

function overlapFinding({ now, wall }: GroupFacts, { node, primary, units, at, isDoubt }: Overlap): Found {
  return worded({
    reason: Reason.ProgramsOverlapped,
    severity: 'warning',
    subject: node,
    until: stampSecond(wall, now + retentionMs),
    fact: `${units.join(', ')} may have run on both ${node} and ${primary} at about ${stampSecond(wall, at)}.`,
    why: isDoubt
      ? `No such unit runs on ${node}, but that host cannot confirm that the program's container has ended.`
      : 'Possible causes: a frozen machine resumed, a start by hand, a container that its engine started by a restart policy, or a warm program that ignores its gate.',
    step: 'Check the logs of all programs on both nodes for work that was done twice.',
  });
}
