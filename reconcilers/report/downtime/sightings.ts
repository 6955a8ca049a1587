/** Enters a fault into the sightings: it begins an outage, or takes more things down in the one that is open. */
import type { Interruption, Program, Sightings, Stop } from '../../../crd/status/sightings-status.ts';
import { isInFuture, stamp } from '../../facts/time/wall-clock.ts';
import { withFields } from '../../fields.ts';
import type { Fault, Pass } from './faults.ts';
import { isWatched, latest, resumeTime, secondsBetween, slackMs } from './figures.ts';

/** Leaves out what lies before `time`, since that is accounted for. */
const notBefore = (time: string, { lastWorkingTime = time, firstDownTime }: Stop): Stop => ({
  lastWorkingTime: latest(time, lastWorkingTime),
  firstDownTime: latest(time, firstDownTime),
});

export function newOutage(pass: Pass, fault: Fault): Sightings {
  const { currentPrimary: node, outage: { endTime } = {} } = pass.before;
  const stop =
    endTime === undefined || isInFuture(pass, endTime) ? fault.stop : notBefore(endTime, fault.stop);
  const begun = { cause: fault.cause, detectionTime: stamp(pass.wall, pass.now) };
  const outage = withFault({ ...begun, group: { state: 'Down', stop } }, { ...fault, stop });
  return withFields(outage, { node, isEndHidden: fault.isEndHidden || undefined });
}

/** Takes down what the fault names, and the group with it. A program keeps its first stop. */
export function withFault(sightings: Sightings, { stop, writes, programs: names }: Fault): Sightings {
  const programs = new Map(sightings.programs?.map((one) => [one.name, one]));
  for (const name of names)
    programs.set(name, { name, state: 'Down', stop: programs.get(name)?.stop ?? stop });
  return withFields(sightings, {
    group: { state: 'Down', stop: sightings.group.stop },
    programs: [...programs.values()],
    ...(writes && writesAfter(sightings, writes)),
  });
}

/** Only the latest stop of writes is kept, so that status stays bounded. The lengths of the others are added up. */
function writesAfter({ group, writes, earlierStopSeconds = 0 }: Sightings, stop: Stop): Partial<Sightings> {
  if (writes === undefined) {
    const isEarlier = secondsBetween(stop.firstDownTime, group.stop.firstDownTime) > 0;
    return { writes: { state: 'Down', stop: isEarlier ? group.stop : stop } };
  }
  if (writes.state === 'Down') return {};
  const resumed = resumeTime(writes.resume);
  const next = notBefore(resumed, stop);
  // If the earlier length is only a lower bound, the upper bound of the sum must still cover that stop.
  const { lastWorkingTime } = isWatched(writes) ? next : writes.stop;
  return {
    writes: { state: 'Down', stop: withFields(next, { lastWorkingTime }) },
    earlierStopSeconds: earlierStopSeconds + secondsBetween(writes.stop.firstDownTime, resumed) || undefined,
  };
}

/** Enters a fault that a host reports afterwards. Where the sightings have it already, it can only move their start. */
export function withPastFault(pass: Pass, last: Sightings | undefined, fault: Fault): Sightings {
  const { cause, stop, programs } = fault;
  const covers = (seen: Interruption | Program): boolean =>
    seen.state !== 'Back' || secondsBetween(resumeTime(seen.resume), stop.firstDownTime) === 0;
  const backdated = (seen: Interruption): Interruption => {
    if (secondsBetween(stop.firstDownTime, seen.stop.firstDownTime) * 1000 <= slackMs) return seen;
    const { lastWorkingTime = stop.firstDownTime } = seen.stop;
    const wasSeenBefore = secondsBetween(lastWorkingTime, stop.firstDownTime) > 0;
    return { ...seen, stop: wasSeenBefore ? { ...stop, lastWorkingTime } : stop };
  };
  if (last === undefined || !covers(last.group)) return newOutage(pass, fault);
  const group = backdated(last.group);
  const outage = group === last.group ? last : { ...last, cause, group };
  const { writes, earlierStopSeconds } = outage;
  if (fault.writes && writes !== undefined && covers(writes))
    return earlierStopSeconds === undefined ? { ...outage, writes: backdated(writes) } : outage;
  const isKnown = programs.every((name) => outage.programs?.some((one) => one.name === name && covers(one)));
  return isKnown && !fault.writes ? outage : withFault(outage, fault);
}
