import type { CopyCommand } from '../../../controller/ports/host.ts';
import type { HostCopy } from '../../../reconcilers/facts/observation.ts';
import type { Data } from './history.ts';
import { freshUnit, type SimUnit } from './unit.ts';
import { freshWatchdog, type WatchdogProcess } from './watchdog-process.ts';

/** A preserved snapshot, and the command that made it. */
export interface Copy {
  readonly data: Data;
  readonly order: CopyCommand;
  readonly file: HostCopy;
}

/** A machine: its supervisor, its disk, its watchdog. */
export interface Machine {
  readonly name: string;
  powered: boolean;
  /** The highest epoch it has accepted; on disk. */
  epoch: number;
  boots: number;
  /** When (ms) it last booted, and what its watchdog has noted since. */
  boot: { readonly at: number; stoppedAt?: number; refusal?: { from: number; until: number } };
  readonly units: Map<string, SimUnit>;
  /** When its dead-man lease runs out; undefined while no watchdog runs there. */
  leaseUntil: number | undefined;
  /** When the long lease of a primary without a standby ends, or was revoked. */
  longLeaseUntil?: number;
  /** Counts only while there is a lease. */
  watchdog: WatchdogProcess;
  /** What its watchdog has stopped, after the renewal that lasted until `leaseUntil`. */
  suspended?:
    | {
        readonly units: readonly string[];
        readonly leaseUntil?: number | undefined;
        resumeAt?: number | undefined;
      }
    | undefined;
  /** How long each renewal of it lasts. */
  leaseSeconds: number;
  /** When the lease was last renewed, and for how long (ms). */
  renewed: { readonly at: number; readonly forMs: number } | undefined;
  /**
   * systemd starts no unit during a shutdown. handover: Redis, the virtual IP, sshd and a controller still run, with their
   * stops queued. services: they stop, and only an SSH session that is open still answers.
   */
  shutdown?: 'handover' | 'services' | undefined;
  /** It shuts down: no program starts there any more. waits: its Redis waits for the other nodes. */
  leaving: 'waits' | 'goes' | undefined;
  /** When a controller last saw that. */
  leavingSeenAt: number;
  /** systemd knows Redis's own unit. */
  hasRedisUnit: boolean;
  /** Newest first. */
  copies: readonly Copy[];
  /** How long a copy takes (ms). */
  copiesForMs: number;
  copying: (Copy & { readonly doneAt: number }) | undefined;
  /** How long (ms) before its deadline the machine's watchdog acts. */
  readonly watchdogHaste: number;
  killAfterSeconds: number;
  /** false: its script is an unsupported one. That may do anything, so its watchdog here does nothing at all. */
  isSupported: boolean;
  /** false: it has no bash, so its watchdog has no waker. */
  wakesFence: boolean;
  /** Its watchdog cannot identify Redis, so it connects to no server. */
  findsNoRedis?: boolean;
  /** A controller may rely on its waker, which has not woken the fence since. */
  hasPromised?: boolean;
  /** The incarnation of the Redis that its watchdog has stopped. */
  stoppedRedis?: number | undefined;
  /** The incarnation of the Redis that `stop-full` has stopped. */
  stoppedFull?: number | undefined;
  /** The write fence of that incarnation, when (ms) the waker last saw it. */
  lastFence?: { readonly incarnation: number; readonly at: number; readonly isAwake: boolean } | undefined;
  /** Until when (ms) the watchdog leaves a dormant write fence to the controller. */
  fenceHeldUntil: number;
  /** Until then (ms) its watchdog stands still, because the machine is or was just suspended. */
  watchdogResumesAt: number;
}

export interface MachineOptions {
  readonly units: readonly string[];
  /** How long (ms) before its deadline the watchdog on a node acts. */
  readonly watchdogHaste: number;
  /** The programs wait behind gates on the standbys. */
  readonly isWarm?: boolean;
  /** noWaker: the node has no bash. fast: killAfterSeconds is 2. Absent: usual. */
  readonly watchdog?: 'unsupported' | 'noWaker' | 'usual' | 'fast';
}

export function freshMachine(name: string, options: MachineOptions): Machine {
  const { units, watchdogHaste, isWarm, watchdog = 'usual' } = options;
  return {
    name,
    powered: true,
    epoch: 0,
    boots: 1,
    boot: { at: 0 },
    units: new Map(units.map((unit) => [unit, freshUnit(unit, isWarm)])),
    leaseUntil: undefined,
    watchdog: freshWatchdog(0),
    leaseSeconds: 0,
    renewed: undefined,
    leaving: undefined,
    leavingSeenAt: 0,
    hasRedisUnit: true,
    copies: [],
    copiesForMs: 0,
    copying: undefined,
    watchdogHaste,
    killAfterSeconds: watchdog === 'fast' ? 2 : 3,
    isSupported: watchdog !== 'unsupported',
    wakesFence: watchdog !== 'noWaker',
    fenceHeldUntil: 0,
    watchdogResumesAt: 0,
  };
}

export const startsUnits = ({ powered, shutdown }: Machine): boolean => powered && shutdown === undefined;

/** Returns the snapshots that the node deletes. Like a real host, it goes by the command and not by their content. */
export function keepCopy(machine: Machine, copy: Copy): Copy[] {
  const { replicationId, offset } = copy.order;
  const older = machine.copies;
  const others = older.filter(({ order }) => order.replicationId !== replicationId || order.offset > offset);
  machine.copies = [copy, ...others];
  return older.filter((old) => !machine.copies.includes(old));
}
