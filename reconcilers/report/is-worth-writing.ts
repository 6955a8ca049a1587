import type { NodeStatus, Status } from '../../crd/status.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { isSame, type Tolerance } from '../facts/is-same.ts';
import type { Wall } from '../facts/time/wall-clock.ts';
import { isSameFinding } from '../findings/reported.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import { Reason } from '../reasons.ts';
import { isObservationDue } from './primary-observation.ts';

/** True if the new status differs enough from the stored one to be written. In steady state nothing is written. */
export function isWorthWriting(before: Status, after: Status, wall: Wall): boolean {
  return (
    !isSame(stableFields(before), stableFields(after)) ||
    !isSame(before.nodes ?? [], after.nodes ?? [], ignoringGauges) ||
    // During a change of primary, changed findings wait for the write at its end, because an extra write
    // would delay it. The two reasons below cannot wait: no later pass could report them.
    ((after.transition === undefined ||
      after.findings?.some(
        ({ reason }) => reason === Reason.DataDiscarded || reason === Reason.ProgramsOverlapped,
      ) === true) &&
      !sameFindings(before, after)) ||
    isObservationDue(before, after, wall)
  );
}

/** These fields change all the time, so a change in them alone causes no write. */
const gauges: readonly (keyof NodeStatus)[] = ['lagBytes', 'lastIoSecondsAgo', 'usedMemoryBytes', 'logFile'];
const ignoringGauges: Tolerance = new Map(gauges.map((name) => [name, 'anything']));

const stableFields = (status: Status): Status => ({
  ...status,
  nodes: undefined,
  primaryLastSeen: undefined,
  lineage: undefined,
  findings: undefined,
  // Ignore faults with an expiry time (`until`): status already shows when they end, so their removal can wait.
  internal: {
    ...status.internal,
    faults: status.internal?.faults?.filter(({ until }) => until === undefined) ?? [],
  },
});

/**
 * Compares the findings, ignoring the removal of one with an expiry time (`until`): that can wait for another write.
 */
function sameFindings({ findings: before = [] }: Status, { findings: after = [] }: Status): boolean {
  const relevantBefore = before.filter(
    (one) => one.until === undefined || after.some((other) => isSameFinding(one, other)),
  );
  return isSame(relevantBefore, after);
}

/**
 * How long (ms) status waits after the primary stops answering. The cause is unclear, and each write costs an fsync.
 */
const downGraceMs = 300;
/** When (ms) to probe again if a status write was postponed. */
export const momentaryProbeMs = 1_000;
/** A standby that is out of sync for less than this (ms) is not reported. Otherwise status would flap. */
const stallGraceMs = 3_000;

/** True if the status write should be postponed, because a node has only just stalled and may recover in a moment. */
export function isMomentary(before: Status, group: GroupFacts, verdict: PrimaryVerdict): boolean {
  const since = group.memory.nodes[verdict.current ?? '']?.redisDownSince;
  const isJustDown =
    verdict.analysis?.verdict === 'wait' && since !== undefined && group.now - since < downGraceMs;
  const mayBeBrief =
    isJustDown || (isOtherwiseSteady(before, group, verdict) && hasStalledStandby(before, group));
  return mayBeBrief && !hasNewFault(before, group);
}

/**
 * True if a replica dropped writes and status lacks that. Once replica and controller restart, nothing else shows it.
 */
const hasNewFault = ({ nodes: recorded }: Status, { nodes }: GroupFacts): boolean =>
  nodes.some(
    ({ name, integrity }) =>
      integrity?.fault !== undefined &&
      integrity.fault !== recorded?.find((node) => node.name === name)?.integrity?.fault,
  );

/**
 * True if the primary works, and neither it nor the spec is changing. Only then may a standby's stall delay a write.
 */
function isOtherwiseSteady(
  before: Status,
  { status, generation }: GroupFacts,
  verdict: PrimaryVerdict,
): boolean {
  if (!verdict.settled || verdict.change !== undefined || before.currentPrimary !== verdict.current)
    return false;
  const isChanging = before.transition !== undefined || status.transition !== undefined;
  return !isChanging && before.observedGeneration === generation;
}

/**
 * Whether a standby that was in sync has just timed out or fallen behind. If its process has exited, that is no stall.
 */
function hasStalledStandby(before: Status, { nodes, now }: GroupFacts): boolean {
  return nodes.some(({ name, memory, redis, replica }) => {
    const { sync, lostSyncAt: lostAt } = memory;
    if (sync?.state === 'inSync' || lostAt === undefined || now - lostAt >= stallGraceMs) return false;
    const wasInSync = before.nodes?.some((node) => node.name === name && node.inSync === true) === true;
    return wasInSync && (redis.state === 'silent' || replica !== undefined);
  });
}
