/**
 * Remembers the faults for which the primary has left a node, until something shows them fixed. A standby
 * runs no programs and gets no writes from clients, so a probe alone would call it healthy.
 */
import type { LeftFault } from '../../crd/status/internal-status.ts';
import type { Status } from '../../crd/status.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { withInternal } from '../facts/internal.ts';
import { unitsOn } from '../facts/observation.ts';
import { failedChecks } from '../facts/programs/failed-checks.ts';
import { missingUnit } from '../facts/programs/missing-unit.ts';
import { clockErrorMs } from '../facts/programs/rehearsal.ts';
import { programsOf } from '../facts/programs/rolling-out.ts';
import { failingPrograms } from '../facts/programs/unit-failures.ts';
import { recoveryMs } from '../facts/programs/unit-run.ts';
import { instantOf, pastInstantOf, stamp } from '../facts/time/wall-clock.ts';
import { Reason } from '../reasons.ts';
import { isPlanned } from '../transition/change.ts';
import { switchoverCause } from '../transition/switchover-causes.ts';
import { isNearMaxMemory } from './blocked-writes.ts';
import { hungPrograms, startedUpProcess } from './hung-programs.ts';

/** A program's fault that nothing can show on a standby may have passed, so it is forgotten after a day. */
const unseenFaultMs = 86_400_000;

/** Updates `status.internal.leftFaults`. */
export function withLeftFaults(group: GroupFacts): Status {
  const fresh = [...faultsOfOldPrimary(group), ...faultsOfFailedTrial(group)];
  const earlier = (group.status.internal?.leftFaults ?? []).filter(
    (old) => !fresh.some(({ node, unit }) => node === old.node && unit === old.unit),
  );
  if (earlier.length + fresh.length === 0) return group.status;
  const leftFaults = [...earlier, ...fresh].flatMap((fault) => {
    const node = group.nodes.find(({ name }) => name === fault.node);
    if (node === undefined || wasTriedSince(group, node, fault)) return [];
    if (fault.unit === undefined) return mayStillRefuseWrites(group, node) ? fault : [];
    if (isShownByProbe(group, node, fault, fault.unit)) return { ...fault, isShown: true };
    return isProgramFixed(group, node, fault, fault.unit) ? [] : fault;
  });
  return withInternal(group.status, { leftFaults });
}

/** The faults of the primary, in the pass that begins a switchover away from it. */
function faultsOfOldPrimary(group: GroupFacts): LeftFault[] {
  const { status, now, wall } = group;
  const [open, time] = [status.transition, stamp(wall, now)];
  if (open?.from === undefined || open.startTime !== time || !isPlanned(open)) return [];
  const from = nodeOf(group, open.from);
  const block = from.memory.writeBlock?.cause;
  // Programs fail on any node whose Redis refuses their writes.
  if (block === 'disk' || block === 'memory') return [{ node: from.name, time }];
  const hung = hungPrograms(group, from).filter(({ next }) => ['move', 'stay', 'report'].includes(next));
  const units = new Set([...failingPrograms(from, now), ...hung].map(({ name }) => name));
  return [...units].map((unit) => ({ node: from.name, unit, time }));
}

/** The programs that crashed on a new primary, in the pass that decides to revert its switchover. */
function faultsOfFailedTrial(group: GroupFacts): LeftFault[] {
  const { spec, status, now, wall } = group;
  const attempt = status.failedAttempt;
  if (attempt?.reason !== Reason.UnitsNotRunning || attempt.time !== stamp(wall, now)) return [];
  // One exit by a signal, or for an unknown cause, says nothing about the node.
  if (attempt.count === 1 && (attempt.unitResult ?? 'signal') === 'signal') return [];
  const { unitRuns } = nodeOf(group, attempt.to).memory;
  return programsOf(spec)
    .filter(({ name }) => unitRuns?.[name]?.failedAt !== undefined)
    .map(({ name }) => ({ node: attempt.to, unit: name, time: attempt.time }));
}

/** True if an operator has since moved the primary to the node, and the program has not failed again. */
function wasTriedSince({ status, wall }: GroupFacts, { memory }: NodeFacts, fault: LeftFault): boolean {
  const last = status.lastTransition;
  if (last?.to !== fault.node || switchoverCause(last.cause).origin !== 'operator') return false;
  // A trial excuses a program that was failing on the other node too, so its end proves nothing.
  const { failedAt = 0 } = memory.unitRuns?.[fault.unit ?? ''] ?? {};
  return instantOf(wall, last.startTime) > Math.max(instantOf(wall, fault.time), failedAt);
}

/** A save that succeeds is no proof: it may fit into a disk that the next writes fill again. */
export const mayLackDisk = ({ host }: NodeFacts): boolean =>
  host.state === 'answers' ? host.isDiskNearlyFull === true : host.state !== 'none';

export const lacksMemory = ({ nodes }: GroupFacts, node: NodeFacts): boolean =>
  node.data !== undefined &&
  isNearMaxMemory(node.data) &&
  othersThan(nodes, node).some(({ data }) => data && !isNearMaxMemory(data));

const mayStillRefuseWrites = (group: GroupFacts, node: NodeFacts): boolean =>
  node.data === undefined || node.data.diskFailing || mayLackDisk(node) || lacksMemory(group, node);

/** True if the program is missing there, fails its check or does not load. Each has a finding of its own. */
function isShownByProbe(group: GroupFacts, node: NodeFacts, fault: LeftFault, unit: string): boolean {
  const { check = '', standby } = group.spec.units.find(({ name }) => name === unit) ?? {};
  if (missingUnit([unit], node) !== undefined || failedChecks(group, node).includes(check)) return true;
  const { gate, state } = unitsOn(node.host).find(({ name }) => name === unit) ?? {};
  const hasLoaded = state === 'running' && gate === 'waiting';
  if (node.name === group.status.currentPrimary || standby !== 'Warm' || hasLoaded) return false;
  // Only a start behind the gate shows that it fails while it loads, and not at its work.
  const { warmUps, unitRuns } = node.memory;
  const { seen, failedAt = 0 } = unitRuns?.[unit] ?? {};
  const isWarmedUp = warmUps !== undefined && warmUps.at > instantOf(group.wall, fault.time);
  return fault.isShown === true || (isWarmedUp && (seen === 'down' || failedAt > warmUps.at));
}

function isProgramFixed(group: GroupFacts, node: NodeFacts, fault: LeftFault, unit: string): boolean {
  const { spec, status, now } = group;
  const program = spec.units.find(({ name }) => name === unit);
  if (program === undefined) return true;
  // What has shown the fault shows it no longer.
  if (fault.isShown === true) return node.host.state === 'answers' && !node.isDrained;
  const leftAt = pastInstantOf(group, fault.time);
  if (now - leftAt > unseenFaultMs) return true;
  const check = node.memory.rehearsal?.checks[program.check ?? ''];
  if (check?.state === 'passed' && (check.endedAt ?? 0) > leftAt + clockErrorMs) return true;
  // A warm program at its gate has not tried its work yet, so only a run on the primary counts.
  const run = node.name === status.currentPrimary ? node.memory.unitRuns?.[unit] : undefined;
  if (run === undefined || run.isGated === true || run.crashes > 0 || run.upSince <= leftAt) return false;
  const hasBeaten = program.heartbeat === undefined || startedUpProcess(group, node, unit) !== undefined;
  return hasBeaten && now - run.upSince > recoveryMs;
}
