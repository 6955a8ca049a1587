import { lanLines, pairLines } from './group-draft.ts';

/** A link with a longer round trip (ms) leaves the site, and may stall for longer than the fast settings allow. */
const maxLanRttMs = 20;

export interface MeasuredLink {
  readonly from: string;
  readonly to: string;
  /** undefined: it could not be measured. */
  readonly ms: number | undefined;
}

export interface Timings {
  /** The lines for `spec.failover` in the draft. */
  readonly lines: string;
  readonly message: string;
}

/**
 * Chooses a new group's failover timings: fast ones if every round trip is known to be a LAN's, otherwise the defaults.
 */
export function timingsFor(links: readonly MeasuredLink[], controllers: 'one' | 'onEachNode'): Timings {
  const [slowest] = links.toSorted((one, other) => rttOrMax(other) - rttOrMax(one));
  const defaults = 'so the group keeps the default timings of spec.failover.';
  if (slowest === undefined) return { lines: '', message: `No link was measured, ${defaults}` };
  const { from, to, ms } = slowest;
  if (ms === undefined)
    return { lines: '', message: `The round trip from ${from} to ${to} could not be measured, ${defaults}` };
  const rttText = `The longest round trip is ${ms < 1 ? 'under 1' : Math.round(ms)} ms (${from} to ${to})`;
  if (ms > maxLanRttMs) return { lines: '', message: `${rttText}, ${defaults}` };
  return {
    // With a controller on each node, the lease must outlast an election, so `pairLines` sets a longer one.
    lines: controllers === 'one' ? lanLines : pairLines,
    message: `${rttText}, so the group gets the fast timings for a LAN in spec.failover.`,
  };
}

const rttOrMax = ({ ms }: MeasuredLink): number => ms ?? Number.MAX_VALUE;
