import { type Clocks, offWall } from './time/wall-clock.ts';

/** What an operator keeps so for a while: a program that is stopped, a node that is drained. */
export interface InForce {
  readonly name: string;
  /** Until then (ms); absent: until it is taken back. */
  readonly until?: number;
  /** By a field of the spec, not by a command. */
  readonly bySpec: boolean;
}

/** Whether it is so now: by the spec, or by the command that lasts longest on the wall clock. */
export function inForce(
  { name, bySpec }: { readonly name: string; readonly bySpec: boolean },
  commands: readonly { readonly until?: number }[],
  { now, wall }: Clocks,
): InForce[] {
  if (bySpec) return [{ name, bySpec }];
  const until = offWall(
    wall,
    Math.max(...commands.map((command) => command.until ?? Number.POSITIVE_INFINITY)),
  );
  if (commands.length === 0 || until <= now) return [];
  return [{ name, bySpec, ...(Number.isFinite(until) ? { until } : {}) }];
}
