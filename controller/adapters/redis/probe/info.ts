import type {
  AttachedReplica,
  PrimaryView,
  RedisData,
  RedisView,
  ReplicaView,
} from '../../../../reconcilers/facts/observation.ts';
import { withoutEmptyBase } from '../../../../reconcilers/lineage/aof-size.ts';
import { type History, historyOf } from '../../../../reconcilers/lineage/history.ts';
import type { ReplicationPosition } from '../../../ports/redis-node.ts';

const parsedFields = [
  'redis_version',
  'valkey_version',
  'redis_mode',
  'server_mode',
  'run_id',
  'config_file',
  'shutdown_in_milliseconds',
  'role',
  'loading',
  'used_memory',
  'maxmemory',
  'mem_not_counted_for_evict',
  'errorstat_OOM',
  'errorstat_READONLY',
  'errorstat_UNDERSTUDYSTOPPING',
  'connected_clients',
  'master_host',
  'master_port',
  'master_link_status',
  'master_link_down_since_seconds',
  'master_last_io_seconds_ago',
  'master_sync_in_progress',
  'master_failover_state',
  'master_replid',
  'master_replid2',
  'master_repl_offset',
  'second_repl_offset',
  'connected_slaves',
  'min_slaves_good_slaves',
  'slave_repl_offset',
  'rdb_changes_since_last_save',
  'rdb_last_save_time',
  'rdb_last_bgsave_time_sec',
  'rdb_saves',
  'rdb_last_load_keys_expired',
  'expired_keys',
  'expired_subkeys',
  'expired_fields',
  'rdb_bgsave_in_progress',
  'rdb_last_bgsave_status',
  'aof_enabled',
  'aof_current_size',
  'aof_base_size',
  'aof_buffer_length',
  'uptime_in_seconds',
  'server_time_usec',
  'loading_start_time',
  'repl_backlog_active',
  'repl_backlog_size',
  'repl_backlog_first_byte_offset',
  'unexpected_error_replies',
  'sync_full',
  'evicted_keys',
  'aof_last_write_status',
  'aof_last_bgrewrite_status',
  'aof_delayed_fsync',
  'aof_rewrites',
  'rejected_connections',
  'aof_rewrite_in_progress',
  'aof_rewrite_scheduled',
  'rdb_current_bgsave_time_sec',
  'aof_current_rewrite_time_sec',
  'module_fork_in_progress',
] as const;

export type InfoField = (typeof parsedFields)[number] | `slave${number}` | `db${number}`;

/** The parsed `field:value` lines of INFO (https://redis.io/docs/latest/commands/info/). */
export type InfoFields = ReadonlyMap<InfoField, string>;

/** Matches the parsed lines. A regex runs natively from the start; a loop stays slow in a mostly idle process. */
const wantedLine = new RegExp(`\\n(${parsedFields.join('|')}|(?:slave|db)\\d+):([^\\r\\n]*)`, 'g');

/** Parses the `parsedFields` out of an INFO reply, and skips the rest of its roughly two hundred lines. */
export function parseInfo(text: string): Map<InfoField, string> {
  const fields = new Map<InfoField, string>();
  // The pattern needs a newline before each field. A real reply starts with a section title, so it has one.
  const lines = text.startsWith('#') ? text : `\n${text}`;
  for (let line = wantedLine.exec(lines); line !== null; line = wantedLine.exec(lines))
    fields.set(line[1] as InfoField, line[2] ?? '');
  return fields;
}

export type NonInfoFacts = Pick<
  RedisData,
  | 'config'
  | 'allSettings'
  | 'users'
  | 'modules'
  | 'otherAgent'
  | 'isStopping'
  | 'hasUnlistedPod'
  | 'priority'
  | 'isUnannounced'
  | 'evictsAsReplica'
  | 'syncsViaDisk'
  | 'usesDualChannel'
  | 'commands'
  | 'replicationLogin'
  | 'password'
  | 'guard'
  | 'certificate'
  | 'clockAheadSeconds'
  | 'deniedCommands'
  | 'renamedCommands'
>;

/**
 * Builds the controller's view of a server from INFO. It is `unusable` without a field that all supported
 * versions have.
 */
