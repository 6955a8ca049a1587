import { type Fault, type PlannedFault, plannedFaults } from './fault-plan.ts';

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
const opening: readonly PlannedFault[] = [
  { pauseMs: 3_000, fault: { kind: 'cut from all', victim, forMs: 18_000 } },
  { pauseMs: 24_000, fault: { kind: 'switchover', to: 0 } },
  { pauseMs: 4_000, fault: { kind: 'redis killed', victim, downMs: 2_000, with: 'all its data' } },
  { pauseMs: 5_000, fault: { kind: 'controller killed', downMs: 500 } },
  { pauseMs: 4_000, fault: { kind: 'power loss', victim, downMs: 12_000 } },
];

/** The opening, and then the seed's plan. */
export function* plannedLabFaults(seed: number): Generator<PlannedFault> {
  yield* opening;
  for (const planned of plannedFaults(seed)) {
    const { pauseMs, fault } = planned;
    const downMs = 'downMs' in fault ? fault.downMs : 'forMs' in fault ? fault.forMs : 0;
    yield localOnly.includes(fault.kind)
      ? { pauseMs, fault: { kind: 'power loss', victim, downMs } }
      : planned;
  }
}
