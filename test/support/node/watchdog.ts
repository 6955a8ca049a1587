import type { LeaseOptions } from '../../../controller/ports/host.ts';
import {
  awakeFence,
  fenceDelayMs,
  fenceValues,
  requiredReplicas,
} from '../../../reconcilers/facts/closed-to-writes.ts';
import type { LeaseView } from '../../../reconcilers/facts/observation.ts';
import { endingMs, leaseExtensionMs, leaseTimes } from '../../../reconcilers/fencing/watchdog-times.ts';
import type { Machine } from './machine.ts';
import { admits, dropClients, endProcess, isShut, isThere, type Server } from './server.ts';
import { isPastGate, terminate } from './unit.ts';
import { connectWaker, freshWatchdog, rest, sample, watchdogRestartMs } from './watchdog-process.ts';

/** What the watchdog of a node (deploy/node/watchdog) goes by. */
export interface WatchdogNode {
  readonly machine: Machine;
  readonly server: Server;
  /** When (ms) a replica of the group last acknowledged. */
  readonly heardAt: number;
  /** The group's other servers that this node reaches. */
  readonly peers: () => readonly Server[];
  /** How many other nodes the group has. */
  readonly peerCount: number;
  readonly now: number;
}

/** A controller's connection counts until it has been idle for this long (ms). */
export const controllerIdleMs = 3_000;

/** The watchdog's min-replicas-to-write. A controller closes a second primary with more. */
export const watchdogFence = Number(fenceValues.closedByWatchdog);

const isPrimary = ({ process, role }: Server): boolean => process === 'running' && role === 'primary';

export const hasWatchdog = ({ machine, now }: WatchdogNode): boolean =>
  machine.leaseUntil !== undefined && now >= machine.watchdog.startsAt;

/** The process ends with its waker and their connections. A waker that still has its connection wakes the write fence first. */
function replaceWatchdog(node: WatchdogNode, startsAt: number): void {
  const { machine, server } = node;
  const { sampledAt, sampledId } = machine.watchdog;
  if (hasWaker(node) && server.role === 'primary') {
    Object.assign(server.config, awakeFence);
    machine.hasPromised = false;
    noteFence(node);
  }
  server.keptByWatchdog.clear();
  machine.watchdog = { ...freshWatchdog(startsAt, sampledAt), sampledId };
  if (machine.suspended !== undefined) machine.suspended.resumeAt = undefined;
}

/** `systemctl restart`, by the node script's `arm` or by anybody else. */
export function restartWatchdog(node: WatchdogNode): void {
  replaceWatchdog(node, node.now);
  if (node.machine.leaseUntil !== undefined) connect(node, node.machine.leaseUntil);
}

/** `systemctl stop`. Probes then show no lease. */
export function stopWatchdog(node: WatchdogNode): void {
  replaceWatchdog(node, node.now);
  node.machine.leaseUntil = undefined;
  node.machine.renewed = undefined;
}

/** SIGKILL of its main process. */
export function killWatchdog(node: WatchdogNode): void {
  replaceWatchdog(node, node.now + watchdogRestartMs);
  node.machine.watchdog.lostWakerByKill = true;
}

/** SIGKILL of all its processes at once, so that none can wake the write fence. */
export function killWatchdogUnit(node: WatchdogNode): void {
  node.server.keptByWatchdog.clear();
  killWatchdog(node);
}

function connect(node: WatchdogNode, leaseUntil: number): void {
  const { machine, server, now } = node;
  if (machine.wakesFence && machine.findsNoRedis !== true) {
    connectWaker(machine.watchdog, server, now);
    rest(server, leaseUntil - now);
  }
  sample(machine.watchdog, node, reachesRedis(node));
}

const hasWaker = ({ machine, server }: WatchdogNode): boolean =>
  machine.wakesFence && server.keptByWatchdog.has('waker');

/** Over a new connection, or over the waker's. */
const reachesRedis = (node: WatchdogNode): boolean =>
  node.machine.findsNoRedis !== true &&
  (admits(node.server) || (hasWaker(node) && node.server.process === 'running'));

/** Its waker sees a primary at maxclients that refuses writes, and has no replica. */
function isStranded(node: WatchdogNode): boolean {
  const { server, now } = node;
  const isHeard = [...server.acknowledgedAt.values()].some((at) => now < at + aloneAfterMs);
  const isSeen = hasWaker(node) && isPrimary(server);
  return isSeen && server.isFull && !isHeard && isShut(server, now);
}

/** Over the waker's connection, which is the only one that stays. */
export function makeRoom(node: WatchdogNode): void {
  if (!isStranded(node)) return;
  dropClients(node.server);
  node.server.keptByWatchdog.add('waker');
}

function noteFence({ machine, server, now }: WatchdogNode): void {
  if (server.process !== 'running') return;
  machine.lastFence = { incarnation: server.incarnation, at: now, isAwake: requiredReplicas(server) > 0 };
}

