/**
 * The types of a probe's results, as decoded by the adapters. Times are ms on the controller's clock, sizes are bytes.
 */
import type { SourceStatus } from '../../crd/git-source.ts';
import type { RestoreJob } from '../../crd/requests/restore-request.ts';
import type { DrillRecord } from '../../crd/spec/drill-spec.ts';
import type { Status } from '../../crd/status.ts';
import type { ContentComparison, SnapshotReport } from '../lineage/content.ts';
import type { Server } from '../lineage/history.ts';
import type { Journal } from '../lineage/journal.ts';
import type { Finding } from '../reasons.ts';
import type { ClientView } from './clients/client-view.ts';
import type { GuardView } from './replication/resync-guard.ts';
import type { LastDue } from './schedule-in-force.ts';
import type { Absence } from './time/observed-time.ts';

/** One replica as its primary lists it (INFO replication, `slaveN:`). The values may be seconds old. */
export interface AttachedReplica {
  readonly host: string;
  readonly port: number;
  readonly state: 'online' | 'syncing';
  readonly offset: number;
  readonly lagSeconds: number;
}

/** Counts the primary's replicas that are online and have acknowledged within `seconds`. */
export const acknowledging = ({ replicas }: PrimaryView, seconds: number): number =>
  replicas.filter(({ state, lagSeconds }) => state === 'online' && lagSeconds <= seconds).length;

/** The validity period of a TLS certificate (ms). */
export interface Validity {
  readonly from: number;
  readonly to: number;
  /** The certificate's subject. Set only for a CA certificate in the chain. */
  readonly authority?: string;
}

/** The fields of `Server` that depend on its role. `PrimaryView` and `ReplicaView` add theirs. */
type RoleFields = 'role' | 'link' | 'resyncFailed' | 'linkDownSeconds' | 'hasNoBacklog';

/**
 * What a reachable Redis ("it" below) reports, mostly in INFO. Offsets are comparable only within one replication ID.
 */
