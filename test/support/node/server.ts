import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { type AppendOnly, endFirstAof, leaveFiles, withoutAof } from './append-only.ts';
import type { Data } from './history.ts';
import { continued, emptyData, isPart } from './history.ts';
import { freshGuard, type Linked } from './sim-guard.ts';
import { intact, resetCounters, type SimIntegrity } from './sim-integrity.ts';
import { afterStart, beforeCleanStop, type SimHook } from './start-hook.ts';

/** A controller's connection as the server knows it. It stays until the server ends it, however dead the other side is. */
export interface ServerConnection {
  readonly id: number;
  /** The controller has closed it, and the server has not noticed. */
  isHalfOpen?: boolean;
  name: string;
  /** Notifies the other side, if it is reachable, that the connection has closed. */
  readonly onEnd: () => void;
}

/** One simulated Redis server: what it holds, which primary it has, what it would come back with. */
export interface Server extends Linked, AppendOnly {
  readonly name: string;
  /**
   * loading: it reads its data set from disk. hung: it answers nobody, since it was stopped short (SIGSTOP, a dead
   * disk), or works on one command, one script, or the last save before its end.
   */
  process: 'running' | 'crashed' | 'stopped' | 'hung' | 'loading';
  /** What it hangs in, and since when. */
  hung: {
    readonly by: 'nothing' | 'command' | 'script' | 'lastSave';
    readonly since: number;
    /** A script that has written something cannot be ended. */
    readonly hasWritten: boolean;
  };
  /** Processor time (s) that it had used by then (ms), and what it uses since, as a share of one processor. */
  load: { readonly usedSeconds: number; readonly at: number; readonly share: number };
  /** How long (ms) it takes to load its data set, and when that is done. */
  loadMs: number;
  loadedAt: number;
  role: 'primary' | 'replica';
  of: string | undefined;
  data: Data;
  /** Keys that it dropped while loading, which moves no offset. */
  expiredKeys: number;
  /** master_replid2 and second_repl_offset. */
  former: { readonly id: string; readonly end: number } | undefined;
  link: 'up' | 'down' | 'syncing';
  syncDoneAt: number;
  /** What is on its way from its primary. */
  coming: { readonly data: Data; readonly due: number } | undefined;
  heardAt: number;
  /** When a controller last asked it something. */
  askedAt: number;
  /** When the link was lost; undefined: never up since the server started or was given its primary (Redis says -1). */
  linkLostAt: number | undefined;
  pausedUntil: number;
  /** Until then (ms) it gets no link to its primary. */
  linksAgainAt: number;
  /** Until then (ms) it does nothing at all, as a replica. */
  stalledUntil: number;
  /** Its maxmemory is less than its data takes: as a primary it evicts. */
  isTooSmall: boolean;
  /** When somebody last changed how it is set up. */
  changedAt: number;
  /** Its last save has failed. */
  isDiskFailing: boolean;
  /** The same, with stop-writes-on-bgsave-error: it answers writes with MISCONF. A restart forgets that. */
  isDiskBlocking: boolean;
  /** No BGSAVE succeeds. */
  savesFail: boolean;
  integrity: SimIntegrity;
  /** Somebody started it by hand: its unit is stopped. */
  isOutsideUnit: boolean;
  /** Since when (ms) a replica has been attached that is not in the spec. */
  strangerSince: number | undefined;
  /** How long (ms) it takes to write a snapshot. */
  saveMs: number;
  /** Takes nothing from its primary for now. */
  lagging: boolean;
  /** It was lagging when it last heard its primary, so it has had no chance to catch up. */
  isBehindSlowLink: boolean;
  savedRole: { role: 'primary' | 'replica'; of: string | undefined };
  hook: SimHook | undefined;
  /** The data set on its disk. */
  snapshot: Data;
  /** The snapshot that is being written. */
  saving: { readonly data: Data; readonly doneAt: number } | undefined;
  config: Record<string, string>;
  /** Whether CONFIG REWRITE comes through. */
  isConfigWritable: boolean;
  savedConfig: Record<string, string>;
  /** When each of its replicas last acknowledged to it. */
  readonly acknowledgedAt: Map<string, number>;
  endedAt: number;
  /** Until then it goes by how many replicas it had when it was stopped short: its cron counts them once a second. */
  countsAgainAt: number;
  /** Since when it has run without a break. */
  runsSince: number;
  incarnation: number;
  readonly connections: Map<number, ServerConnection>;
  /** The connections of its node's watchdog: `understudy-fence` and `understudy-watchdog`. */
  readonly keptByWatchdog: Set<'waker' | 'rest'>;
  /** An application has leaked connections up to `maxclients`, and takes each one that becomes free. */
  isFull: boolean;
  /** It is reached through a tunnel on its machine, which accepts a connection even without Redis, and closes it. */
  hasTunnel: boolean;
  /** At `maxclients` it closes a new connection without a reply. */
  hasTls: boolean;
  /** `rejected_connections`. The application goes on trying, so it grows with each probe of a full server. */
  rejected: number;
  /** The highest epoch that a port without connections has announced. */
  claimed: number;
  /** Up to when its clients' writes are counted in. */
  wroteAt: number;
  /** Who made it the primary that it is. */
  raisedBy: 'controller' | 'somebodyElse';
  raisedAt: number;
}

