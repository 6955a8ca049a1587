import { allowances } from '../../excuses/allowances.ts';
import { disconnected } from './line.ts';
import { missedMessage } from './receipts.ts';

/** The managed group, or its unmanaged twin. */
export type SideName = 'managed' | 'twin';

/** In monotonic ms. */
export interface Interval {
  readonly from: number;
  readonly to: number;
}

/** Something that a client or a program has suffered, at some moment of the interval. */
export interface Harm extends Interval {
  readonly side: SideName;
  /**
   * `error`: a reply or a failed connection attempt, which any client may meet. `interruption`: a lost connection, a
   * stopped program or a changed role, which is counted. `wait`: a slow reply. `loss`: a write, key or message
   * that was acknowledged and is gone.
   */
  readonly type: 'error' | 'interruption' | 'wait' | 'loss';
  /** The kind of client, or the program. */
  readonly victim: string;
  /** How the client finds the primary. The twin's clients all connect directly. */
  readonly route?: string;
  /** An error code such as `BUSY`, or a few fixed words. */
  readonly cause: string;
}

/** One annoyance, and all harm from the end of the previous episode until both sides work again. */
export interface Episode {
  /** From before the annoyance begins on either side until it is undone on both. */
  readonly window: Interval;
  /** Each requested change of primary, until the programs and all clients work on the new one. */
  readonly moves: readonly Interval[];
  readonly harms: readonly Harm[];
}

export const turnedAway = 'turned away';
export const clientTimeoutMs: number = allowances['slower-reply'].boundMs;

const lengthOf = ({ from, to }: Interval): number => to - from;
const overlaps = (one: Interval, other: Interval): boolean => one.from <= other.to && other.from <= one.to;
const nameOf = ({ victim, route }: Harm): string => (route === undefined ? victim : `${victim} (${route})`);

/** From the first refusal's reply to the last one's request, so that a slow client cannot lengthen it. */
export function refusalMs(harms: readonly Harm[]): number {
  const refusals = harms.filter(isRefusal);
  return Math.max(
    0,
    Math.max(...refusals.map(({ from }) => from)) - Math.min(...refusals.map(({ to }) => to)),
  );
}

const isRefusal = ({ side, cause }: Harm): boolean => side === 'managed' && cause === 'NOREPLICAS';

/** How often a requested move may cost the victim this: it stops the programs, and closes connections. */
function timesPerMove({ side, route, cause }: Harm): number {
  if (side === 'twin') return 0;
  if (cause === 'stopped') return 1;
  const isClosed = cause === disconnected || cause === turnedAway;
  if (route === 'HAProxy' && (isClosed || cause === 'READONLY'))
    return allowances['proxy-closes-sessions'].times;
  return isClosed ? 1 : 0;
}

function withoutCostOf(harms: readonly Harm[], move: Interval): readonly Harm[] {
  const possible = harms.filter((harm) => timesPerMove(harm) > 0 && overlaps(harm, move));
  const costs = [...Map.groupBy(possible, nameOf).values()].flatMap((own) =>
    own.filter((harm, earlier) => earlier < timesPerMove(harm)),
  );
  // A subscriber that was disconnected misses what is published until it is back.
  const isCost = (harm: Harm): boolean =>
    costs.includes(harm) || (harm.cause === missedMessage && costs.map(nameOf).includes(nameOf(harm)));
  return harms.filter((harm) => !isCost(harm));
}

/** What the managed side has suffered and the twin has not. */
export function violationsOf({ window, moves, harms }: Episode): string[] {
  const judged = moves.reduce(withoutCostOf, harms);
  const during = judged.filter((harm) => overlaps(harm, window));
  const outside = judged.filter((harm) => !overlaps(harm, window));
  return [...unmatched(during), ...unmatched(outside).map((text) => `${text}, outside the annoyance`)];
}

function unmatched(harms: readonly Harm[]): string[] {
  const { managed = [], twin = [] } = Object.groupBy(harms, ({ side }) => side);
  const byVictim = Map.groupBy(managed, (harm) => `${nameOf(harm)} ${harm.cause}`);
  const worse = [...byVictim.values()].filter((own) => isWorse(own, twin)).flat();
  return [...Map.groupBy(worse, ({ cause }) => cause)].map(([cause, all]) => {
    const spanMs = Math.max(...all.map(({ to }) => to)) - Math.min(...all.map(({ from }) => from));
    return `${cause}: ${[...new Set(all.map(nameOf))].join(', ')}; ${all.length} in ${Math.round(spanMs)} ms`;
  });
}

/** `own` is all that one victim has had of one cause. */
function isWorse(own: readonly Harm[], twin: readonly Harm[]): boolean {
  const [first] = own;
  const alike = twin.filter(({ type, cause }) => type === first?.type && cause === first.cause);
  // Scheduling decides which clients meet an error, and how often.
  if (first?.type === 'error') return alike.length === 0;
  // It also decides whether anything is published while a subscriber reconnects.
  if (first?.cause === missedMessage)
    return !twin.some(({ victim, cause }) => victim === first.victim && cause === disconnected);
  if (first?.type === 'loss') return alike.length === 0;
  if (first?.type === 'wait')
    return Math.max(...own.map(lengthOf)) > Math.max(0, ...alike.map(lengthOf)) + clientTimeoutMs;
  return own.length > alike.filter(({ victim }) => victim === first?.victim).length;
}
