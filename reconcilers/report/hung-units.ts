/**
 * Reports on programs that run but send no heartbeat ("hung"), and records the restarts and switchovers made for them.
 */

import type { HungUnit, Status } from '../../crd/status.ts';
import type { Effect } from '../action.ts';
import { runOn, say } from '../facts/advice.ts';
import { conditionOf } from '../facts/condition-of.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isUnreadable, sourceHash } from '../facts/programs/heartbeat.ts';
import { isHeld } from '../facts/programs/held-units.ts';
import { recoveredMs, unitLog } from '../facts/programs/unit-failures.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { instantOf, pastInstantOf, stamp, stampSecond } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { type Found, isSameFinding } from '../findings/reported.ts';
import { type HungProgram, hungPrograms, startedUpProcess } from '../primary/hung-programs.ts';
import { type Finding, Reason } from '../reasons.ts';
import type { Change } from '../transition/change.ts';

/** Returns the new `status.hungUnits`: the remedies tried for each hung or failed program, counted before they run. */
export function hungUnitsStatus(
  group: GroupFacts,
  primary: NodeFacts | undefined,
  { actions, change }: { readonly actions: readonly Effect[]; readonly change: Change | undefined },
): HungUnit[] {
  const { spec, status, now, wall } = group;
  const hung = primary === undefined ? [] : hungPrograms(group, primary);
  const isMoving = change?.cause === Reason.ProgramHung;
  const lastStep = stamp(wall, now);
  const unitsToStop = actions.flatMap((action) =>
    action.kind === 'beginStop' && action.node === primary?.name ? action.units : [],
  );
  // An entry stays until `hasRecovered`, so that repeated hangs escalate from `restarts` to one switchover (`moved`).
  return spec.units.flatMap(({ name, heartbeat }): HungUnit[] => {
    const program = hung.find((one) => one.name === name);
    const before = status.hungUnits?.find((unit) => unit.name === name);
    const failure = primary?.memory.unitFailures?.[name];
    if (primary !== undefined && failure !== undefined && movesForFailure(group, primary)) {
      const since = stamp(wall, failure.since);
      return [{ restarts: 0, ...before, name, node: primary.name, since, moved: true, lastStep }];
    }
    if (heartbeat === undefined && before?.moved !== true) return [];
    if (program === undefined || primary === undefined)
      return before === undefined || hasRecovered(group, primary, before) ? [] : [before];
    const since = stamp(wall, program.since);
    const entry = { restarts: 0, ...program.record, name, node: primary.name, since };
    if (unitsToStop.includes(name)) return [{ ...entry, restarts: entry.restarts + 1, lastStep }];
    return [isMoving && program.next === 'move' ? { ...entry, moved: true, lastStep } : entry];
  });
}

/**
 * Returns the new `status.heartbeats`: those seen to work with their current source. Only these can trigger a restart.
 */
export function workingHeartbeats(
  group: GroupFacts,
  primary: NodeFacts | undefined,
): NonNullable<Status['heartbeats']> {
  const { spec, status, memory } = group;
  return spec.units.flatMap(({ name, heartbeat }) => {
    if (heartbeat === undefined) return [];
    const source = sourceHash(heartbeat);
    const beatMemory = memory.heartbeats?.[name];
    const isSeen = beatMemory?.source === source && beatMemory.isProven === true;
    const recorded = status.heartbeats?.find((one) => one.name === name && one.source === source);
    if (!isSeen && recorded === undefined) return [];
    const writer = (primary && startedUpProcess(group, primary, name)) ?? recorded?.writer;
    return [{ name, source, ...(writer === undefined ? {} : { writer }) }];
  });
}

/** True if this pass begins a switchover away from the node because a program cannot run there. */
const movesForFailure = ({ status: { transition }, now, wall }: GroupFacts, { name }: NodeFacts): boolean =>
  transition?.cause === Reason.ProgramFailed &&
  transition.from === name &&
  transition.startTime === stamp(wall, now);