export function viewOfInfo(info: InfoFields, otherFacts: NonInfoFacts): RedisView {
  const mode = modeOf(info);
  if (mode !== 'standalone') return { state: 'unusable', detail: `it runs in ${mode} mode` };
  // While a replica loads its primary's snapshot, INFO has all fields. While a server starts, it has not.
  const syncing = info.get('master_sync_in_progress') === '1';
  if (info.get('loading') === '1' && !syncing) return { state: 'loading', ...uptimeWhileStarting(info) };
  const position = positionOfInfo(info);
  const runId = info.get('run_id');
  if (position === undefined || runId === undefined)
    return { state: 'unusable', detail: 'its INFO lacks the role, the run id or the replication offset' };
  const data = dataOf(info, position, runId);
  const replicas = position.role === 'primary' ? attachedReplicas(info) : [];
  if (!Number.isFinite(data.persistentKeys) || replicas.some(isMalformed))
    return { state: 'unusable', detail: 'its INFO has a malformed keyspace or replica line' };
  const role =
    position.role === 'primary'
      ? { role: position.role, replicas, ...backlogOf(info), ...failoverOf(info) }
      : replicaOf(info, syncing);
  // Object.assign would make V8 store so many fields in a hash table, which slows every reader.
  return { ...data, ...otherFacts, ...role };
}

/** A value under construction. Every probe builds a view, and assignments cost a fraction of conditional spreads. */
type Draft<T> = { -readonly [Key in keyof T]: T[Key] };
type InfoData = Draft<Omit<RedisData, keyof NonInfoFacts>> & { readonly state: 'answers' };
type ReplicaData = Draft<Omit<ReplicaView, keyof RedisData | 'state'>>;

function dataOf(info: InfoFields, { replicationId, offset }: ReplicationPosition, runId: string): InfoData {
  const { keys, persistentKeys, expiringHashes } = countKeys(info);
  const oom = info.get('errorstat_OOM');
  // The status of the last write outlasts an AOF that is turned off.
  const isAofFailing =
    info.get('aof_enabled') !== '0' && (info.get('aof_last_write_status') ?? 'ok') !== 'ok';
  const data: InfoData = {
    state: 'answers',
    runId,
    replicationId,
    offset,
    keys,
    persistentKeys,
    clients: uintOf(info, 'connected_clients') ?? 0,
    usedMemoryBytes: uintOf(info, 'used_memory') ?? 0,
    uncountedMemoryBytes: uintOf(info, 'mem_not_counted_for_evict') ?? 0,
    oomErrors: oom === undefined ? 0 : Number(partOf(oom, 'count') ?? 0),
    // Redis refuses writes with MISCONF when one of these is not ok.
    diskFailing: isAofFailing || (info.get('rdb_last_bgsave_status') ?? 'ok') !== 'ok',
  };
  if (isAofFailing) data.isAofFailing = true;
  if (info.has('shutdown_in_milliseconds')) data.isShuttingDown = true;
  if (info.get('aof_rewrite_in_progress') === '1' || info.get('aof_rewrite_scheduled') === '1')
    data.isAofRewriting = true;
  if (info.get('aof_enabled') === '1' && info.get('aof_last_bgrewrite_status') === 'err')
    data.isAofRewriteFailing = true;
  const aofRewrites = info.get('aof_enabled') === '1' ? uintOf(info, 'aof_rewrites') : undefined;
  if (aofRewrites !== undefined) data.aofRewrites = aofRewrites;
  const delayedFsyncs = uintOf(info, 'aof_delayed_fsync');
  if (delayedFsyncs) data.delayedFsyncs = delayedFsyncs;
  const rejectedConnections = uintOf(info, 'rejected_connections');
  if (rejectedConnections) data.rejectedConnections = rejectedConnections;
  const readOnly = info.get('errorstat_READONLY');
  if (readOnly !== undefined) data.readOnlyErrors = Number(partOf(readOnly, 'count') ?? 0);
  const configFile = configFileOf(info);
  if (configFile !== undefined) data.configFile = configFile;
  const maxMemoryBytes = uintOf(info, 'maxmemory');
  if (maxMemoryBytes) data.maxMemoryBytes = maxMemoryBytes;
  const errorReplies = uintOf(info, 'unexpected_error_replies');
  if (errorReplies !== undefined) data.errorReplies = errorReplies;
  const evictedKeys = uintOf(info, 'evicted_keys');
  if (evictedKeys !== undefined) data.evictedKeys = evictedKeys;
  const fullResyncs = uintOf(info, 'sync_full');
  if (fullResyncs !== undefined) data.fullResyncs = fullResyncs;
  const unsavedChanges = uintOf(info, 'rdb_changes_since_last_save');
  if (unsavedChanges !== undefined) data.unsavedChanges = unsavedChanges;
  const lastSave = lastSaveIn(info);
  if (lastSave !== undefined) data.lastSave = lastSave;
  if (expiringHashes) data.expiringHashes = expiringHashes;
  const expiredAtLoad = uintOf(info, 'rdb_last_load_keys_expired') ?? 0;
  if (expiredAtLoad) data.expiredAtLoad = expiredAtLoad;
  const expiredKeys = (uintOf(info, 'expired_keys') ?? 0) + expiredAtLoad;
  if (expiredKeys) data.expiredKeys = expiredKeys;
  const expiredFields = uintOf(info, 'expired_subkeys') ?? uintOf(info, 'expired_fields');
  if (expiredFields) data.expiredFields = expiredFields;
  if (info.get('rdb_bgsave_in_progress') === '1') data.isSaving = true;
  if (info.get('module_fork_in_progress') === '1') data.isModuleForking = true;
  const childSeconds = childSecondsIn(info);
  if (childSeconds) data.childSeconds = childSeconds;
  if (childSeconds !== undefined && childHoldsSockets(version(info).version))
    data.childHasSocketsSeconds = childSeconds;
  return Object.assign(data, version(info), previousHistory(info), appendOnlyFile(info));
}

