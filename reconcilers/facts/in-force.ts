import type { Status } from '../../crd/status.ts';
import { wholeSecond } from './iso-time.ts';
import { type Clocks, instantOf, offWall } from './time/wall-clock.ts';

/** What an operator keeps so for a while: a program that is stopped, a node that is drained. */
export interface InForce {
  readonly name: string;
  /** Until then (ms); absent: until it is taken back. */
  readonly until?: number;
  /** That end as it was requested. */
  readonly untilTime?: string;
  /** By a field of the spec, not by a command. */
  readonly bySpec: boolean;
}

interface Subject {
  readonly name: string;
  readonly bySpec: boolean;
  /** The annotation of its commands, and what status has in force for that. */
  readonly annotation: string;
  readonly recorded: Status['heldUnits'];
}

/** How `status.expiredOverrides` names a command that has ended. `until`: ms of the wall clock. */
export const endedCommand = (annotation: string, name: string, until: number): string =>
  `${annotation}=${name} until ${wholeSecond(until)}`;

/**
 * Whether it is so now: by the spec, or by the command that lasts longest. That ends when the wall clock says so. A step
 * back neither lengthens it nor brings it back.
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
