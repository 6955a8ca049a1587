import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import type { RepairKind, RepairRecord } from '../../crd/spec/repair-spec.ts';
import type { Status } from '../../crd/status.ts';
import { backoffEnd } from '../backoff.ts';
import type { GroupFacts } from './group-facts.ts';
import { instantOf, pastInstantOf, stamp } from './time/wall-clock.ts';

/**
 * An automatic fix that does not move the primary, such as restarting a crashed Redis. `status.repairs`
 * counts attempts.
 */
export interface Repair {
  readonly kind: RepairKind;
  readonly node: string;
  /** The unit, if it concerns one. */
  readonly name?: string;
}

/** A repair has lasted when it is not needed again for this long (ms). Until then, its attempts are one episode. */
export const episodeMs = 600_000;

type Known = Pick<GroupFacts, 'status' | 'now' | 'wall'>;
type RepairKey = Pick<RepairRecord, 'kind' | 'node' | 'name'>;

const isSameRepair = (one: RepairKey, other: RepairKey): boolean =>
  one.kind === other.kind && one.node === other.node && one.name === other.name;

export const isRepairOn = ({ repair }: Pick<FailoverGroupSpec, 'repair'>, kind: RepairKind): boolean =>
  repair?.[kind] !== false;

/**
 * The repairs within `episodeMs`. A record from the future counts as old, so that a clock set back delays no repair.
 */
const recentRecords = (known: Known): RepairRecord[] =>
  (known.status.repairs ?? []).filter(({ time }) => known.now - pastInstantOf(known, time) < episodeMs);

export const recentRepair = (known: Known, repair: Repair): RepairRecord | undefined =>
  recentRecords(known).find((one) => isSameRepair(one, repair));

/**
 * Counts this episode's attempts, which have failed if the repair is needed again. A later promotion resets the count.
 */
export function failedRepairs(known: Known, repair: Repair): number {
  const last = recentRepair(known, repair);
  if (last === undefined) return 0;
  const wasPromoted = known.status.history?.some(
    ({ to, startTime }) =>
      to === repair.node && pastInstantOf(known, startTime) > instantOf(known.wall, last.time),
  );
  return wasPromoted === true ? 0 : last.attempts;
}

/**
 * True if `spec.repair` allows this repair, and the backoff after the last attempt is over. Repairs wait
 * during a change of primary, which their status write would delay. Only `pausedWrites` does not wait,
 * because clients are blocked meanwhile. `lastHealthyAt`: when (ms) the previous repair was last seen to be
 * effective. The backoff begins then.
 */
export function mayRepair(
  group: Known & Pick<GroupFacts, 'spec' | 'wall'>,
  repair: Repair,
  lastHealthyAt = 0,
): boolean {
  if (group.status.transition !== undefined && repair.kind !== 'pausedWrites') return false;
  if (!isRepairOn(group.spec, repair.kind)) return false;
  const [last, count] = [recentRepair(group, repair), failedRepairs(group, repair)];
  if (last === undefined || count === 0) return true;
  return group.now >= backoffEnd({ at: Math.max(lastHealthyAt, instantOf(group.wall, last.time)), count });
}

/** Adds the planned repairs to status. Old records are dropped only then, so that an idle group writes nothing. */
export function repairsOnRecord(known: Known, planned: readonly Repair[] = []): Pick<Status, 'repairs'> {
  if (planned.length === 0) return {};
  const time = stamp(known.wall, known.now);
  const attempted = planned.map((repair) => ({
    ...repair,
    since: recentRepair(known, repair)?.since ?? time,
    time,
    attempts: failedRepairs(known, repair) + 1,
  }));
  const others = recentRecords(known).filter((one) => !planned.some((repair) => isSameRepair(one, repair)));
  return { repairs: [...attempted, ...others] };
}

/** Returns the repairs whose episode began between the two statuses. A further attempt in an episode does not count. */
export const freshRepairs = ({ repairs: known = [] }: Status, { repairs = [] }: Status): RepairRecord[] =>
  repairs.filter((one) => !known.some((old) => isSameRepair(old, one) && old.since === one.since));