/**
 * Whether to forget the remedies: the last is `recoveredMs` old, and a program with a heartbeat has written one since.
 */
function hasRecovered(
  { spec, memory, now, wall }: GroupFacts,
  primary: NodeFacts | undefined,
  record: HungUnit,
): boolean {
  const { name, lastStep, moved } = record;
  if (lastStep === undefined) return true;
  const step = instantOf(wall, lastStep);
  const upSince = primary?.memory.unitRuns?.[name]?.upSince ?? now;
  if (now - step <= recoveredMs || (moved === true && now - upSince <= recoveredMs)) return false;
  const hasHeartbeat = spec.units.some((unit) => unit.name === name && unit.heartbeat !== undefined);
  return !hasHeartbeat || (memory.heartbeats?.[name]?.beatenAt ?? 0) > step;
}

/** Returns the findings of the ProgramsAlive condition. The controller does not act on the uncertain ones. */
export function whyNotAlive(group: GroupFacts, primary: NodeFacts): Found[] {
  const stale = hungPrograms(group, primary);
  const doubts = [
    ...stale.filter(({ next }) => next === 'doubt').map(neverSeenFinding),
    ...unreadableHeartbeats(group),
  ];
  return [
    ...stale.filter(({ next }) => next !== 'doubt').map((hung) => hungFinding(group, primary, hung)),
    ...awaitingHeartbeat(group, primary),
    ...secondCopies(group, primary),
    ...doubts.map((doubt) => ({ ...doubt, isUncertain: true })),
  ];
}

function hungFinding({ whyIdle, wall }: GroupFacts, primary: NodeFacts, hung: HungProgram): Finding {
  const { name, since, record, next } = hung;
  const fact = `${name} runs on ${primary.name}, but has given no sign of life since ${stampSecond(wall, since)}.`;
  const steps: Partial<Record<HungProgram['next'], string>> = {
    restart: 'The controller restarts it.',
    move: 'Restarts did not help, so the primary moves to another node as soon as one is ready.',
    stay: 'Restarts did not help. The primary stays, because nothing shows that another node would do better.',
    wait: `The controller ${(record?.restarts ?? 0) === 0 ? 'restarts it' : 'does more'} if that lasts.`,
    report: `Restarts did not help${record?.moved === true ? ', nor did a switchover' : ''}, so the controller does nothing more.`,
  };
  const why = whyIdle === undefined ? steps[next] : `Nobody restarts it: ${whyIdle}.`;
  return worded({ reason: Reason.ProgramHung, subject: name, fact, why, step: unitLog(primary, name) });
}

/** Reports hung programs that were restarted or moved, until a new heartbeat shows that it helped. */
function awaitingHeartbeat(group: GroupFacts, primary: NodeFacts): Finding[] {
  const { status, memory, wall } = group;
  // A program without the finding had recovered. A new controller has merely not seen its heartbeat yet.
  const wasHung = (subject: string): boolean =>
    status.findings?.some((one) => isSameFinding(one, { reason: Reason.ProgramHung, subject })) === true;
  const restartedUnits = (status.hungUnits ?? []).filter(
    ({ name, lastStep, restarts }) =>
      lastStep !== undefined &&
      restarts > 0 &&
      wasHung(name) &&
      !isHeld(group, name) &&
      (memory.heartbeats?.[name]?.beatenAt ?? 0) < instantOf(wall, lastStep),
  );
  return restartedUnits.map(({ name }) =>
    worded({
      reason: Reason.ProgramHung,
      subject: name,
      fact: `${name} hung and was restarted.`,
      why: 'It has given no sign of life since.',
      step: unitLog(primary, name),
    }),
  );
}