export interface RedisData extends Omit<Server, RoleFields>, ClientView {
  /** The address at which the probe reached it, if the spec has a host name. */
  readonly ip?: string;
  /** The other servers that its host name leads to. */
  readonly twins?: readonly { readonly ip: string; readonly isPrimary: boolean }[];
  /** The server itself has another address than `ip`. */
  readonly isBehindProxy?: boolean;
  /** The address at which the server itself accepted the probe, if that is not the one that was dialled. */
  readonly ownAddress?: { readonly host: string; readonly port: number };
  /** A pod that no controller has set up subscribes to `__understudy__:unlisted` here. `spec.nodes` may lack it. */
  readonly hasUnlistedPod?: boolean;
  /** Its pod's stop hook signals that it is about to stop (`StopSign`). Nodes with a host use `HostView.leaving`. */
  readonly isStopping?: boolean;
  /** It has paused writes to wait for its replicas in a shutdown (7.0+). Only reports read this. */
  readonly isShuttingDown?: boolean;
  /** Commands from its primary that failed (`unexpected_error_replies`). */
  readonly errorReplies?: number;
  /** Keys that it has evicted since its start (`evicted_keys`). */
  readonly evictedKeys?: number;
  /** It applies `maxmemory` as a replica too (`replica-ignore-maxmemory no`). */
  readonly evictsAsReplica?: boolean;
  /** Full resyncs that it has served (`sync_full`). */
  readonly fullResyncs?: number;
  /** It writes the snapshot of a full resync to its disk (`repl-diskless-sync no`). */
  readonly syncsViaDisk?: boolean;
  /** Valkey's `dual-channel-replication-enabled yes`. */
  readonly usesDualChannel?: boolean;
  /** `COMMAND COUNT`; undefined where the server does not say. */
  readonly commands?: number;
  /** Names of its loaded modules; undefined when there is none. */
  readonly modules?: readonly string[];
  readonly usedMemoryBytes: number;
  /** The value of `maxmemory`; undefined: no limit. */
  readonly maxMemoryBytes?: number;
  /** Memory that does not count towards `maxmemory`, such as replication buffers. */
  readonly uncountedMemoryBytes?: number;
  /** Commands that it has refused with OOM since its start. */
  readonly oomErrors?: number;
  /** Writes that it has refused with READONLY since its start, unless there were none. */
  readonly readOnlyErrors?: number;
  /** Client connections, without replicas. */
  readonly clients?: number;
  /** How far (s) its clock is ahead of the controller's, unless that rounds to 0. Compare only two of these. */
  readonly clockAheadSeconds?: number;
  /** The certificate in its TLS chain that needs renewal first. */
  readonly certificate?: Validity;
  /** A rewrite of that file runs or is scheduled, so the one on disk may lack data. */
  readonly isAofRewriting?: boolean;
  /** A snapshot (BGSAVE) is being written. */
  readonly isSaving?: boolean;
  /** A module runs a child process, so no save can begin. */
  readonly isModuleForking?: boolean;
  /**
   * How long a child process has held the clients' sockets, so that CLIENT KILL closes nothing. Only before Redis 7.2.
   */
  readonly childHasSocketsSeconds?: number;
  /** Whether the last write to disk failed (`rdb_last_bgsave_status`, `aof_last_write_status`, MISCONF). */
  readonly diskFailing: boolean;
  /** The failed write was to the AOF, so no fork is involved and BGSAVE does not help. */
  readonly isAofFailing?: boolean;
  /** The last rewrite of its AOF failed. Redis goes on accepting writes. */
  readonly isAofRewriteFailing?: boolean;
  /** The age of the process that writes a snapshot or rewrites the AOF. */
  readonly childSeconds?: number;
  /** `aof_delayed_fsync` and `rejected_connections`, unless they are 0. */
  readonly delayedFsyncs?: number;
  readonly rejectedConnections?: number;
  /** Path of its config file; undefined when it was started without one. */
  readonly configFile?: string;
  /** Current values of the settings that the controller asked for. */
  readonly config: Readonly<Record<string, string>>;
  /**
   * Every setting that is compared between the nodes (setting-kinds.ts). It may be some seconds older than `config`.
   */
  readonly allSettings?: Readonly<Record<string, string>>;
  /**
   * Whether `masterauth` and `masteruser` match the group's. undefined: the group has no password, or it does not say.
   */
  readonly replicationLogin?: 'right' | 'wrong';
  readonly guard?: GuardView;
  /**
   * Its progress in a rotation of the group's password. former: it accepts only the previous password. both:
   * it accepts the present one and a previous one that we know. accepted: it accepts the present one, and others too.
   * only: it accepts only the present one. undefined: the group has no password, or the server does not say.
   */
  readonly password?: 'former' | 'both' | 'accepted' | 'only';
  /** Commands that a failover needs, and that the controller's user may not run there, as ACL rules call them. */
  readonly deniedCommands?: readonly string[];
  /** Commands that its config file renames. */
  readonly renamedCommands?: readonly string[];
  /** Another failover agent (a Sentinel) monitors this Redis. */
  readonly otherAgent: boolean;
  /** `replica-priority`: 0 means never to be promoted. */
  readonly priority: number;
  /** `replica-announced no`. */
  readonly isUnannounced?: boolean;
}

/**
 * Why a primary accepts no writes. It refuses them with MISCONF (disk), OOM (memory) or NOREPLICAS
 * (replicas), or holds them for a CLIENT PAUSE or a FAILOVER.
 */
export type WriteBlock = 'disk' | 'memory' | 'replicas' | 'pause' | 'failover';

export interface PrimaryView extends RedisData {
  readonly state: 'answers';
  readonly role: 'primary';
  readonly replicas: readonly AttachedReplica[];
  /** Its replication backlog: the first offset in it, and `repl-backlog-size`. Absent while it has none. */
  readonly backlog?: { readonly start: number; readonly bytes: number };
  /** It has had no replica yet, so its writes do not move its offset. */
  readonly hasNoBacklog?: boolean;
  /** Why it accepts no writes, as of a few seconds ago. A CLI command's single probe finds only `failover`. */
  readonly writeBlock?: WriteBlock;
}

