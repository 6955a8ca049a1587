import type { Stage } from './minimality.ts';
import { canContinue } from './model-redis.ts';
import type { ModelState } from './model-state.ts';

/** A plan that is longer than the shortest one that the search finds, and why that is right. */
export interface Longer {
  readonly reason: string;
  /** Whether this plan, from this state, is such a case. */
  readonly holds: (plan: Stage, state: ModelState, shortest: number) => boolean;
}

export const longer: readonly Longer[] = [
  {
    reason:
      'A demotion or a promotion whose answer was lost, or that somebody made by hand, is done again: what counts in it is that writes resume and clients are disconnected, which no look shows.',
    holds: ({ moves, leader }, { world, status }, shortest) => {
      const demoted = [...(status.demoting ?? []), status.transition?.from, status.currentPrimary];
      const done = world.redis.flatMap(({ name, role, of }) => {
        if (role === 'primary') return name === leader ? [`promote(${name})`] : [];
        return demoted.includes(name) && of === leader ? [`repoint(${name})`] : [];
      });
      return moves.filter((move) => done.includes(move)).length >= moves.length - shortest;
    },
  },
  {
    reason:
      'A copy is kept of every history that the leader is not proved to hold, though another copy may have the same writes in it: nobody can tell from outside.',
    holds: ({ moves }, { world }, shortest) => {
      const copied = world.redis.filter(({ name }) => moves.includes(`preserve(${name})`));
      const again = copied.filter(({ name, data }) => {
        const others = copied.filter((other) => other.name !== name).flatMap((other) => other.data.log);
        return data.log.every((write) => world.preserved.includes(write) || others.includes(write));
      });
      return again.length >= moves.length - shortest;
    },
  },
  {
    reason:
      'A guarded replica is preserved before a full resync, though the primary may have all its writes: the replication IDs do not show that.',
    holds: ({ moves, leader }, { world }, shortest) => {
      const held = world.redis.filter(
        ({ name, of, data }) =>
          of === leader && moves.includes(`preserve(${name})`) && !canContinue(data, world.get(leader).data),
      );
      return held.length >= moves.length - shortest;
    },
  },
];