/** Returns a value that changes with each save: the last save's time, in whole seconds, plus the saves begun (7.0+). */
function lastSaveIn(info: InfoFields): number | undefined {
  const saves = uintOf(info, 'rdb_saves') ?? 0;
  // Redis also sets the time at start-up, so the time alone does not prove a save.
  if (saves === 0 && uintOf(info, 'rdb_last_bgsave_time_sec') === undefined) return undefined;
  return saves + (uintOf(info, 'rdb_last_save_time') ?? 0);
}

/**
 * Returns the age of the fork that writes an RDB (also for a full resync) or rewrites the AOF; undefined if none runs.
 */
export const childSecondsIn = (info: InfoFields): number | undefined =>
  uintOf(info, 'rdb_current_bgsave_time_sec') ?? uintOf(info, 'aof_current_rewrite_time_sec');

/** Whether a fork keeps killed clients' sockets open. Fixed in 7.2 (https://github.com/redis/redis/pull/11376). */
export const childHoldsSockets = (version = ''): boolean => /^Redis (6|7\.0)\./.test(version);

function replicaOf(info: InfoFields, syncing: boolean): ReplicaData {
  const replica: ReplicaData = {
    role: 'replica',
    of: { host: info.get('master_host') ?? '', port: uintOf(info, 'master_port') ?? 0 },
    link: syncing ? 'syncing' : info.get('master_link_status') === 'up' ? 'up' : 'down',
  };
  const lastIoSeconds = uintOf(info, 'master_last_io_seconds_ago');
  if (lastIoSeconds !== undefined) replica.lastIoSeconds = lastIoSeconds;
  const linkDownSeconds = uintOf(info, 'master_link_down_since_seconds');
  if (linkDownSeconds !== undefined) replica.linkDownSeconds = linkDownSeconds;
  if (info.has('slave0')) replica.chained = attachedReplicas(info);
  return Object.assign(replica, backlogFields(info));
}

const isMalformed = ({ port, offset, lagSeconds }: AttachedReplica): boolean =>
  Number.isNaN(port) || Number.isNaN(offset) || Number.isNaN(lagSeconds);

/**
 * Returns the uptime only if loading began at start-up. DEBUG RELOAD loads too, in a process that has accepted writes.
 */
function uptimeWhileStarting(info: InfoFields): { uptimeSeconds?: number } {
  const uptimeSeconds = uintOf(info, 'uptime_in_seconds');
  const loadingSeconds = Number(info.get('server_time_usec')) / 1e6 - Number(info.get('loading_start_time'));
  return uptimeSeconds !== undefined && uptimeSeconds - loadingSeconds < 5 ? { uptimeSeconds } : {};
}

/**
 * True if a replica has discarded its replication state for a full resync. It then shows offset 1, whatever
 * data it holds. So does a replica that never had any state, but its link has never been up.
 */