function lastFenceView(node: WatchdogNode): Pick<LeaseView, 'lastFence'> {
  const { machine, server } = node;
  const { lastFence } = machine;
  if (hasWaker(node) || !isThere(server) || server.isOutsideUnit) return {};
  if (lastFence?.incarnation !== server.incarnation) return {};
  return { lastFence: { at: (lastFence.at - machine.boot.at) / 1000, isAwake: lastFence.isAwake } };
}

/** Whether `stop-full` sends its signal. The host cannot see whether Redis accepts writes. */
export function mayStopFull(node: WatchdogNode): boolean {
  const { server, peers, now } = node;
  const mayReplicate = ({ isFull, link, heardAt, process }: Server): boolean =>
    process === 'running' && (isFull || (link === 'up' && now - heardAt < fenceDelayMs));
  return lastFenceView(node).lastFence !== undefined && !admits(server) && !peers().some(mayReplicate);
}

/** A Redis that cannot save goes on. */
export function stopFull({ machine, server, now }: WatchdogNode): void {
  if (server.savesFail || server.process !== 'running') return;
  machine.stoppedFull = server.incarnation;
  endProcess(server, 'stopped', now);
}

export const hasStoppedFull = (machine: Machine, server: Server): boolean =>
  machine.stoppedFull === server.incarnation && !isThere(server);

/** A hold on the write fence begins the promise, and a renewal that finds no waker ends it. */
export function notePromise(node: WatchdogNode, { holdsFence }: LeaseOptions): void {
  if (!hasWaker(node)) node.machine.hasPromised = false;
  else if (holdsFence) node.machine.hasPromised = true;
}

export const hasStoppedRedis = (machine: Machine, server: Server): boolean =>
  machine.stoppedRedis === server.incarnation && !isThere(server);

/** A renewal is an absolute time: one that comes late lasts no longer than it was meant to. */
export function renew(machine: Machine, lease: LeaseOptions, at: { askedAt: number; now: number }): void {
  if (lease.seconds === 0) {
    machine.leaseUntil = undefined;
    machine.renewed = undefined;
    return;
  }
  if (lease.epoch < machine.epoch) return;
  // The adapter arms no node that is leaving.
  const canArm = machine.shutdown === undefined || machine.leaving === undefined;
  if (machine.leaseUntil === undefined && !canArm) return;
  const forMs = lease.seconds * 1000;
  const longUntil = machine.leaseUntil === undefined ? 0 : (machine.longLeaseUntil ?? 0);
  if (!lease.isLong) machine.longLeaseUntil = Math.min(at.now, at.askedAt + forMs);
  else if (at.now < longUntil || at.askedAt >= longUntil)
    machine.longLeaseUntil = Math.max(longUntil, at.askedAt + leaseTimes.longLeaseMs);
  machine.leaseUntil = Math.max(machine.leaseUntil ?? 0, at.askedAt + forMs);
  machine.leaseSeconds = lease.seconds;
  machine.renewed = { at: at.now, forMs };
  if (lease.holdsFence) machine.fenceHeldUntil = at.askedAt + leaseTimes.fenceHoldMs;
}

/** Until when a replica extends the lease. */
function extendedUntil(node: WatchdogNode): number {
  const { machine } = node;
  const heardAt = Math.min(node.heardAt, machine.watchdog.sampledAt);
  const { leaseSeconds: seconds, leaseUntil: endsAt = 0, killAfterSeconds } = machine;
  return heardAt + leaseExtensionMs({ seconds, endsAt, killAfterSeconds }, heardAt);
}

const isExtended = (node: WatchdogNode): boolean => isPrimary(node.server) && node.now < extendedUntil(node);

/** Without programs, only the start record tells the watchdog that its node is the primary. */
const knowsItsRole = ({ machine, server }: WatchdogNode): boolean =>
  machine.units.size > 0 || server.savedRole.role === 'primary';

export function leaseView(node: WatchdogNode): LeaseView {
  const { leaseUntil, killAfterSeconds, isSupported } = node.machine;
  if (leaseUntil === undefined || !hasWatchdog(node)) return { state: 'absent' };
  const isLong = node.now < (node.machine.longLeaseUntil ?? 0);
  const script = {
    isLong,
    ...(!isSupported && { script: 'unsupported' as const }),
    ...(hasWaker(node) && node.server.process === 'running' && { wakesFence: true }),
    ...(node.machine.findsNoRedis === true && { findsNoRedis: true }),
    ...(isStranded(node) && { isStranded: true }),
    ...lastFenceView(node),
    ...(knowsItsRole(node) && { stopsRedis: true }),
    killAfterSeconds,
  };
  if (node.now < leaseUntil || isLong) return { state: 'armed', ...script };
  return { state: isExtended(node) ? 'carryingOn' : 'expired', ...script };
}