/** Reports heartbeats that come from a node other than the primary: an unmanaged copy of the program runs there. */
function secondCopies(
  { spec, memory, now }: GroupFacts,
  { name: primary, memory: node }: NodeFacts,
): Finding[] {
  return spec.units.flatMap(({ name, heartbeat }) => {
    const { elsewhere } = memory.heartbeats?.[name] ?? {};
    if (heartbeat === undefined || elsewhere === undefined || elsewhere.node === primary) return [];
    const staleMs = heartbeat.staleAfterSeconds * 1000;
    // The last heartbeat from before a change of primary is no second copy.
    const startedAt = node.unitRuns?.[name]?.upSince ?? now;
    if (elsewhere.at < startedAt + staleMs || now - elsewhere.at > 2 * staleMs) return [];
    const isLocal = spec.nodes.some((one) => one.name === elsewhere.node && one.local !== undefined);
    return worded({
      reason: Reason.RunsElsewhere,
      subject: name,
      fact: `A second copy of ${name} runs on ${elsewhere.node}.`,
      why: `Its heartbeat comes from there, though ${primary} is the primary.`,
      step: 'Stop it there.',
      more: isLocal
        ? undefined
        : say`To find it, run on ${elsewhere.node}: ${runOn(elsewhere.node, 'systemctl', 'status', name)}`,
    });
  });
}

const neverSeenFinding = ({ name }: HungProgram): Finding =>
  worded({
    reason: Reason.HeartbeatUnreadable,
    subject: name,
    fact: `The heartbeat of ${name} has never shown a sign of life, so it is not known whether ${name} works.`,
    why: 'Nothing is done because of that.',
    step: 'Check units[].heartbeat, and whether the program writes it.',
  });

function primaryUpSince(group: GroupFacts): number {
  const available = conditionOf(group.status, 'PrimaryAvailable');
  if (available?.reason === Reason.PrimaryDiskFailing) return 0;
  return available?.status === 'True' ? pastInstantOf(group, available.lastTransitionTime) : group.now;
}

function unreadableHeartbeats(group: GroupFacts): Finding[] {
  const { spec, memory } = group;
  return spec.units.flatMap(({ name, heartbeat }) => {
    const beatMemory = memory.heartbeats?.[name];
    if (heartbeat === undefined || beatMemory === undefined || isHeld(group, name)) return [];
    // A key cannot be read while the primary is down, which has its own finding.
    const goodAt = Math.max(beatMemory.goodAt, heartbeat.redis === undefined ? 0 : primaryUpSince(group));
    if (!isUnreadable({ goodAt }, heartbeat, goodAt + observedMs(group, goodAt))) return [];
    const fact = `It is not known whether ${name} works, and nothing is done because of that.`;
    const why = `The reason: ${beatMemory.problem ?? 'its source does not answer.'}`;
    return worded({
      reason: Reason.HeartbeatUnreadable,
      subject: name,
      fact,
      why,
      step: 'Check units[].heartbeat and its source.',
    });
  });
}

/** A crash loop is reported on its own, so exits of one program are recorded at most this often. */
const minExitIntervalMs = 600_000;

/** Returns the new `status.unitExits`: each monitored program's last unplanned exit. A new entry causes a notice. */
export function unitExits(
  { spec, status, now, wall }: GroupFacts,
  primary: NodeFacts | undefined,
): Status['unitExits'] {
  const isExpected = status.transition !== undefined || status.drills?.open !== undefined;
  return spec.units.flatMap(({ name, heartbeat }) => {
    const recorded = status.unitExits?.filter((exit) => exit.name === name) ?? [];
    const result = primary?.memory.unitRuns?.[name]?.exitedWith;
    if (primary === undefined || result === undefined || isExpected) return recorded;
    // systemd's WatchdogSec= (result `watchdog`) may kill a hung program before its heartbeat is stale.
    const isMonitored = heartbeat !== undefined || result === 'watchdog';
    const isRepeat = recorded.some(
      (exit) =>
        now - pastInstantOf({ now, wall }, exit.time) < minExitIntervalMs &&
        (result !== 'watchdog' || exit.result === result),
    );
    if (!isMonitored || isRepeat) return recorded;
    return [
      { name, node: primary.name, time: stamp(wall, now), ...(result === 'success' ? {} : { result }) },
    ];
  });
}
