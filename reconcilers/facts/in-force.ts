import type { Status } from '../../crd/status.ts';
import { wholeSecond } from './iso-time.ts';
import { type Clocks, instantOf, offWall } from './time/wall-clock.ts';

/** An operator's hold on a program, or drain of a node, that is in effect. */
export interface InForce {
  readonly name: string;
  /** When it expires (ms). Absent: it lasts until it is withdrawn. */
  readonly until?: number;
  /** The expiry time as it was requested. */
  readonly untilTime?: string;
  /** It comes from a field of the spec, not from a CLI command. */
  readonly bySpec: boolean;
}

interface Subject {
  readonly name: string;
  readonly bySpec: boolean;
  /** The annotation that CLI commands write, and the holds or drains that status has recorded. */
  readonly annotation: string;
  readonly recorded: Status['heldUnits'];
}

/** How `status.expiredOverrides` names a command that has expired. `until`: ms of the wall clock. */
export const endedCommand = (annotation: string, name: string, until: number): string =>
  `${annotation}=${name} until ${wholeSecond(until)}`;

/**
 * The subject's current hold or drain, if any: from the spec, or else from the command that lasts longest. It expires by the
 * wall clock. Setting that clock back neither extends nor revives it.
 */
export function inForce(
  { name, bySpec, annotation, recorded = [] }: Subject,
  commands: readonly { readonly until?: number }[],
  { now, wall, status }: Clocks & { readonly status: Status },
): InForce[] {
  if (bySpec) return [{ name, bySpec }];
  if (commands.length === 0) return [];
  const asked = Math.max(...commands.map((command) => command.until ?? Number.POSITIVE_INFINITY));
  if (!Number.isFinite(asked)) return [{ name, bySpec }];
  if (status.expiredOverrides?.includes(endedCommand(annotation, name, asked))) return [];
  const untilTime = wholeSecond(asked);
  const isRecorded = recorded.some((one) => one.name === name && one.until === untilTime);
  const until = Math.min(
    offWall(wall, asked),
    isRecorded ? instantOf(wall, untilTime) : Number.POSITIVE_INFINITY,
  );
  return until <= now ? [] : [{ name, bySpec, until, untilTime }];
}