/** Without haste, the watchdog acts at the last moment that it may: what holds then holds for any earlier one. */
export function runWatchdog(node: WatchdogNode): void {
  const { machine, server, now } = node;
  const { leaseUntil, leaseSeconds: seconds, killAfterSeconds, watchdogHaste } = machine;
  if (leaseUntil === undefined || !hasWatchdog(node) || now < machine.watchdogResumesAt) return;
  connect(node, leaseUntil);
  if (!machine.isSupported) return;
  if (hasWaker(node)) wakeFence(node);
  else keepPromise(node);
  if (hasWaker(node)) noteFence(node);
  const graceMs = Math.max(0, endingMs({ seconds, killAfterSeconds }) - watchdogHaste);
  const isClosed = Number(server.config['min-replicas-to-write']) === watchdogFence;
  if (admits(server) && server.role === 'replica' && now < (machine.longLeaseUntil ?? 0))
    machine.longLeaseUntil = now;
  const endsAt = Math.max(leaseUntil, machine.longLeaseUntil ?? 0, extendedUntil(node));
  machine.watchdog.hasExpired = now >= endsAt + graceMs;
  if (machine.watchdog.hasExpired) fenceSelf(node);
  else if (isClosed && isExtended(node) && reachesRedis(node))
    server.config['min-replicas-to-write'] = fenceValues.fenced;
}

/** A lag above 2 s, and half a second until the next check (deploy/node/watchdog/dormant-fence.sh). */
const aloneAfterMs = 3_500;

function wakeFence({ machine, server, now }: WatchdogNode): void {
  const earlyMs = Math.min(machine.watchdogHaste, leaseTimes.slackMs);
  const isHeld = now < machine.fenceHeldUntil + leaseTimes.slackMs - earlyMs;
  const isHeard = [...server.acknowledgedAt.values()].some((at) => now < at + aloneAfterMs - earlyMs);
  if (isPrimary(server) && !isHeld && !isHeard) Object.assign(server.config, awakeFence);
}

/** Nobody is promoted while a replica hears this node, or every other node is a replica that is linked or has no controller. */
function mayBeReplaced({ server, peers, peerCount, now }: WatchdogNode): boolean {
  const replicas = peers().filter((peer) => admits(peer) && peer.role === 'replica');
  const linked = replicas.filter(({ link, heardAt }) => link === 'up' && now - heardAt <= linkedMs);
  if (linked.some(({ of }) => of === server.name)) return false;
  const staying = replicas.filter((peer) => linked.includes(peer) || now - peer.askedAt >= controllerIdleMs);
  return staying.length < peerCount;
}

const linkedMs = 2_000;
/** How long (ms) a watchdog without a waker goes without a replica, and then asks its peers. */
const unheardMs = 3_000;
const askingMs = 1_200;

/** A promotion may rely on the waker, which cannot connect. So Redis is stopped before the end of the lease. */
function keepPromise(node: WatchdogNode): void {
  const { machine, server, now } = node;
  if (machine.hasPromised !== true || admits(server)) return;
  const { sampledAt, startsAt } = machine.watchdog;
  const heardAt = Math.min(node.heardAt, sampledAt);
  if (now >= Math.max(machine.fenceHeldUntil, heardAt + unheardMs, startsAt) + askingMs) stopRedis(node);
}

function stopRedis(node: WatchdogNode): void {
  const { machine, server, now } = node;
  if (!machine.hasRedisUnit || server.isOutsideUnit || server.process !== 'running') return;
  // The node goes by its start record, since Redis cannot be asked.
  if (server.savedRole.role !== 'primary' || !mayBeReplaced(node)) return;
  machine.stoppedRedis = server.incarnation;
  endProcess(server, 'stopped', now);
}

function noteRefusal({ machine: { boot }, server, now }: WatchdogNode): void {
  const until = (now - boot.at) / 1000;
  const goesOn = Number(server.config['min-replicas-to-write']) === watchdogFence;
  boot.refusal = { from: (goesOn ? boot.refusal?.from : undefined) ?? until, until };
}

function fenceSelf(node: WatchdogNode): void {
  const { machine, server, now } = node;
  const permitted = [...machine.units].filter(([, unit]) => isPastGate(unit) && unit.state !== 'stopping');
  if (permitted.length > 0) machine.boot.stoppedAt = now;
  if (permitted.length > 0)
    machine.suspended = { units: permitted.map(([name]) => name), leaseUntil: machine.leaseUntil };
  for (const unit of machine.units.values()) if (isPastGate(unit)) terminate(unit);
  if (!reachesRedis(node)) {
    stopRedis(node);
    return;
  }
  // A controller that reaches Redis decides for itself.
  if (!isPrimary(server) || now - server.askedAt < leaseTimes.heardMs) return;
  const isClosed = Number(server.config['min-replicas-to-write']) > watchdogFence;
  if (isClosed) return;
  noteRefusal(node);
  Object.assign(
    server.config,
    { 'min-replicas-to-write': String(watchdogFence) },
    machine.wakesFence && awakeFence,
  );
}
