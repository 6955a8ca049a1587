/** Situations that need machines which fail, on simulated nodes. a is the primary. */
import type { Reason } from '../../../reconcilers/reasons.ts';
import { endProcess } from '../../support/node/server.ts';
import { isolate } from '../../support/world/events.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, runWithWrites } from '../../support/world/sim-steps.ts';

export interface SimulatedCase {
  readonly reason: Reason;
  readonly plant: (group: SimGroup) => unknown;
  /** Writes may be lost, and the message says so in these words. */
  readonly givesUp?: RegExp;
}

async function withoutLease(group: SimGroup) {
  group.edit({ failover: { ...group.spec.failover, leaseSeconds: 0 } });
  await runLoop(group, 30);
}

export const simulatedCases: readonly SimulatedCase[] = [
  { reason: 'WaitingForLease', plant: ({ world }) => isolate(world, 'a', true) },
  {
    reason: 'FencingMissing',
    plant: async (group) => {
      await withoutLease(group);
      isolate(group.world, 'a', true);
    },
  },
  {
    reason: 'UnitsNotProvedStopped',
    plant: async (group) => {
      await withoutLease(group);
      group.world.cut('@host', 'a', true);
      group.world.promote(group.world.get('b'));
      group.world.follow(group.world.get('a'), 'b');
    },
  },
  {
    reason: 'CandidateStalenessUnknown',
    plant: async (group) => {
      await withoutLease(group);
      isolate(group.world, 'a', true);
      await runWithWrites(group, 120_000);
    },
    givesUp: /To give those writes up/,
  },
  {
    reason: 'PrimaryUnreachable',
    plant: ({ world }) => {
      for (const name of ['b', 'a']) endProcess(world.get(name), 'stopped', world.now);
    },
  },
];