export interface ReplicaView extends RedisData {
  readonly state: 'answers';
  readonly role: 'replica';
  /** The address of its primary. If the replica was given a node's IP address, this still has that node's host name. */
  readonly of: { readonly host: string; readonly port: number };
  /** Where that host name leads for this replica, if known. */
  readonly linkIp?: string;
  /** It was given `linkIp` instead of the name. */
  readonly isPinned?: true;
  readonly link: 'up' | 'down' | 'syncing';
  /** Seconds since it last heard its primary (`master_last_io_seconds_ago`); undefined when it never did. */
  readonly lastIoSeconds?: number;
  /** Seconds since the link went down (`master_link_down_since_seconds`); undefined while up or never up. */
  readonly linkDownSeconds?: number;
  /**
   * The link is down, but the primary's machine accepted a new connection. The replica may be waiting for a
   * full resync.
   */
  readonly isInHandshake?: boolean;
  /** The first offset in its replication backlog. A full resync starts a new backlog. */
  readonly backlogStart?: number;
  /** It gave up its replication state for a full resync, and the link is down again. */
  readonly resyncFailed?: boolean;
  /** Its own replicas, if it has any. */
  readonly chained?: readonly AttachedReplica[];
}

export type ServerView = PrimaryView | ReplicaView;

export const addressOf = ({ of }: ReplicaView): string => `${of.host}:${of.port}`;

/** Whether a config file with this `replicaof` gives the server the role that it has now. */
export function isItsRole(replicaOf: string, view: ServerView): boolean {
  const spellings =
    view.role === 'primary'
      ? ['no one']
      : [view.of.host, view.linkIp].map((host) => `${host} ${view.of.port}`);
  return spellings.some((present) => replicaOf.toLowerCase() === present.toLowerCase());
}

export type RedisView =
  | ServerView
  /** The port is closed (refused, or closed and then refused). `byUnit`: it is open, but the host reports no Redis. */
  | { readonly state: 'refused'; readonly byUnit?: true }
  /**
   * Unreachable: no reply in time; the port may be open. `detail`: why the connection failed, if that is
   * known. `isForeign`: a server from outside the group answers at the address, and `groupId` is the group ID
   * in its `masterauth`.
   */
  | {
      readonly state: 'silent';
      readonly detail?: string;
      readonly isForeign?: true;
      /** A server answers, but its address is in doubt, and nothing shows that it is this node. */
      readonly isUnproved?: true;
      /** Its host name gave no address. */
      readonly isUnresolved?: true;
      readonly groupId?: string;
    }
  /** `uptimeSeconds`: only if it has been loading since its start. */
  | { readonly state: 'loading'; readonly uptimeSeconds?: number }
  /** A script has run for longer than Redis allows. Until it ends, Redis answers every command with BUSY. */
  | { readonly state: 'busy' }
  | { readonly state: 'unauthorised'; readonly detail: string }
  /**
   * An answer that we cannot use (an unknown version, a proxy, a protocol error). `sameServerAs`: the address
   * leads to the Redis of that other node. `connection`: no Redis has replied, because each connection was
   * closed at once, or failed in another way.
   */
  | {
      readonly state: 'unusable';
      readonly detail: string;
      readonly sameServerAs?: string;
      readonly connection?: 'dropped' | 'failed';
    };

export type UnitState = 'running' | 'starting' | 'stopping' | 'stopped' | 'failed' | 'unknownUnit';

