/**
 * Follows an outage, which lasts from the first stop of writes or programs until all work again, across any number of
 * changes and controllers. Each pass enters what it sees into the sightings, and derives `status.outage` from them.
 */
import { mapStrings } from '../../../crd/mask.ts';
import type { Program, Resume, Sightings } from '../../../crd/status/sightings-status.ts';
import type { Status } from '../../../crd/status.ts';
import { hasTooFewReplicas } from '../../facts/closed-to-writes.ts';
import { isTrue } from '../../facts/condition-of.ts';
import { nodeOf } from '../../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { withInternal } from '../../facts/internal.ts';
import type { Memory } from '../../facts/memory.ts';
import { recoveryMs } from '../../facts/programs/unit-run.ts';
import { diskTrialMs } from '../../facts/replication/could-reconnect.ts';
import { instantOf, restamp, stamp } from '../../facts/time/wall-clock.ts';
import { hasWatchdog } from '../../fencing/lease.ts';
import { withFields } from '../../fields.ts';
import { branchedOff } from '../../primary/stale-primary.ts';
import { Reason } from '../../reasons.ts';
import { type Fault, isHostBack, type Pass, programFaults, programNames, writeFault } from './faults.ts';
import { lacksWrites, outageOf, secondsBetween, slackMs } from './figures.ts';
import { type Recovery, withProgramsBack, writesResume } from './recovery.ts';
import { newOutage, withFault, withPastFault } from './sightings.ts';
import { primaryRun, type UnseenStop, unseenStop, watchdogStop } from './unseen-stops.ts';

/** Returns status with the outage, and memory with the last probe that found writes down. */
export function withOutage(pass: Pass): Pick<GroupFacts, 'status' | 'memory'> {
  const { before, wall } = pass;
  const recorded = nodeOf(pass, pass.status.currentPrimary ?? '');
  const primary = nodeOf(pass, pass.verdict.current ?? '');
  // All times of an outage are written by the present clock, so that a step of it does not distort the durations.
  const stored = mapStrings(before.internal?.sightings, (text) => restamp(wall, text));
  const unseen = unseenStop(pass, recorded);
  const known = withHostReport(pass, recorded, stored, unseen);
  const fault = hasManualPrimary(pass)
    ? undefined
    : writeFault(pass, primary, known?.writes?.state === 'Down');
  const memory = withWritesDown(pass, fault === undefined ? unseen?.until : pass.begunAt);
  const seen =
    before.currentPrimary === undefined ? undefined : withProbe({ ...pass, memory }, primary, known, fault);
  const isPast = seen === stored && before.outage?.endTime !== undefined;
  const sightings = isPast ? before.internal?.sightings : seen;
  const outage = isPast ? before.outage : seen && outageOf(seen);
  const status = withInternal(withFields(pass.status, { outage }), {
    sightings,
    primaryRun: primaryRun(pass, recorded),
  });
  return { status: withOutageInHistory(pass, status), memory };
}

/** Remembers when (ms) writes were last found down. That is uncertain once a successor may have been promoted unseen. */
function withWritesDown({ memory, before }: Pass, at: number | undefined): Memory {
  const mayBeReplaced = before.transition !== undefined && !memory.progress?.isUnpromoted;
  return at === undefined || mayBeReplaced
    ? memory
    : { ...memory, writesDownAt: Math.max(at, memory.writesDownAt ?? 0) };
}

/** Enters what the primary's node reports about a time that no probe covered. */
function withHostReport(
  pass: Pass,
  node: NodeFacts,
  stored: Sightings | undefined,
  unseen: UnseenStop | undefined,
): Sightings | undefined {
  const last = wasOnlyCutOff(pass, node) ? undefined : stored;
  const beganAt = last === undefined ? 0 : instantOf(pass.wall, last.group.stop.firstDownTime);
  const stopped = watchdogStop(pass, node);
  // If the watchdog stopped the programs on a new primary, they ran there, so the outage of their move had ended.
  const isOver =
    stopped && last?.node !== node.name && beganAt <= instantOf(pass.wall, stopped.stop.firstDownTime);
  const known = stopped ? withPastFault(pass, isOver ? undefined : last, stopped) : last;
  const isOldRefusal = unseen?.cause === Reason.PrimaryRefusesWrites && unseen.until < beganAt - slackMs;
  return unseen === undefined || isOldRefusal ? known : withPastFault(pass, known, unseen);
}

/**
 * True if an unreachable primary is back under the same replication ID, so that it may have served its
 * clients all along. If writes or programs did stop, its host reports that.
 */
const wasOnlyCutOff = ({ before, verdict }: Pass, { primary }: NodeFacts): boolean =>
  before.outage?.cause === Reason.PrimaryUnreachable &&
  lacksWrites(before.outage) &&
  verdict.settled &&
  primary?.replicationId === before.primaryReplicationId &&
  !isTrue(before, 'PrimaryAvailable');

