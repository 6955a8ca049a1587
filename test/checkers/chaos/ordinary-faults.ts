import type { Chance } from '../simulator/chance.ts';
import { drawLong, drawReplica, drawVictim, type Victim } from './victim.ts';

/** Ordinary disturbances of real servers, disks and controllers, without anything being broken. */
export type OrdinaryFault =
  /** A script, or a slow command, keeps a server from answering. The first uses the processor, the second does not. */
  | {
      readonly kind: 'blocked by a script' | 'blocked by a command';
      readonly victim: Victim;
      readonly forMs: number;
    }
  /** Saving and loading take so long for each key. */
  | {
      readonly kind: 'slow disk';
      readonly victim: Victim;
      readonly forMs: number;
      readonly keyMicroseconds: number;
    }
  /** What a replica may use is less than the data needs. It would drop keys as soon as it was a primary. */
  | { readonly kind: 'too little memory'; readonly victim: Victim; readonly forMs: number }
  | {
      readonly kind: 'redis loads slowly';
      readonly victim: Victim;
      readonly downMs: number;
      readonly keyMicroseconds: number;
    }
  /** Redis cannot write its config file. */
  | { readonly kind: 'config file read-only'; readonly victim: Victim; readonly forMs: number }
  /** One replica does not reach its primary. All others reach each other. */
  | { readonly kind: 'replica cut from its primary'; readonly victim: Victim; readonly forMs: number }
  /** Somebody attaches a replica that the group's spec does not name. No cut of the chaos is on its way. */
  | { readonly kind: 'replica outside the spec'; readonly victim: Victim; readonly forMs: number }
  | { readonly kind: 'standby maintenance'; readonly victim: Victim; readonly downMs: number }
  /** A second controller with the same record; the first one may be frozen meanwhile. */
  | { readonly kind: 'two controllers'; readonly forMs: number; readonly frozen: boolean }
  | { readonly kind: 'controller rebuilt without its status'; readonly downMs: number }
  /** The network holds back what a controller sent in the middle of a move. The controller dies, and its successor starts. */
  | {
      readonly kind: 'controller killed, its orders late';
      readonly to: number;
      readonly afterMs: number;
      readonly downMs: number;
      readonly heldMs: number;
    };

const drawDown = (chance: Chance): number => Math.round(chance.scaled(20, 5_000));

export const ordinaryDraws: readonly (readonly [weight: number, draw: (chance: Chance) => OrdinaryFault])[] =
  [
    [2, (chance) => ({ kind: 'blocked by a script', victim: drawVictim(chance), forMs: drawLong(chance) })],
    [2, (chance) => ({ kind: 'blocked by a command', victim: drawVictim(chance), forMs: drawLong(chance) })],
    [
      2,
      (chance) => ({
        kind: 'slow disk',
        victim: drawVictim(chance),
        forMs: 2 * drawLong(chance),
        keyMicroseconds: Math.round(chance.scaled(5, 200)),
      }),
    ],
    [
      2,
      (chance) => ({
        kind: 'redis loads slowly',
        victim: drawVictim(chance),
        downMs: drawDown(chance),
        keyMicroseconds: Math.round(chance.scaled(5, 200)),
      }),
    ],
    [2, (chance) => ({ kind: 'too little memory', victim: drawReplica(chance), forMs: drawLong(chance) })],
    [
      3,
      (chance) => ({
        kind: 'config file read-only',
        victim: drawVictim(chance),
        forMs: 3 * drawLong(chance),
      }),
    ],
    [
      3,
      (chance) => ({
        kind: 'replica cut from its primary',
        victim: drawReplica(chance),
        forMs: drawLong(chance),
      }),
    ],
    [
      2,
      (chance) => ({
        kind: 'replica outside the spec',
        victim: drawVictim(chance),
        forMs: 2 * drawLong(chance),
      }),
    ],
    [
      2,
      (chance) => ({
        kind: 'standby maintenance',
        victim: drawReplica(chance),
        downMs: Math.round(chance.scaled(2_000, 20_000)),
      }),
    ],
    [2, (chance) => ({ kind: 'two controllers', forMs: drawLong(chance), frozen: chance.happens(0.5) })],
    [1, (chance) => ({ kind: 'controller rebuilt without its status', downMs: drawDown(chance) })],
    [
      3,
      (chance) => ({
        kind: 'controller killed, its orders late',
        to: chance.below(6),
        afterMs: Math.round(chance.scaled(1, 150)),
        downMs: Math.round(chance.scaled(20, 1_000)),
        heldMs: Math.round(chance.scaled(300, 12_000)),
      }),
    ],
  ];

const kinds: ReadonlySet<string> = new Set<OrdinaryFault['kind']>([
  'blocked by a script',
  'blocked by a command',
  'slow disk',
  'too little memory',
  'redis loads slowly',
  'config file read-only',
  'replica cut from its primary',
  'replica outside the spec',
  'standby maintenance',
  'two controllers',
  'controller rebuilt without its status',
  'controller killed, its orders late',
]);

export const isOrdinary = (fault: { readonly kind: string }): fault is OrdinaryFault => kinds.has(fault.kind);