export const snapshotFile = '/var/lib/redis/dump.rdb';

/** Of one processor, by a server that does its ordinary work. */
const ordinaryShare = 0.05;

const defaults = {
  'repl-ping-replica-period': '10',
  'min-replicas-to-write': fenceValues.off,
  'min-replicas-max-lag': '10',
  'replica-read-only': 'yes',
  'tcp-keepalive': '300',
  'repl-backlog-ttl': '3600',
};

export function freshServer(name: string, now: number): Server {
  return {
    name,
    ...freshGuard,
    process: 'running',
    hung: { by: 'nothing', since: 0, hasWritten: false },
    load: { usedSeconds: 0, at: now, share: ordinaryShare },
    loadMs: 0,
    loadedAt: 0,
    role: 'primary',
    of: undefined,
    data: emptyData(`${name}-0`),
    expiredKeys: 0,
    former: undefined,
    link: 'down',
    syncDoneAt: 0,
    coming: undefined,
    heardAt: 0,
    askedAt: Number.NEGATIVE_INFINITY,
    linkLostAt: undefined,
    pausedUntil: 0,
    linksAgainAt: 0,
    stalledUntil: 0,
    isTooSmall: false,
    changedAt: now,
    isDiskFailing: false,
    isDiskBlocking: false,
    savesFail: false,
    integrity: intact,
    isOutsideUnit: false,
    strangerSince: undefined,
    saveMs: 300,
    lagging: false,
    isBehindSlowLink: false,
    savedRole: { role: 'primary', of: undefined },
    hook: undefined,
    ...withoutAof,
    snapshot: emptyData(`${name}-0`),
    saving: undefined,
    config: { ...defaults },
    isConfigWritable: true,
    savedConfig: { ...defaults },
    acknowledgedAt: new Map(),
    endedAt: 0,
    countsAgainAt: 0,
    runsSince: now,
    incarnation: 0,
    connections: new Map(),
    keptByWatchdog: new Set(),
    isFull: false,
    hasTunnel: false,
    hasTls: false,
    rejected: 0,
    claimed: 0,
    wroteAt: now,
    raisedBy: 'somebodyElse',
    raisedAt: now,
  };
}

/** So long after the last word of a client that cannot be reached its server ends the connection (redis.conf: tcp-keepalive). */
export const deadPeerMs = ({ config }: Server): number => Number(config['tcp-keepalive']) * 2_000;