const hasDiscardedState = (info: InfoFields): boolean =>
  info.get('slave_repl_offset') === '1' &&
  info.get('repl_backlog_active') === '0' &&
  ((uintOf(info, 'master_repl_offset') ?? 0) > 1 ||
    uintOf(info, 'master_link_down_since_seconds') !== undefined);

function backlogFields(info: InfoFields): { backlogStart?: number; resyncFailed?: true } {
  if (hasDiscardedState(info))
    return info.get('master_sync_in_progress') === '1' ? {} : { resyncFailed: true };
  const backlogStart = uintOf(info, 'repl_backlog_first_byte_offset');
  return backlogStart === undefined ? {} : { backlogStart };
}

function backlogOf(info: InfoFields): Pick<PrimaryView, 'backlog' | 'hasNoBacklog'> {
  if (info.get('repl_backlog_active') === '0') return { hasNoBacklog: true };
  const [start, bytes] = [uintOf(info, 'repl_backlog_first_byte_offset'), uintOf(info, 'repl_backlog_size')];
  return info.get('repl_backlog_active') === '1' && start && bytes ? { backlog: { start, bytes } } : {};
}

/**
 * Detects Redis's FAILOVER command, which blocks writes until a replica has caught up, by default without a timeout.
 */
const failoverOf = (info: InfoFields): Pick<PrimaryView, 'writeBlock'> =>
  info.get('master_failover_state') === 'waiting-for-sync' ? { writeBlock: 'failover' } : {};

/** Parses the module names from lines such as `module:name=ReJSON,ver=20609,…`. */
export function modulesIn(text: string): { modules?: string[] } {
  const modules = text.match(/\nmodule:name=[\w.-]+/g)?.map((line) => line.slice(line.indexOf('=') + 1));
  return modules === undefined ? {} : { modules: modules.sort() };
}

/**
 * Compares the server's clock with ours, for an INFO that was asked for and answered at these times (ms). Any
 * time between the two counts as right, so that a slow reply does not look like a wrong clock.
 */
export function clockIn(info: InfoFields, askedAt: number, heardAt: number): { clockAheadSeconds?: number } {
  const time = Number(info.get('server_time_usec')) / 1000;
  const clockAheadSeconds = Math.round((time - Math.min(Math.max(time, askedAt), heardAt)) / 1000);
  return clockAheadSeconds ? { clockAheadSeconds } : {};
}

/** Returns the counters that show whether a replica applied every write. INFO must include the keyspace section. */
export function contentsOfInfo(
  info: InfoFields,
): Omit<ReplicationPosition, 'role' | 'replicationId' | 'offset'> {
  const errorReplies = uintOf(info, 'unexpected_error_replies');
  const evictedKeys = uintOf(info, 'evicted_keys');
  return {
    persistentKeys: countKeys(info).persistentKeys,
    ...(errorReplies !== undefined && { errorReplies }),
    ...(evictedKeys !== undefined && { evictedKeys }),
  };
}

/** Returns standalone, cluster or sentinel. Valkey 8 calls the field server_mode. */
export const modeOf = (info: InfoFields): string =>
  info.get('redis_mode') ?? info.get('server_mode') ?? 'standalone';

/** Returns the product and version. Checks Valkey first, since it also reports a `redis_version`. */
export function version(info: InfoFields): { version?: string } {
  const [redis, valkey] = [info.get('redis_version'), info.get('valkey_version')];
  if (valkey !== undefined) return { version: `Valkey ${valkey}` };
  return redis === undefined ? {} : { version: `Redis ${redis}` };
}

/**
 * The sections of INFO that `positionOfInfo` reads. With fewer, a probe and an action would disagree about the offset.
 */
export const positionSections: readonly string[] = ['replication', 'persistence', 'keyspace'];

/** Returns the role, replication ID and offset. A replica's offset is what it has applied (`slave_repl_offset`). */
export function positionOfInfo(info: InfoFields): ReplicationPosition | undefined {
  const wireRole = info.get('role');
  const replicationId = info.get('master_replid');
  // A replica that has discarded its state, but not yet its keys, has their offset only in `master_repl_offset`.
  const keptItsData = hasDiscardedState(info) && info.get('loading') === '0' && countKeys(info).keys > 0;
  const ownOffset = wireRole === 'slave' && !keptItsData ? uintOf(info, 'slave_repl_offset') : undefined;
  const offset = ownOffset ?? uintOf(info, 'master_repl_offset');
  if (replicationId === undefined || offset === undefined) return undefined;
  if (wireRole !== 'master' && wireRole !== 'slave') return undefined;
  return { role: wireRole === 'master' ? 'primary' : 'replica', replicationId, offset };
}

