import type { Due } from '../../crd/spec/schedule-spec.ts';
import type { Status } from '../../crd/status.ts';
import { withFields } from '../fields.ts';
import { isoTime } from './iso-time.ts';

interface Recorded {
  readonly schedule?: string | undefined;
  readonly since?: string | undefined;
}

/** Since when a schedule is in force: an hour that was before that is not made up for. */
export function scheduleInForce<T extends Recorded>(
  spec: { readonly schedule?: string | undefined; readonly timeZone: string } | undefined,
  before: T | undefined,
  now: number,
): T | undefined {
  const schedule = spec?.schedule === undefined ? undefined : `${spec.schedule} ${spec.timeZone}`;
  if (before?.schedule === schedule) return before;
  const { schedule: _old, since: _then, ...others } = (before ?? {}) as T;
  if (schedule !== undefined) return { ...others, schedule, since: isoTime(now) } as T;
  return Object.keys(others).length === 0 ? undefined : (others as T);
}

/** The status with what became of a schedule or request; undefined: nothing is on record. */
export function withOutcome<K extends 'drills' | 'backups' | 'rollouts' | 'restores'>(
  status: Status,
  name: K,
  outcome: Status[K],
): Status {
  return outcome === status[name] ? status : withFields(status, { [name]: outcome });
}

/** The last two times at which a schedule was due, in ms. */
export type LastDue = Pick<Due, 'at' | 'before'>;

/** Returns `from` (the last success, or the start of the schedule) if two runs have come due since then. */
export function overdueSince(from: string | undefined, due: LastDue | undefined): string | undefined {
  return from !== undefined && due !== undefined && Date.parse(from) < due.before ? from : undefined;
}
