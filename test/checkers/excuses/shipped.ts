import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { SimulatorExcuse } from './table.ts';

type Policy = FailoverGroupSpec['failover'];

/** The highest cost (ms) of each excuse that was used. */
export type ExcuseCosts = Partial<Record<SimulatorExcuse, number>>;

interface Bound {
  /** What the cost measures. */
  readonly of: string;
  readonly seconds: number | ((policy: Policy) => number);
}

const overlap = 'two nodes that accept writes';
/** A fault of the primary, a controller or the store lasts up to 20 minutes, and a second one may follow. */
const twoFaults = 40 * 60;

/** The only excuses of the shipped set-ups. table.ts has the condition of each, and its limit in the manual. */
export const shippedExcuses: Readonly<Partial<Record<SimulatorExcuse, Bound>>> = {
  'unobserved-lag': {
    of: 'lost writes beyond maxLagBytes',
    seconds: ({ unreachableAfterSeconds, leaseSeconds }) => 36 + unreachableAfterSeconds + leaseSeconds,
  },
  'low-loss-estimate': { of: 'lost writes beyond the report', seconds: 10 },
  'writes-after-report': { of: 'lost writes beyond the report', seconds: 1 },
  'no-controller': { of: 'downtime', seconds: twoFaults },
  'stopped-primary': { of: 'downtime', seconds: twoFaults },
  'primary-back-too-late': { of: 'service before the primary is replaced', seconds: 8 },
  'early-timeout': { of: 'the timeout that had not passed', seconds: 2 },
  'resumed-primary': { of: overlap, seconds: 10 },
  'opened-after-start': { of: overlap, seconds: 10 },
  'best-effort-fencing': { of: overlap, seconds: 10 },
  'accepted-candidate': { of: 'writes that the operator gives up', seconds: 6 * 3_600 },
};

/** Why a shipped set-up may not use the excuse at that cost. Undefined: it may. */
export function objectionTo(
  id: SimulatorExcuse,
  costMs: number | undefined,
  policy: Policy,
): string | undefined {
  const bound = shippedExcuses[id];
  if (bound === undefined || costMs === undefined) return `${id} does not excuse that in a shipped set-up`;
  const seconds = typeof bound.seconds === 'number' ? bound.seconds : bound.seconds(policy);
  if (costMs <= seconds * 1000) return undefined;
  return `${id} excuses ${seconds} s of ${bound.of}, not ${(costMs / 1000).toFixed(3)} s`;
}