/** redis.conf, min-replicas-to-write: a replica counts while its last word is no older than min-replicas-max-lag. */
export function writesEndAt(server: Server): number {
  if (server.process !== 'running' || server.role !== 'primary' || server.isDiskBlocking) return 0;
  const wanted = Number(server.config['min-replicas-to-write']);
  if (wanted === 0 || server.config['min-replicas-max-lag'] === '0') return Number.POSITIVE_INFINITY;
  // A second primary is made to wait for more replicas than there are.
  if (wanted > 1 && wanted > server.acknowledgedAt.size) return 0;
  const patienceMs = (Number(server.config['min-replicas-max-lag']) + 1) * 1000;
  let last = Number.NEGATIVE_INFINITY;
  for (const at of server.acknowledgedAt.values()) last = Math.max(last, at);
  return Math.max(last + patienceMs, server.countsAgainAt);
}

/** What was under way by itself and is done now: the data set is loaded, a snapshot is written. */
export function finish(server: Server, now: number): void {
  endSave(server, now);
  endFirstAof(server, now);
  if (server.process === 'loading' && now >= server.loadedAt) server.process = 'running';
}

/** It refuses all writes for want of a replica. */
export const isShut = (server: Server, now: number): boolean => now >= writesEndAt(server);

export function takesWrites(server: Server, now: number): boolean {
  return server.pausedUntil <= now && now < writesEndAt(server);
}

/** PSYNC: whether `replica` can go on from `source` without a full resync (redis: masterTryPartialResynchronization). */
export function canContinue(replica: Server, source: Server): boolean {
  if (replica.integrity.damage === 'emptied') return false;
  const own = replica.data.segment.id;
  if (own === source.data.segment.id) return replica.data.offset <= source.data.offset;
  return source.former?.id === own && replica.data.offset + 1 <= source.former.end;
}

/** REPLICAOF NO ONE: a new history that continues the old one up to here. */
export function raise(server: Server, id: string): void {
  const { segment, offset } = server.data;
  server.role = 'primary';
  server.of = undefined;
  server.link = 'down';
  server.coming = undefined;
  server.acknowledgedAt.clear();
  server.former = { id: segment.id, end: offset + 1 };
  server.data = continued(server.data, id);
}

/** REPLICAOF host port: the data stays until the first sync. */
export function demote(server: Server, of: string): void {
  if (server.role === 'replica' && server.of === of) return;
  server.role = 'replica';
  server.of = of;
  server.link = 'down';
  server.coming = undefined;
  server.linkLostAt = undefined;
  server.acknowledgedAt.clear();
}

/** The file replaces the previous one when it is whole. Redis reports a failure until a save succeeds. */
export function endSave(server: Server, now: number): void {
  if (server.saving === undefined || now < server.saving.doneAt) return;
  if (!server.savesFail) server.snapshot = server.saving.data;
  server.isDiskFailing = server.savesFail;
  server.saving = undefined;
}

/**
 * The process ends; memory is lost. A clean stop saves first, as Redis does on SHUTDOWN with save points; an append-only
 * file holds all in any case.
 */
export function endProcess(server: Server, how: 'crashed' | 'stopped', now: number): void {
  if (server.process === 'crashed' || server.process === 'stopped') return;
  endSave(server, now);
  if (how === 'stopped') beforeCleanStop(server);
  if (how === 'stopped') server.snapshot = server.data;
  leaveFiles(server);
  server.process = how;
  server.saving = undefined;
  server.endedAt = now;
  server.pausedUntil = 0;
  server.isDiskBlocking = false;
  server.claimed = 0;
  server.countsAgainAt = 0;
  server.acknowledgedAt.clear();
  server.coming = undefined;
  dropClients(server);
  const connections = [...server.connections.values()];
  server.connections.clear();
  for (const connection of connections) connection.onEnd();
}

/** CLIENT KILL TYPE normal, apart from the controllers' connections. The leaked ones end too. */
export function dropClients(server: Server): void {
  server.keptByWatchdog.clear();
  server.isFull = false;
}

/** Whether it serves a new connection now. Those that it has go on at `maxclients`. */
export const admits = ({ process, isFull }: Server): boolean =>
  (process === 'running' || process === 'loading') && !isFull;

