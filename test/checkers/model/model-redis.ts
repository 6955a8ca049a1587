import { closedAtStart, fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { freshGuard, type Linked } from '../../support/node/sim-guard.ts';
import { intact, type SimIntegrity } from '../../support/node/sim-integrity.ts';

export interface SimData {
  replicationId: string;
  previousId: string | undefined;
  previousEnd: number | undefined;
  offset: number;
  /** Every write it holds, in order; an acknowledged write is one whose client got the reply. */
  log: readonly number[];
}

/** The model's Redis server: plain data, which is cheap to copy and to compare. */
export interface ModelRedis extends Linked {
  readonly name: string;
  process: 'running' | 'crashed' | 'stopped' | 'hung';
  role: 'primary' | 'replica';
  of: string | undefined;
  data: SimData;
  link: 'up' | 'down' | 'syncing';
  syncDoneAt: number;
  heardAt: number;
  linkLostAt: number;
  pausedUntil: number;
  /** It keeps an append-only file, which holds all writes and names no history. */
  appendOnly: boolean;
  /** The start hook closes it when it starts as a primary. A controller always comes to open it. */
  hasHook: boolean;
  /** Whether CONFIG REWRITE comes through. */
  configWritable: boolean;
  /** Set: the replica takes nothing from its primary for now. */
  lagging: boolean;
  /** What CONFIG REWRITE last wrote. */
  savedRole: { role: 'primary' | 'replica'; of: string | undefined };
  snapshot: SimData;
  config: Record<string, string>;
  savedConfig: Record<string, string>;
  /** When each of its replicas last acknowledged to it. */
  readonly acknowledgedAt: Map<string, number>;
  endedAt: number;
  incarnation: number;
  /** Highest epoch announced by a connection of the controller. */
  claimed: number;
  /** Its link to its primary was up since it was set: until then Redis reports no time for it (-1). */
  wasUp: boolean;
  integrity: SimIntegrity;
  /** Why it answers nobody, while its process is 'hung'; `endlessScript` cannot be ended, since it has written something. */
  stall: 'stuck' | 'command' | 'script' | 'endlessScript' | 'loading';
  stalledAt: number;
  /** When a host first reported the stalled process to a controller. */
  foundAt: number | undefined;
  /** Its host was probed since it began to answer. */
  isNoticed: boolean;
}

const neverStalled = { stall: 'stuck', stalledAt: 0, foundAt: undefined, isNoticed: false } as const;

export const bytesPerWrite = 10;

export function freshData(id: string): SimData {
  return { replicationId: id, previousId: undefined, previousEnd: undefined, offset: 0, log: [] };
}

const defaults = {
  'repl-ping-replica-period': '10',
  'min-replicas-to-write': fenceValues.off,
  'min-replicas-max-lag': '10',
};

/** redis.conf, min-replicas-to-write: a replica counts while its last word is no older than min-replicas-max-lag. */
export function takesWrites(redis: ModelRedis, now: number): boolean {
  if (redis.process !== 'running' || redis.role !== 'primary' || redis.pausedUntil > now) return false;
  const needed = Number(redis.config['min-replicas-to-write']);
  if (needed === 0 || redis.config['min-replicas-max-lag'] === '0') return true;
  const patienceMs = (Number(redis.config['min-replicas-max-lag']) + 1) * 1000;
  return [...redis.acknowledgedAt.values()].filter((at) => now - at < patienceMs).length >= needed;
}

export function freshRedis(name: string): ModelRedis {
  return {
    name,
    ...freshGuard,
    process: 'running',
    role: 'primary',
    of: undefined,
    data: freshData(`${name}-0`),
    link: 'down',
    syncDoneAt: 0,
    heardAt: 0,
    linkLostAt: 0,
    pausedUntil: 0,
    appendOnly: false,
    hasHook: false,
    configWritable: true,
    lagging: false,
    savedRole: { role: 'primary', of: undefined },
    snapshot: freshData(`${name}-0`),
    config: { ...defaults },
    savedConfig: { ...defaults },
    acknowledgedAt: new Map(),
    endedAt: 0,
    incarnation: 0,
    claimed: 0,
    wasUp: false,
    integrity: intact,
    ...neverStalled,
  };
}

/** REPLICAOF NO ONE: a new history that continues the old one up to here. */
export function becomePrimary(redis: ModelRedis, newId: string): void {
  if (redis.role === 'primary') return;
  const { data } = redis;
  redis.role = 'primary';
  redis.of = undefined;
  redis.link = 'down';
  redis.acknowledgedAt.clear();
  redis.data = {
    ...data,
    replicationId: newId,
    previousId: data.replicationId,
    previousEnd: data.offset + 1,
  };
}

/** REPLICAOF host port: the data stays until the first sync. */
export function becomeReplica(redis: ModelRedis, of: string, now: number): void {
  if (redis.role === 'replica' && redis.of === of) return;
  redis.role = 'replica';
  redis.of = of;
  redis.link = 'down';
  redis.linkLostAt = now;
  redis.acknowledgedAt.clear();
}

/** PSYNC: whether `replica` can go on from `primary` without a full resync (redis: masterTryPartialResynchronization). */
export function canContinue(replica: SimData, primary: SimData): boolean {
  if (replica.replicationId === primary.replicationId) return replica.offset <= primary.offset;
  return (
    replica.replicationId === primary.previousId &&
    primary.previousEnd !== undefined &&
    replica.offset + 1 <= primary.previousEnd
  );
}

/** The process ends; memory is lost. A clean stop saves first, as Redis does on SHUTDOWN with save points. */
export function endProcess(redis: ModelRedis, how: 'crashed' | 'stopped', now: number): void {
  if (redis.process === 'crashed' || redis.process === 'stopped') return;
  if (how === 'stopped' || redis.appendOnly) redis.snapshot = redis.data;
  redis.process = how;
  redis.endedAt = now;
  redis.pausedUntil = 0;
  redis.claimed = 0;
  redis.acknowledgedAt.clear();
}

/** The process starts with its saved role and last snapshot. A primary always gets a new replication id. */
export function startProcess(redis: ModelRedis, now: number): void {
  if (redis.process === 'running' || redis.process === 'hung') return;
  redis.incarnation += 1;
  redis.process = 'running';
  redis.role = redis.savedRole.role;
  redis.of = redis.savedRole.of;
  redis.link = 'down';
  redis.linkLostAt = now;
  redis.heardAt = 0;
  redis.config = { ...redis.savedConfig };
  redis.guard = redis.savedGuard;
  if (redis.hasHook && redis.role === 'primary') Object.assign(redis.config, closedAtStart);
  const kept = redis.snapshot;
  if (redis.appendOnly) {
    redis.data = { ...freshData(`${redis.name}-aof${redis.incarnation}`), log: kept.log };
    return;
  }
  const continued = { previousId: kept.replicationId, previousEnd: kept.offset + 1 };
  redis.data =
    redis.role === 'replica'
      ? { ...kept }
      : { ...kept, ...continued, replicationId: `${redis.name}-run${redis.incarnation}` };
}
