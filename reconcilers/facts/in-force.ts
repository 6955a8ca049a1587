import type { Status } from '../../crd/status.ts';
import { wholeSecond } from './iso-time.ts';
import type { Situation } from './situation.ts';
import { instantOf, offWall } from './time/wall-clock.ts';

/** An active hold (an operator keeps a program stopped) or drain (of a node). `name` is the unit or the node. */
export interface InForce {
  readonly name: string;
  /** When it expires (ms). Absent: it lasts until it is withdrawn. */
  readonly until?: number;
  /** The expiry time as it was requested. */
  readonly untilTime?: string;
  /** It comes from a field of the spec, not from a CLI command. */
  readonly bySpec: boolean;
}

/** What decides which holds and drains are in force. */
export type Requests = Pick<Situation, 'spec' | 'overrides' | 'status' | 'now' | 'wall'>;

interface Subject {
  readonly name: string;
  readonly bySpec: boolean;
  /** The annotation that CLI commands write, and the holds or drains that status has recorded. */
  readonly annotation: string;
  readonly recorded: Status['heldUnits'];
}

/** Formats the entry of `status.expiredOverrides` for an expired hold or drain. `until`: ms of the wall clock. */
export const expiredOverrideKey = (annotation: string, name: string, until: number): string =>
  `${annotation}=${name} until ${wholeSecond(until)}`;

/**
 * Returns the active hold or drain of a unit or node, as a list of at most one. It comes from the spec, or else the CLI
 * command that lasts longest. It ends at its expiry by the wall clock or, once status has recorded it, by the monotonic
 * clock if that comes first. The command's annotation may remain afterwards, so `status.expiredOverrides` keeps a wall
 * clock that is set back from reviving it (docs/design/clocks.md#holds-and-drains).
 */
export function inForce(
  { name, bySpec, annotation, recorded = [] }: Subject,
  commands: readonly { readonly until?: number }[],
  { now, wall, status }: Requests,
): InForce[] {
  if (bySpec) return [{ name, bySpec }];
  if (commands.length === 0) return [];
  const latestExpiry = Math.max(...commands.map((command) => command.until ?? Number.POSITIVE_INFINITY));
  if (!Number.isFinite(latestExpiry)) return [{ name, bySpec }];
  if (status.expiredOverrides?.includes(expiredOverrideKey(annotation, name, latestExpiry))) return [];
  const untilTime = wholeSecond(latestExpiry);
  const isRecorded = recorded.some((one) => one.name === name && one.until === untilTime);
  const until = Math.min(
    offWall(wall, latestExpiry),
    isRecorded ? instantOf(wall, untilTime) : Number.POSITIVE_INFINITY,
  );
  return until <= now ? [] : [{ name, bySpec, until, untilTime }];
}
