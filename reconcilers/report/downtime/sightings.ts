/**
 * Records when writes, and the whole group, were last seen working and first seen working again. No outage can have
 * lasted longer, whatever the controller has missed in between.
 */
import type { Outage, Sightings } from '../../../crd/status/outage-status.ts';
import { nodeOf } from '../../facts/derive.ts';
import { type HeartbeatMemory, lastBeatAt } from '../../facts/programs/heartbeat.ts';
import { wantedPrograms } from '../../facts/programs/held-units.ts';
import { instantOf, stamp } from '../../facts/time/wall-clock.ts';
import { withFields } from '../../fields.ts';
import { Reason } from '../../reasons.ts';
import { type Fault, hasHeartbeat, type Pass, slackMs } from './faults.ts';

/** Adds to a new outage what was last seen working before its fault. */
export function withLastWorking(pass: Pass, outage: Outage, fault: Fault): Outage {
  const heartbeats = wantedPrograms(pass)
    .filter(({ name }) => hasHeartbeat(pass, name))
    .flatMap(({ name }) => pass.memory.heartbeats?.[name] ?? []);
  const beats = heartbeats.map((known) => lastBeatAt(known, undefined));
  const probedAt = lastGoodProbeAt(pass, fault);
  // A probe does not show a hang.
  const witnesses = fault.cause === Reason.ProgramHung ? beats : [probedAt, ...beats];
  const since = (times: readonly (number | undefined)[]): Sightings | undefined =>
    times.every((at) => at !== undefined)
      ? { lastWorkingTime: stamp(pass.wall, Math.min(fault.since, ...times)) }
      : undefined;
  return withFields(outage, {
    writesSeen: since([probedAt]),
    groupSeen: fault.isEndHidden ? undefined : since(witnesses),
    atLeast: outage.atLeast || heartbeats.some((known) => wasSilentBefore(known, fault)) || undefined,
  });
}

/** When (ms) the primary's Redis and its host were last probed without the fault. undefined: no probe is known to be. */
function lastGoodProbeAt(pass: Pass, { since, atLeast }: Fault): number | undefined {
  const { before, previous, wall } = pass;
  const { name, host } = nodeOf(pass, before.currentPrimary ?? '');
  const { redisHeardAt, hostHeardAt = host.state === 'none' ? redisHeardAt : undefined } =
    previous.nodes[name] ?? {};
  const storedAt = before.primaryLastSeen && instantOf(wall, before.primaryLastSeen.time);
  const at = redisHeardAt === undefined ? storedAt : hostHeardAt && Math.min(redisHeardAt, hostHeardAt);
  // A fault that probes needed time to recognize may be older than all of them.
  return at !== undefined && atLeast && at > since ? undefined : at;
}

/** True if a program had missed its usual heartbeats before the fault, as when it hangs and is then killed. */
const wasSilentBefore = ({ goodAt, movedAt, paceMs = 0 }: HeartbeatMemory, { since }: Fault): boolean =>
  paceMs > 0 && Math.min(goodAt, since) - movedAt > paceMs + slackMs;

/** Dates what this probe is the first to see working again, and withdraws that from what has stopped once more. */
export function withWorkingAgain({ verdict, now, wall }: Pass, outage: Outage): Outage {
  const updated = (seen: Sightings | undefined, backTime: string | undefined): Sightings | undefined => {
    if (seen === undefined) return undefined;
    const { lastWorkingTime, workingAgainTime } = seen;
    if (backTime === undefined) return { lastWorkingTime };
    if (workingAgainTime && instantOf(wall, workingAgainTime) >= instantOf(wall, backTime)) return seen;
    return verdict.settled ? { lastWorkingTime, workingAgainTime: stamp(wall, now) } : { lastWorkingTime };
  };
  return withFields(outage, {
    writesSeen: updated(outage.writesSeen, outage.writesResumeTime),
    groupSeen: updated(outage.groupSeen, outage.endTime),
  });
}

/** Keeps the history short: only what stopped, and was not watched throughout, needs an upper bound. */
export const withNeededSightings = (outage: Outage): Outage =>
  withFields(outage, {
    writesSeen: outage.atLeast && outage.writesStopTime !== undefined ? outage.writesSeen : undefined,
    groupSeen: outage.atLeast ? outage.groupSeen : undefined,
  });