export interface UnitView {
  readonly name: string;
  readonly state: UnitState;
  /** systemd's Result: 'success', 'exit-code', 'signal', … ('success' while running). */
  readonly result: string;
  /** How often the host's supervisor restarted it by itself (NRestarts). */
  readonly restarts: number;
  /** Identifies its main process. A different value means that the unit has restarted. */
  readonly mainPid?: number;
  /** It is `running` without a main process, as behind an init script, and stays so when Redis exits. */
  readonly isUntracked?: boolean;
  /** It is `starting`, but has no process yet: its start waits for another unit. */
  readonly isQueued?: boolean;
  /** The age (s) of its main process, where the host knows. */
  readonly startedSeconds?: number;
  /** Seconds since its main process exited; undefined while it runs or never ran. */
  readonly endedSeconds?: number;
  /** How its latest finished run ended, where the host knows. It outlasts a restart by the supervisor. */
  readonly lastExit?: {
    readonly result: string;
    readonly ranSeconds?: number;
    /** The program exited by itself: nobody stopped it. */
    readonly isOwn?: boolean;
  };
  readonly enabledAtBoot: boolean;
  /** Its supervisor starts it again by itself (Restart= other than no). */
  readonly restartsItself: boolean;
  /** `node install` did not name the unit on this node: the controller can see it there, but not start or stop it. */
  readonly notSetUp?: boolean;
  /** Type=notify: it counts as running only once it has said that it is ready. */
  readonly notifiesReady?: boolean;
  /** Type=oneshot: it runs once and ends, so nothing can keep it running. */
  readonly runsOnce?: boolean;
  /** The drop-in that lets it start only with a permit was deleted or overridden. */
  readonly isUnguarded?: boolean;
  /** Of a timer: the service that it triggers. `state` covers both, and is `stopped` only when neither runs. */
  readonly job?: {
    readonly name: string;
    readonly enabledAtBoot: boolean;
    /** systemd's Result, if its last run failed. */
    readonly failedWith?: string;
    /** Its permit drop-in was deleted or overridden, or the timer triggered another service during `node install`. */
    readonly isUnguarded?: boolean;
  };
  /**
   * It has ended in this state, but is `stopping` because of leftover processes. Any start or stop kills them first.
   */
  readonly endedAs?: 'stopped' | 'failed';
  /** It may have a container that the host cannot kill, so an expired lease does not prove that it has stopped. */
  readonly isUncontained?: boolean;
  /** The cause of `isUncontained` is that its host cannot tell the program's container from the others. */
  readonly hasUnclearContainer?: boolean;
  /** Its main process runs only containers that lack UNDERSTUDY_GATE, so the program cannot wait at its gate. */
  readonly lacksGateVariable?: boolean;
  /** A timer that is down, while its job runs and has not been asked to stop. Its state is `stopping`. */
  readonly onlyJobRuns?: boolean;
  /** While the host is stopping it: how long that may take (s, TimeoutStopSec=). Then the host kills it. */
  readonly stopSeconds?: number;
  /**
   * The gate of a warm program (units[].standby: Warm). Behind a shut gate the program does no work yet.
   * closed: it is loading. waiting: it has asked to pass. open: it may work. ignored: the node has a mark
   * that says it is one that failed to wait. undefined: this host has no gate for it.
   */
  readonly gate?: 'closed' | 'waiting' | 'open' | 'ignored';
  /** The gate is open, and the host will see the program read it. undefined: this host cannot watch a gate. */
  readonly isGateWatched?: boolean;
  /** Identifies the read that has ended such a watch. It is gone once the gate is shut or watched again. */
  readonly gateReadId?: string;
  /** Processor time (s) that its main process has used so far; undefined where the host does not say. */
  readonly cpuSeconds?: number;
}

/** The state of the node's watchdog and lease, after the renewal that came with this probe. */
export interface LeaseView {
  /**
   * armed: the lease runs; carryingOn: it ran out and a replica is still attached; expired: it ran out, the
   * units were stopped and writes are refused; absent: no watchdog runs there.
   */
  readonly state: 'armed' | 'carryingOn' | 'expired' | 'absent';
  /**
   * The script that the watchdog runs. unsupported: its lease proves nothing. unknown: it may be another than the one
   * that answered, until the controller has restarted the watchdog. Absent: a supported one.
   */
  readonly script?: 'unsupported' | 'unknown';
  /** Whether the long lease of a primary without a standby is in force. Absent: the node script accepts none. */
  readonly isLong?: boolean;
  /** The watchdog kills the units so long (s) after the end of the lease. Absent: its options are just changing. */
  readonly killAfterSeconds?: number;
  /** The watchdog has a connection to Redis, over which it can activate the write fence (`min-replicas-max-lag`). */
  readonly wakesFence?: boolean;
  /** That connection shows a primary at maxclients that refuses writes, and has no replica. */
  readonly isStranded?: boolean;
  /** That connection is lost. This is the write fence of the same Redis process at its last check, at an uptime (s). */
  readonly lastFence?: { readonly at: number; readonly isAwake: boolean };
  /** The watchdog stops a primary that it cannot make refuse writes. */
  readonly stopsRedis?: boolean;
  /** The server on Redis's port is not known to be that of Redis's unit, so the watchdog leaves it alone. */
  readonly findsNoRedis?: boolean;
}