/** It is at `maxclients`, and neither a controller nor the waker has a connection. */
export const admitsNobody = ({ isFull, keptByWatchdog, connections }: Server): boolean =>
  isFull && !keptByWatchdog.has('waker') && [...connections.values()].every(({ isHalfOpen }) => isHalfOpen);

/** How long (ms) a script keeps the others waiting before Redis replies BUSY (redis.conf: busy-reply-threshold). */
const busyAfterMs = 5_000;

/** A script has run for so long that every command is answered with BUSY. */
export function isBusy({ process, hung }: Server, now: number): boolean {
  return process === 'hung' && hung.by === 'script' && now - hung.since >= busyAfterMs;
}

/** Whether it ends what it is asked on the wire: a process that hangs leaves it lying. */
export function hears(server: Server, now: number): boolean {
  return server.process === 'running' || server.process === 'loading' || isBusy(server, now);
}

/** By an operator's REPLICAOF NO ONE. A replication ID that began at a start carries the server's name instead. */
export const isPromotedByHand = ({ name, role, raisedBy, data }: Server): boolean =>
  role === 'primary' && raisedBy === 'somebodyElse' && !data.segment.id.startsWith(`${name}-`);

/** A process of it is there. */
export const isThere = ({ process }: Server): boolean => process !== 'crashed' && process !== 'stopped';

/** It works on something, and hears nobody until that is done. */
export function hang(
  server: Server,
  { by, hasWritten = false }: { by: Server['hung']['by']; hasWritten?: boolean },
  now: number,
): void {
  server.process = 'hung';
  server.hung = { by, since: now, hasWritten };
  server.load = { usedSeconds: cpuSecondsOf(server, now), at: now, share: by === 'nothing' ? 0 : 1 };
}

/** What it hung in is over. */
export function goOn(server: Server, now: number): void {
  if (server.process !== 'hung') return;
  server.process = 'running';
  server.runsSince = now;
  server.load = { usedSeconds: cpuSecondsOf(server, now), at: now, share: ordinaryShare };
}

/** A process that works uses its processor; one that was stopped short (SIGSTOP, a dead disk) does not. */
export function cpuSecondsOf({ load: { usedSeconds, at, share } }: Server, now: number): number {
  return usedSeconds + ((now - at) / 1000) * share;
}

/** The process starts with its saved role and last snapshot. A primary always gets a new replication id. */
export function startProcess(server: Server, now: number): void {
  if (isThere(server)) return;
  server.incarnation += 1;
  resetCounters(server);
  server.isDiskFailing &&= server.savesFail;
  server.process = server.loadMs > 0 ? 'loading' : 'running';
  server.loadedAt = now + server.loadMs;
  server.runsSince = server.loadedAt;
  server.load = { usedSeconds: 0, at: now, share: ordinaryShare };
  server.role = server.savedRole.role;
  server.of = server.savedRole.of;
  server.link = 'down';
  server.linkLostAt = undefined;
  server.heardAt = 0;
  server.wroteAt = server.loadedAt;
  server.config = { ...server.savedConfig };
  server.guard = server.savedGuard;
  server.raisedBy = 'somebodyElse';
  server.raisedAt = now;
  const kept = server.snapshot;
  // Empty data of a history that the server never had stands for a missing file.
  const hasFile = kept.offset > 0 || isPart(kept.segment, server.data);
  server.former = undefined;
  server.data = kept;
  if (server.appendOnly) {
    // Redis 7.0.15: a new id, no previous one, offset 0, whatever the role.
    server.data = continued(kept, `${server.name}-aof${server.incarnation}`, kept.offset);
  } else if (server.role === 'primary') {
    // Without a snapshot there is nothing to go on from.
    if (hasFile) server.former = { id: kept.segment.id, end: kept.offset + 1 };
    server.data = continued(kept, `${server.name}-run${server.incarnation}`);
  }
  afterStart(server, hasFile && !server.appendOnly ? kept : undefined);
}