/** Enters what this probe shows. `fault` is that of writes. */
function withProbe(
  pass: Pass,
  primary: NodeFacts,
  known: Sightings | undefined,
  fault: Fault | undefined,
): Sightings | undefined {
  const isSettled = pass.verdict.settled && primary.primary !== undefined;
  if (known === undefined || known.group.state === 'Back') {
    const [first] = fault ? [fault] : isSettled ? programFaults(pass, primary, false) : [];
    return first === undefined ? known : newOrRelapsed(pass, primary, known, first);
  }
  if (fault !== undefined) return withFault(known, fault);
  const sightings = withWrites({ ...pass, primary, sightings: known }, isSettled);
  return isSettled ? withPrograms({ ...pass, primary, sightings }) : sightings;
}

/** Ends a stop of writes once a primary accepts them, or may do so. */
function withWrites(recovery: Recovery, isSettled: boolean): Sightings {
  const { sightings, verdict } = recovery;
  if (sightings.writes?.state !== 'Down') return sightings;
  const { stop } = sightings.writes;
  const back = (resume: Resume): Sightings => ({ ...sightings, writes: { state: 'Back', stop, resume } });
  const resume = writesResume(recovery, stop);
  if (isSettled || hasManualPrimary(recovery)) return back(resume);
  // A replica hears the primary, but no probe shows whether it accepts writes.
  const isHeard = verdict.analysis?.reason === Reason.PrimaryIsolatedFromController;
  return isHeard ? back({ lastDownTime: resume.lastDownTime }) : sightings;
}

function withPrograms(recovery: Recovery): Sightings {
  const { primary, now } = recovery;
  // If the primary's disk has only just failed, it is too early to tell whether Redis refuses writes for that.
  if (now - (primary.memory.diskFailingSince ?? Number.NEGATIVE_INFINITY) < diskTrialMs)
    return recovery.sightings;
  const faults = programFaults(recovery, primary, true);
  const sightings = faults.reduce(withFault, recovery.sightings);
  const faulty = faults.flatMap(({ programs }) => programs);
  return areUnitsKnown(recovery) ? withProgramsBack({ ...recovery, sightings }, faulty) : sightings;
}

/** Without the host, programs count as running only if they last were, and no reboot or watchdog can have stopped them. */
function areUnitsKnown({ primary, ...pass }: Recovery): boolean {
  const runs = programNames(pass).map((name) => primary.memory.unitRuns?.[name]);
  if (primary.host.state === 'answers' || runs.length === 0) return true;
  const isSameRedis = pass.before.internal?.primaryRun?.runId === primary.data?.runId;
  return isSameRedis && !hasWatchdog(primary) && runs.every((run) => run?.seen === 'running' && !run.isGated);
}

/** Whether a standby was promoted by hand and accepts writes, while the recorded primary is down. */
const hasManualPrimary = ({ nodes, before, verdict }: Pass): boolean =>
  !verdict.settled &&
  verdict.analysis !== undefined &&
  nodes.some(
    ({ name, primary }) =>
      name !== before.currentPrimary &&
      primary !== undefined &&
      !hasTooFewReplicas(primary) &&
      branchedOff(before, primary, verdict.current ?? ''),
  );

/**
 * Begins an outage, or reopens the last one as `relapsed` if the programs never really recovered: no heartbeat
 * confirmed their start, and they failed during a change of primary or within `recoveryMs` of that start.
 */
function newOrRelapsed(pass: Pass, primary: NodeFacts, last: Sightings | undefined, fault: Fault): Sightings {
  const { before, status } = pass;
  // A rollback ends an outage. What began it is the failure that the rollback answers.
  const isRollback = fault.cause === Reason.PutBack;
  const cause = (isRollback ? status.failedAttempt?.reason : undefined) ?? fault.cause;
  // After a promotion by hand, the programs have not exited: they have yet to move.
  const hasExited = fault.cause === Reason.UnitsNotRunning && before.currentPrimary === primary.name;
  const hasFailed = isRollback || (hasExited && !primary.isLeaving && !isHostBack(pass, primary.name));
  const wasUnproven = (one: Program): boolean =>
    one.state === 'Back' &&
    one.isRestarted === true &&
    !one.isConfirmed &&
    (before.transition !== undefined ||
      secondsBetween(one.start.lastDownTime, fault.stop.firstDownTime) * 1000 < recoveryMs);
  return hasFailed && last?.programs?.some((one) => fault.programs.includes(one.name) && wasUnproven(one))
    ? { ...withFault(last, fault), relapsed: true }
    : newOutage(pass, { ...fault, cause });
}

/** Copies the outage to the change of primary that was made during it. */
function withOutageInHistory({ now, wall }: Pass, status: Status): Status {
  const { outage, lastTransition: last, history = [] } = status;
  if (outage === undefined || last === undefined) return status;
  const { startTime, endTime = stamp(wall, now), writesStopTime = startTime } = outage;
  const isInOrder = (one: string, other: string): boolean => instantOf(wall, one) <= instantOf(wall, other);
  if (!isInOrder(startTime, last.startTime) || !isInOrder(last.startTime, endTime)) return status;
  // A write stop after that change may belong to a next one, so copy it only once no outage or change is open.
  if (!isInOrder(writesStopTime, last.completionTime) && (outage.endTime === undefined || status.transition))
    return status;
  const record = { ...last, outage };
  return { ...status, lastTransition: record, history: [record, ...history.slice(1)] };
}
