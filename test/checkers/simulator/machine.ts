import { endingMs, replicaPatienceMs } from '../../../reconcilers/fencing/watchdog-times.ts';
import type { AddressHold } from '../../support/world/held-address.ts';
import { freshHold } from '../../support/world/held-address.ts';

export interface SimUnit {
  state: 'running' | 'starting' | 'stopping' | 'stopped' | 'failed';
  /** It does not end when asked. */
  stubborn: boolean;
  /** ready: Type=notify. crashesLate: it loads for 15 s, then ends, and is restarted. stopsSlowly: it needs 90 s to stop. */
  kind: 'ready' | 'crashesLate' | 'stopsSlowly';
  restarts: number;
  /** How often it was started: what was to happen to an earlier life does not happen to a later one. */
  lives: number;
  /** Of a warm program: closed, it waits there and does nothing. */
  gate?: 'closed' | 'open';
  /** Of the unit that holds the clients' address. */
  address?: AddressHold;
}

/** It may be doing its work. */
export const isUp = (unit: SimUnit | undefined): boolean =>
  unit !== undefined && unit.state !== 'stopped' && unit.state !== 'failed' && unit.gate !== 'closed';

/** A machine: its supervisor, its disk, its dead-man watch. */
export interface Machine {
  readonly name: string;
  powered: boolean;
  /** The highest epoch it has accepted; on disk. */
  epoch: number;
  boots: number;
  readonly units: Map<string, SimUnit>;
  /** When its dead-man lease runs out; undefined while no watch runs there. */
  leaseUntil: number | undefined;
  /** How long each renewal of it lasts. */
  leaseSeconds: number;
  /** When the lease was last renewed, and for how long (ms). */
  renewed: { readonly at: number; readonly forMs: number } | undefined;
  /** It shuts down: no program starts there any more. waits: its Redis waits for the other nodes. */
  leaving: 'waits' | 'goes' | undefined;
  /** When a controller last saw that. */
  leavingSeenAt: number;
  /** No unit can be started there. */
  refusesStarts: boolean;
  /** How much sooner (ms) than it may its watch acts. */
  readonly watchHaste: number;
  /** undefined: it has the node script of c86ff7c. */
  readonly killAfterSeconds: number | undefined;
}

interface Make {
  readonly units: readonly string[];
  readonly watchHaste: number;
  readonly isWarm?: boolean;
  readonly watchdog?: 'older' | 'usual' | 'fast';
}

export function freshMachine(name: string, make: Make): Machine {
  const { units, watchHaste, isWarm = false, watchdog = 'usual' } = make;
  const fresh: SimUnit = { state: 'stopped', stubborn: false, kind: 'ready', restarts: 0, lives: 0 };
  const own = units.map((unit): [string, SimUnit] => {
    const hold = freshHold(unit);
    const gate = isWarm && hold.address === undefined ? ({ gate: 'closed' } as const) : {};
    return [unit, { ...fresh, ...gate, ...hold }];
  });
  return {
    name,
    powered: true,
    epoch: 0,
    boots: 1,
    units: new Map(own),
    leaseUntil: undefined,
    leaseSeconds: 0,
    renewed: undefined,
    leaving: undefined,
    leavingSeenAt: 0,
    refusesStarts: false,
    watchHaste,
    killAfterSeconds: { older: undefined, usual: 3, fast: 2 }[watchdog],
  };
}

/** When its watch has ended what runs there, a replica having acknowledged at `heardAt` for the last time. */
export function watchEndsAt(machine: Machine, heardAt: number): number {
  if (!machine.powered || machine.leaseUntil === undefined) return Number.POSITIVE_INFINITY;
  const from = Math.max(machine.leaseUntil, goesOnUntil(machine, heardAt));
  return from + Math.max(0, endingMs({ ...machine, seconds: machine.leaseSeconds }) - machine.watchHaste);
}

/** Until when its watch goes on because of a replica that acknowledged at `heardAt` for the last time. */
export const goesOnUntil = (
  { leaseSeconds: seconds, leaseUntil: endsAt = 0, killAfterSeconds }: Machine,
  heardAt: number,
): number => heardAt + replicaPatienceMs({ seconds, endsAt, killAfterSeconds }, heardAt);