/** A preserved snapshot on the disk of a node's host. */
export interface HostCopy {
  readonly path: string;
  readonly bytes: number;
  readonly epoch: number;
  /** The replication ID and offset of its data. The ID is undefined if the index does not have it. */
  readonly replicationId?: string;
  readonly offset: number;
  /** When it was made, by the host's clock (RFC 3339). */
  readonly time?: string;
}

export type HostView =
  | {
      readonly state: 'answers';
      readonly bootId: string;
      /** The unit that runs Redis there; undefined when the host does not know it. */
      readonly redisUnit?: UnitView;
      readonly units: readonly UnitView[];
      /** The highest epoch this host has accepted. */
      readonly epoch: number;
      readonly freeDiskBytes?: number;
      /** That disk is over 95% full, or out of inodes. */
      readonly isDiskNearlyFull?: true;
      /** The free space in the data folder of its Redis, measured within the last 30 s. */
      readonly freeDataBytes?: number;
      /** Its /run has no block or no inode left. */
      readonly isRunFull?: true;
      /** The preserved snapshots on its disk, the newest first; undefined: it keeps no index of them (yet). */
      readonly copies?: readonly HostCopy[];
      /** How many more there are: of many snapshots, `copies` has only the newest and the oldest. */
      readonly unlistedCopies?: number;
      /** The copy that is being made there, or why the last one failed. */
      readonly copying?: { readonly state: 'running' | 'failed'; readonly message?: string };
      /** The watchdog of the node; undefined when this kind of host has none. */
      readonly lease?: LeaseView;
      /** Redis's data folder, if the host may not copy from it because `node install` named another one. */
      readonly dataNotSetUp?: string;
      /** Redis or the whole host is shutting down. waits: the stop is delayed until another node is primary. */
      readonly leaving?: 'waits' | 'goes';
      /** The virtual IP settings that `node install` was given there. undefined: it was never given any. */
      readonly addressSetUp?: string;
      /**
       * The virtual IP and the MAC address of another machine that answers for it:
       * `10.92.3.30 02:5a:0a:5c:03:02`.
       */
      readonly addressTaken?: string;
      /** The start hook is installed, so the config file of its Redis is never rewritten. */
      readonly hasStartHook?: boolean;
      /** Its node script is of another version than the controller. */
      readonly isOutdated?: true;
      /** That version is not supported either, so the controller starts no watchdog there, and relies on none. */
      readonly isUnsupported?: true;
      /** The role of its Redis at the next start, and since which epoch. Absent: this host cannot be given a role. */
      readonly assignment?: { readonly role: 'primary' | 'standby'; readonly epoch: number };
      /** The host's log of Redis's starts, stops and promotions. Absent: it keeps none. */
      readonly journal?: Journal;
      readonly uptimeSeconds?: number;
      /** The uptime (s) at which the watchdog last made Redis refuse writes, and at which it last found it refusing. */
      readonly refusal?: { readonly from: number; readonly until: number };
      /** How long ago (s) the watchdog last stopped running units. */
      readonly stoppedByWatchdogSeconds?: number;
      /** The watchdog has stopped Redis because it could not make it refuse writes, and no Redis has started since. */
      readonly redisStoppedByWatchdog?: boolean;
      /** The command `stopFull` has told Redis to save and exit, and no Redis has started since. */
      readonly redisStoppedForRoom?: boolean;
    }
  | { readonly state: 'silent' }
  | {
      readonly state: 'unusable';
      readonly detail: string;
      /** The SSH server rejects the controller's key for that user. */
      readonly refusesKey?: true;
      /** The script that is installed there is of another version. */
      readonly isOutdated?: true;
    }
  /** The spec names no way to reach the machine: only its Redis is known. */
  | { readonly state: 'none' };