export function historyOfInfo(info: InfoFields): History | undefined {
  const position = positionOfInfo(info);
  return position && historyOf({ ...position, ...previousHistory(info) });
}

/** `master_replid2` is all zeros, and `second_repl_offset` -1, when there is no previous replication ID. */
function previousHistory(info: InfoFields): { previousReplicationId?: string; previousEndOffset?: number } {
  const previousReplicationId = info.get('master_replid2');
  const previousEndOffset = uintOf(info, 'second_repl_offset');
  return {
    ...(previousReplicationId && /[^0]/.test(previousReplicationId) && { previousReplicationId }),
    ...(previousEndOffset !== undefined && { previousEndOffset }),
  };
}

/**
 * Returns the AOF's size. It includes buffered writes, as the offset does. It excludes an empty base file,
 * which Redis 7 and later count only after a restart: that would hide a lost tail of the same size.
 */
function appendOnlyFile(info: InfoFields): { aofBytes?: number; aofBaseBytes?: number } {
  const size = info.get('aof_enabled') === '1' ? uintOf(info, 'aof_current_size') : undefined;
  if (size === undefined) return {};
  const aofBaseBytes = uintOf(info, 'aof_base_size') ?? 0;
  const bytes = size + (uintOf(info, 'aof_buffer_length') ?? 0);
  return { aofBytes: withoutEmptyBase(bytes, { aofBaseBytes, ...version(info) }), aofBaseBytes };
}

/** Sums the keyspace lines, such as `db0:keys=12,expires=0,…`, over all databases. */
export function countKeys(info: InfoFields): Record<'keys' | 'persistentKeys' | 'expiringHashes', number> {
  let keys = 0;
  let expiring = 0;
  let expiringHashes = 0;
  for (const field of info.keys()) {
    if (!field.startsWith('db')) continue;
    const line = info.get(field) ?? '';
    keys += Number(partOf(line, 'keys') ?? 0);
    expiring += Number(partOf(line, 'expires') ?? 0);
    expiringHashes += Number(partOf(line, 'subexpiry') ?? partOf(line, 'keys_with_volatile_items') ?? 0);
  }
  return { keys, persistentKeys: keys - expiring, expiringHashes };
}

/** `slave0:ip=10.0.0.2,port=6379,state=online,offset=14,lag=1`; states before online: wait_bgsave, send_bulk. */
function attachedReplicas(info: InfoFields): AttachedReplica[] {
  const replicas: AttachedReplica[] = [];
  for (let index = 0; ; index += 1) {
    const line = info.get(`slave${index}`);
    if (line === undefined) return replicas;
    replicas.push({
      host: partOf(line, 'ip') ?? '',
      port: Number(partOf(line, 'port') ?? 0),
      state: partOf(line, 'state') === 'online' ? 'online' : 'syncing',
      offset: Number(partOf(line, 'offset') ?? 0),
      lagSeconds: Number(partOf(line, 'lag') ?? 0),
    });
  }
}

/** The value of `name=` in a line of comma-separated parts. */
export function partOf(line: string, name: string): string | undefined {
  const at = `,${line}`.indexOf(`,${name}=`);
  if (at === -1) return undefined;
  const end = line.indexOf(',', at);
  return line.slice(at + name.length + 1, end === -1 ? line.length : end);
}

/** Reads a non-negative integer field. Returns undefined if it is absent or negative (Redis reports -1 for never). */
function uintOf(info: InfoFields, field: InfoField): number | undefined {
  const value = Number(info.get(field) ?? Number.NaN);
  return Number.isSafeInteger(value) && value >= 0 ? value : undefined;
}

/** Returns the path of the server's config file, or undefined if it was started without one. */
export function configFileOf(info: InfoFields): string | undefined {
  const path = info.get('config_file');
  // The start hook may name the file through a link to / (deploy/node/start/config.sh).
  return path ? path.replace(/^\/run\/understudy-redis\/[^/]+\/root/, '') : undefined;
}
