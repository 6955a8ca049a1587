import type { LeaseTerms } from '../../../controller/ports/host.ts';
import { awakeFence, fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { LeaseView } from '../../../reconcilers/facts/observation.ts';
import { endingMs, leaseTimes, replicaPatienceMs } from '../../../reconcilers/fencing/watchdog-times.ts';
import type { Machine } from './machine.ts';
import { admits, type Server } from './server.ts';
import { isPastGate, terminate } from './unit.ts';
import { connectWaker, freshWatchdog, rest, sample, watchdogRestartMs } from './watchdog-process.ts';

/** What the watchdog of a node (deploy/node/watchdog) goes by. */
export interface Watched {
  readonly machine: Machine;
  readonly server: Server;
  /** When (ms) a replica of the group last acknowledged. */
  readonly heardAt: number;
  /** The group's other servers that this node reaches. */
  readonly peers: () => readonly Server[];
  readonly now: number;
}

/** The watchdog's min-replicas-to-write. A controller closes a second primary with more. */
export const watchdogFence = Number(fenceValues.closedByWatchdog);

const isPrimary = ({ process, role }: Server): boolean => process === 'running' && role === 'primary';

export const hasWatchdog = ({ machine, now }: Watched): boolean =>
  machine.leaseUntil !== undefined && now >= machine.watchdog.startsAt;

/** The process ends with its waker and their connections. Neither wakes the write fence first. */
function replaceWatchdog({ machine, server }: Watched, startsAt: number): void {
  server.keptByWatchdog.clear();
  machine.watchdog = freshWatchdog(startsAt, machine.watchdog.sampledAt);
  if (machine.suspended !== undefined) machine.suspended.resumeAt = undefined;
}

/** `systemctl restart`, by the node script's `arm` or by anybody else. */
export function restartWatchdog(watched: Watched): void {
  replaceWatchdog(watched, watched.now);
  if (watched.machine.leaseUntil !== undefined) connect(watched, watched.machine.leaseUntil);
}

export function killWatchdog(watched: Watched): void {
  replaceWatchdog(watched, watched.now + watchdogRestartMs);
}

function connect(watched: Watched, leaseUntil: number): void {
  const { machine, server, now } = watched;
  if (machine.wakesFence) {
    connectWaker(machine.watchdog, server, now);
    rest(server, leaseUntil - now);
  }
  sample(machine.watchdog, watched);
}

const hasWaker = ({ machine, server }: Watched): boolean =>
  machine.wakesFence && server.keptByWatchdog.has('waker');

/** A renewal is an absolute time: one that comes late lasts no longer than it was meant to. */
export function renew(machine: Machine, lease: LeaseTerms, at: { askedAt: number; now: number }): void {
  if (lease.seconds === 0) {
    machine.leaseUntil = undefined;
    machine.renewed = undefined;
    return;
  }
  if (lease.epoch < machine.epoch) return;
  const forMs = lease.seconds * 1000;
  machine.leaseUntil = Math.max(machine.leaseUntil ?? 0, at.askedAt + forMs);
  machine.leaseSeconds = lease.seconds;
  machine.renewed = { at: at.now, forMs };
  if (lease.holdsFence) machine.fenceHeldUntil = at.askedAt + leaseTimes.fenceHoldMs;
}

/** Until when a replica extends the lease. */
function extendedUntil(watched: Watched): number {
  const { machine } = watched;
  const heardAt = Math.min(watched.heardAt, machine.watchdog.sampledAt);
  const { leaseSeconds: seconds, leaseUntil: endsAt = 0, killAfterSeconds } = machine;
  return heardAt + replicaPatienceMs({ seconds, endsAt, killAfterSeconds }, heardAt);
}

const isExtended = (watched: Watched): boolean =>
  isPrimary(watched.server) && watched.now < extendedUntil(watched);

export function leaseView(watched: Watched): LeaseView {
  const { leaseUntil, killAfterSeconds, refusesAll } = watched.machine;
  if (leaseUntil === undefined || !hasWatchdog(watched)) return { state: 'absent' };
  const script = {
    ...(refusesAll && { refusesAll }),
    ...(hasWaker(watched) && watched.server.process === 'running' && { wakesFence: true }),
    ...(killAfterSeconds !== undefined && { killAfterSeconds }),
  };
  if (watched.now < leaseUntil) return { state: 'armed', ...script };
  return { state: isExtended(watched) ? 'carryingOn' : 'expired', ...script };
}

/** Without haste, the watchdog acts at the last moment that it may: what holds then holds for any earlier one. */
export function runWatchdog(watched: Watched): void {
  const { machine, server, now } = watched;
  const { leaseUntil, leaseSeconds: seconds, killAfterSeconds, watchHaste } = machine;
  if (leaseUntil === undefined || !hasWatchdog(watched) || now < machine.watchdogResumesAt) return;
  connect(watched, leaseUntil);
  if (hasWaker(watched)) wakeFence(watched);
  const graceMs = Math.max(0, endingMs({ seconds, killAfterSeconds }) - watchHaste);
  const isClosed = Number(server.config['min-replicas-to-write']) === watchdogFence;
  machine.watchdog.hasExpired = now >= Math.max(leaseUntil, extendedUntil(watched)) + graceMs;
  if (machine.watchdog.hasExpired) fenceSelf(watched);
  else if (isClosed && isExtended(watched) && admits(server))
    server.config['min-replicas-to-write'] = fenceValues.fenced;
}

/** A lag above 2 s, and half a second until the next check (deploy/node/watchdog/dormant-fence.sh). */
const aloneAfterMs = 3_500;

function wakeFence({ machine, server, now }: Watched): void {
  const earlyMs = Math.min(machine.watchHaste, leaseTimes.slackMs);
  const isHeld = now < machine.fenceHeldUntil + leaseTimes.slackMs - earlyMs;
  const isHeard = [...server.acknowledgedAt.values()].some((at) => now < at + aloneAfterMs - earlyMs);
  if (isPrimary(server) && !isHeld && !isHeard) Object.assign(server.config, awakeFence);
}

function fenceSelf({ machine, server, now }: Watched): void {
  const permitted = [...machine.units].filter(([, unit]) => isPastGate(unit) && unit.state !== 'stopping');
  if (permitted.length > 0)
    machine.suspended = { units: permitted.map(([name]) => name), leaseUntil: machine.leaseUntil };
  for (const unit of machine.units.values()) if (isPastGate(unit)) terminate(unit);
  // Closing Redis takes a new connection, also beside a waker.
  if (!admits(server)) return;
  // A controller that reaches Redis decides for itself.
  if (!isPrimary(server) || now - server.askedAt < leaseTimes.heardMs) return;
  const isClosed = Number(server.config['min-replicas-to-write']) > watchdogFence;
  if (!machine.refusesAll) server.config['min-replicas-to-write'] = fenceValues.fenced;
  else if (!isClosed)
    Object.assign(
      server.config,
      { 'min-replicas-to-write': String(watchdogFence) },
      machine.wakesFence && awakeFence,
    );
}