export const unitsOn = (host: HostView): readonly UnitView[] => (host.state === 'answers' ? host.units : []);

export const redisUnitOn = (host: HostView): UnitView | undefined =>
  host.state === 'answers' ? host.redisUnit : undefined;

export const isUnitDown = ({ state }: UnitView): boolean => state === 'stopped' || state === 'failed';

/** The unit's state, ignoring leftover processes. Use it to count exits and to start the unit, never as a proof. */
export const withoutLeftovers = (unit: UnitView): UnitView =>
  unit.endedAs === undefined ? unit : { ...unit, state: unit.endedAs };

/** Whether the unit has ended while its program may still run in a container that a start would not kill. */
export const isStopInDoubt = ({ endedAs, isUncontained }: UnitView): boolean =>
  endedAs !== undefined && isUncontained === true;

/** Whether the unit runs and has certainly done nothing yet: its gate has been shut since its start. */
export const isBehindGate = ({ state, gate }: UnitView): boolean =>
  (gate === 'closed' || gate === 'waiting') && state !== 'stopped' && state !== 'failed';

export type SnapshotDisk = Pick<
  Extract<HostView, { state: 'answers' }>,
  'freeDiskBytes' | 'copies' | 'unlistedCopies' | 'copying'
>;

export interface NodeObservation {
  readonly name: string;
  /** The controller runs on this node's machine, though the spec does not say so. */
  readonly hasController?: boolean;
  readonly redis: RedisView;
  /** When (ms) the reply of Redis arrived. Absent: by the end of the probe. */
  readonly redisAt?: number;
  readonly host: HostView;
  /**
   * The node's preserved snapshots that the controller has fetched and stores. undefined: it has no storage for them.
   */
  readonly pulled?: SnapshotDisk | undefined;
  /** The last `replicaof` in its config files: '10.0.0.1 6379' or 'no one'. Present in about one probe per minute. */
  readonly startsAs?: string;
  /** Its replication link has stalled, but its host has just opened a new TCP connection to that primary. */
  readonly reachesPrimary?: boolean;
  /** No name server answers for its host name. */
  readonly isDnsUnreachable?: boolean;
}

export interface HeartbeatView {
  readonly unit: string;
  readonly readAt: number;
  /** The program's last heartbeat (ms). undefined: the source has none. */
  readonly beatAt?: number;
  /** How long the answer took (ms): the time is that uncertain. */
  readonly tookMs?: number;
  /** The node that it came from, if the source names it. */
  readonly node?: string;
  /** Why newer heartbeats might not reach the source. An unchanged heartbeat then proves nothing. */
  readonly hindrance?: string | undefined;
  /** The source is a copy, which may lack what was written in this time (ms). */
  readonly lagMs?: number;
  /** Why the source could not be read. Then it says nothing about the program. */
  readonly problem?: string;
}

/** The result of the last run of a program's `check` unit on a host, whoever started it. */
export interface CheckView {
  readonly unit: string;
  readonly state: 'running' | 'passed' | 'failed' | 'never' | 'missing';
  /** Seconds since it ended; undefined while it runs or never ran. */
  readonly endedSeconds?: number;
  /** The last lines that it wrote, when it failed. */
  readonly log?: string;
}

/** What a host says about whether the group's programs could run there. */
export type RehearsalView =
  | {
      readonly checks: readonly CheckView[];
      /** A hash of each file or folder; null: there is none. */
      readonly files: Readonly<Record<string, string | null>>;
    }
  | { readonly problem: string };

