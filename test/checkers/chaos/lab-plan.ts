import { type Fault, type PlannedFault, plannedFaults } from './fault-plan.ts';
import type { DoneFault } from './mayhem.ts';

const victim = { role: 'primary' } as const;

/** These need the proxies or loopback ports of local nodes. On the lab, the primary loses power in their place. */
export const localOnly: readonly Fault['kind'][] = [
  'primary dies alone',
  'slow network',
  'controller killed, its orders late',
  'replica outside the spec',
];

/**
 * Every lab run begins with the faults that the node script exists for, so that a short run has them whatever its seed.
 * The partition outlasts the lease, as no drawn one does: the watchdog must stop the programs before they start elsewhere.
 */
export const opening: readonly PlannedFault[] = [
  { pauseMs: 3_000, fault: { kind: 'cut from all', victim, forMs: 18_000 } },
  { pauseMs: 24_000, fault: { kind: 'power loss', victim, downMs: 8_000 } },
  { pauseMs: 14_000, fault: { kind: 'switchover', to: 0 } },
  { pauseMs: 4_000, fault: { kind: 'redis killed', victim, downMs: 2_000, with: 'all its data' } },
  { pauseMs: 1_000, fault: { kind: 'controller killed', downMs: 500 } },
];

/** A fault can fail, or give way to a milder one while the group has its data only once. */
export function missedKinds(done: readonly Pick<DoneFault, 'kind' | 'failure'>[]): string[] {
  const kinds = new Set(done.filter(({ failure }) => failure === undefined).map(({ kind }) => kind));
  return opening.flatMap(({ fault: { kind } }) => (kinds.has(kind) ? [] : [`no fault '${kind}' took place`]));
}

/** The seed's plan, as the lab can carry it out. */
export function* plannedLabFaults(seed: number): Generator<PlannedFault> {
  for (const planned of plannedFaults(seed)) {
    const { pauseMs, fault } = planned;
    const downMs = 'downMs' in fault ? fault.downMs : 'forMs' in fault ? fault.forMs : 0;
    yield localOnly.includes(fault.kind)
      ? { pauseMs, fault: { kind: 'power loss', victim, downMs } }
      : planned;
  }
}
