import type { Outage } from '../../../crd/status/outage-status.ts';
import type { NodeFacts } from '../../facts/group-facts.ts';
import { unitsOn } from '../../facts/observation.ts';
import { isUnreadable, lastBeatAt } from '../../facts/programs/heartbeat.ts';
import { wantedPrograms } from '../../facts/programs/held-units.ts';
import { recoveryMs } from '../../facts/programs/unit-run.ts';
import { instantOf, stamp } from '../../facts/time/wall-clock.ts';
import { withFields } from '../../fields.ts';
import { Reason } from '../../reasons.ts';
import { hasHeartbeat, isHostBack, type Pass, slackMs } from './faults.ts';

/**
 * Ends an outage once writes and programs are back. It stays open until each affected program with a usable heartbeat
 * has written a new one. `endTime` is the latest of the resumption of writes, the program starts and those heartbeats.
 */
export function withRecovery(pass: Pass, primary: NodeFacts, outage: Outage): Outage {
  const { unitRuns, run } = primary.memory;
  const { memory, reports, now, wall } = pass;
  const outageBeganAt = instantOf(wall, outage.startTime);
  const resumedAt = instantOf(wall, outage.writesResumeTime ?? outage.startTime);
  // A new controller's `upSince` is just its own first probe, so a start time recorded in status is an upper limit.
  const latestStart = instantOf(wall, outage.unitsStartTime ?? stamp(wall, now));
  const isStartUnseen = (unit: string): boolean =>
    outage.unitsStartTime === undefined &&
    unitRuns?.[unit]?.upSince === now &&
    isHostBack(pass, primary.name);
  // When (ms) the program began to work. For a warm program that is when its gate opened, not when its unit started.
  const startOf = (unit: string): number => {
    const age = unitsOn(primary.host).find(({ name }) => name === unit)?.startedSeconds;
    if (isStartUnseen(unit)) return age === undefined ? resumedAt : now - age * 1000;
    // Until a slow start returns, `upSince` is the last probe that found the program down. Its age corrects that.
    const previousRun = pass.previous.nodes[primary.name]?.unitRuns?.[unit];
    if (previousRun?.isGated) return now;
    const upSince = Math.min(unitRuns?.[unit]?.upSince ?? 0, latestStart);
    return previousRun?.seen === 'down' && previousRun.restingSince === undefined
      ? Math.max(upSince, now - (age ?? 0) * 1000)
      : upSince;
  };
  const programs = wantedPrograms(pass);
  const restarted = programs.filter(({ name }) => startOf(name) >= outageBeganAt);
  const affectsAll = outage.writesStopTime !== undefined || outage.cause === Reason.ProgramHung;
  // One entry per heartbeat to wait for: its time (ms), or NaN if it has not come yet. `[]` means not to wait for it.
  const beats = (affectsAll ? programs : restarted).flatMap(({ name, heartbeat }) => {
    const beatMemory = memory.heartbeats?.[name];
    // Do not wait for a heartbeat that has never worked, or was unreadable before the outage: it may never come.
    if (heartbeat === undefined || !hasHeartbeat(pass, name)) return [];
    if (beatMemory !== undefined && isUnreadable(beatMemory, heartbeat, outageBeganAt)) return [];
    // A heartbeat source may have failed together with the writes, so count its timeout from when they resumed.
    const goodAt = Math.max(beatMemory?.goodAt ?? now, resumedAt);
    if (isUnreadable({ goodAt }, heartbeat, now)) return [];
    const view = reports.heartbeats?.find(({ unit }) => unit === name);
    // A Redis key without a timestamp reads as age 0. The old process may have left it, so it confirms no new start.
    const mayBeOldKey = heartbeat.redis !== undefined && view !== undefined && view.beatAt === view.readAt;
    if (mayBeOldKey && outage.unitsStartTime === undefined && startOf(name) >= outageBeganAt) return [];
    const beat = beatMemory === undefined ? undefined : lastBeatAt(beatMemory, view);
    return beat !== undefined && beat > Math.max(resumedAt, startOf(name)) ? beat : Number.NaN;
  });
  const starts = restarted.map(({ name }) => startOf(name));
  if (outage.unitsStartTime !== undefined) starts.push(latestStart);
  const recordedUnits = pass.before.nodes?.find(({ name }) => name === primary.name)?.units ?? [];
  // With no heartbeat to go by, a unit that status last showed as `starting` counts as started only at this probe.
  const wasStarting = restarted.some(({ name }) =>
    recordedUnits.some((one) => one.name === name && one.state === 'starting'),
  );
  // A program that an operator has just stopped on purpose (`hold`) is no longer a fault, but it was down until now.
  const isJustHeld = pass.held.length > (pass.before.heldUnits?.length ?? 0);
  if (wasStarting && beats.length === 0 && !isHostBack(pass, primary.name)) starts.push(now);
  // If the group was back before this controller first saw Redis, the first heartbeats it reads do not date the end.
  const observedFrom = run?.since ?? 0;
  const isBeatUnseen =
    Math.max(resumedAt, ...starts) < observedFrom - slackMs &&
    beats.length > 0 &&
    beats.every((beat) => beat < observedFrom + slackMs);
  const seenBeats = isBeatUnseen ? [] : beats;
  const withStartTime = withFields(outage, {
    unitsStartTime: starts.length === 0 ? undefined : stamp(wall, Math.max(...starts)),
    atLeast: isBeatUnseen || programs.some(({ name }) => isStartUnseen(name)) || outage.atLeast,
  });
  if (beats.some(Number.isNaN)) return withStartTime;
  const end = isJustHeld ? now : Math.max(resumedAt, ...starts, ...seenBeats);
  // `relapsed` means that a program exited again soon after its start. A heartbeat or `recoveryMs` of uptime clears it.
  const { relapsed: _relapsed, ...withoutRelapse } = withStartTime;
  return {
    ...(beats.length > 0 || now - end >= recoveryMs ? withoutRelapse : withStartTime),
    ...(seenBeats.length === 0 ? {} : { heartbeatTime: stamp(wall, Math.max(...beats)) }),
    endTime: stamp(wall, end),
  };
}