export interface SinkReport {
  /** Messages that have arrived, by id. */
  readonly delivered?: readonly number[];
  /** Since when (ms) deliveries have failed, and the error. */
  readonly failing?: { readonly since: number; readonly problem: string };
}

/** What the test client of a drill has measured. */
export type DrillProbe = Pick<
  DrillRecord,
  'startTime' | 'writes' | 'lostWrites' | 'clientGapSeconds' | 'clientProblem'
>;

export type BackupReport = NonNullable<NonNullable<Status['backups']>['last']>;

/** What a node's fence answered when the monitor asked whether the node is off. */
export interface FenceAnswer {
  readonly outcome:
    | { readonly kind: 'done' }
    | { readonly kind: 'refused' | 'unknown'; readonly reason: string; readonly message: string };
  readonly askedAt: number;
  readonly answeredAt: number;
}

/** A node's pod, as its headless Service lists it. */
export type PodView = PodPlace & {
  /** The cluster's DNS domain, if the controller runs in a pod. */
  readonly clusterDomain?: string;
};

type PodPlace =
  /** `machine`: its Kubernetes node, which an old API server does not name. */
  | {
      readonly state: 'placed';
      readonly uid: string;
      readonly machine: string | undefined;
      readonly isReady: boolean;
    }
  /** It has no address: it is pending, or does not exist. */
  | { readonly state: 'absent' };

/** How new connections to a node fail, while the existing ones still work. */
export interface FailedLogins {
  readonly redis?: Exclude<RedisView, ServerView>;
  readonly host?:
    | Extract<HostView, { state: 'unusable' }>
    | { readonly state: 'silent'; readonly detail?: string };
}

export interface Observation {
  /** When the probe began (ms). Its results were true then, or soon after. */
  readonly begunAt?: number;
  /** By when (ms) the probe had been sent to every host. Its lease renewals count from then at the latest. */
  readonly askedAt?: number;
  /** The latest periods in which the controller did not run. Absent: there was none. */
  readonly absences?: readonly Absence[];
  readonly nodes: readonly NodeObservation[];
  /** A start or stop of programs from an earlier pass still waits for its host. */
  readonly isPlacingUnits?: true;
  readonly comparisons?: readonly ContentComparison[];
  /** Absent: nothing compares preserved snapshots with the primary. */
  readonly snapshotReports?: readonly SnapshotReport[];
  /** What the controller's other parts report about this group. */
  readonly findings?: readonly Finding[];
  /** For each short name by which clients may ask for this group: the group that owns the name. */
  readonly nameOwners?: { name: string; owner: string }[];
  /** By node, for those that are pods. Absent: unknown. */
  readonly pods?: Readonly<Record<string, PodView>>;
  /** The repository that the controller follows. Absent: a command's probe, which cannot know. */
  readonly source?: SourceStatus | 'none';
  /** One for each unit with a heartbeat, once its source was asked. */
  readonly heartbeats?: readonly HeartbeatView[];
  /** By the name of the sink. Absent: it was not tried yet. */
  readonly sinks?: Readonly<Record<string, SinkReport>>;
  /** By node; only in the one probe after the host was asked. */
  readonly rehearsals?: Readonly<Record<string, RehearsalView>>;
  /** The replies of power fences, by node. Present only in the first probe after a reply. */
  readonly fences?: Readonly<Record<string, FenceAnswer>>;
  /** By node, for those that answer but accept no new login. */
  readonly failedLogins?: Readonly<Record<string, FailedLogins>>;
  /**
   * The services that write to Redis and are not in the spec. `nodes` is empty if only an earlier controller saw it.
   */
  readonly unlistedWriters?: readonly { readonly unit: string; readonly nodes: readonly string[] }[];
  /** The replicas that a client keeps writing to. */
  readonly writtenReplicas?: readonly string[];
  readonly drillDue?: LastDue;
  readonly drillProbe?: DrillProbe;
  readonly restoreJob?: RestoreJob;
  readonly backupDue?: LastDue;
  /** When the running backup of the schedule began. */
  readonly backupSince?: string;
  /** The last backup of the schedule that this process made. */
  readonly backup?: BackupReport;
}
