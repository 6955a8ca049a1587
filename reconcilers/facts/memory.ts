/**
 * What the controller remembers between reconcile passes. Unlike status, it is lost on exit, which must always be safe.
 */
import type { GateFault } from '../../crd/status/gate-status.ts';
import type { KeyCollapse } from '../../crd/status/key-collapse-status.ts';
import type { PowerFence } from '../../crd/status/power-fence-status.ts';
import type { LastSeen } from '../../crd/status.ts';
import type { Attempts } from '../backoff.ts';
import type { History, Ledger } from '../lineage/history.ts';
import type { KeyCounts } from '../lineage/key-collapse.ts';
import type { Run } from '../lineage/run.ts';
import type { UsersOfServer } from './clients/locked-out.ts';
import type { ServerView, WriteBlock } from './observation.ts';
import type { PowerReading } from './power-reading.ts';
import type { WitnessMemory } from './process-evidence.ts';
import type { HeartbeatMemory } from './programs/heartbeat.ts';
import type { LoadedCode, RehearsalMemory } from './programs/rehearsal.ts';
import type { UnitFailure, UnitRun } from './programs/unit-run.ts';
import type { KnownIntegrity } from './replication/integrity.ts';
import type { ClosedData, Preserving } from './replication/preserving.ts';
import type { SyncState } from './replication/sync-state.ts';

/** The progress of a started change of primary. If the controller dies, this is lost, and the steps are done again. */
export interface Progress {
  readonly epoch: number;
  /** This process began the change, and knows that no promotion has taken effect. */
  readonly isUnpromoted?: true | undefined;
  /** The old primary was demoted, its writes were resumed and its clients disconnected. */
  readonly handedOver: boolean;
  /** Nodes whose new role is in their config file. */
  readonly persisted: readonly string[];
  readonly decidedAt: number;
  readonly detectedAt?: number;
  readonly fencedAt?: number;
  readonly promotedAt?: number;
  /** The replication ID that began with the promotion of a failover. */
  readonly promotedAs?: string | undefined;
  readonly unitsStoppedAt?: number;
  readonly unitsStartedAt?: number;
  readonly writeGapMs?: number;
  /** How many subscribers the old primary had at the handover. */
  readonly subscribers?: number;
  /** The refusal of an action that keeps the change from finishing. */
  readonly refusal?: { readonly reason: string; readonly message: string };
  /** How many commands to stop the old primary's Redis were refused or had an unknown outcome. */
  readonly failedFences?: number;
  /** Why units cannot be started beside the new primary. */
  readonly unitsRefusal?: { readonly reason: string; readonly message: string };
  /** How many actions have had an unknown outcome, and the message of the last one. */
  readonly unknowns: number;
  readonly doubt?: string;
}

/** A setting that we applied; `shown` is what Redis showed at the first probe after that. */
export interface AcceptedSetting {
  readonly wanted: string;
  readonly shown?: string;
}

interface RefusedConfig extends Attempts {
  /** The settings that Redis takes only at start. */
  readonly startOnly?: readonly string[];
  readonly settings: Readonly<Record<string, string>>;
  readonly message: string;
}

/**
 * A config file that could not be updated. `count` and `at`: the write attempts since, and the time (ms) of the last.
 */
export interface Unwritable extends Attempts {
  /** Redis's error from writing its config file, or the line of `includedFile` that gives it another role. */
  readonly message: string;
  readonly errno?: string;
  readonly includedFile?: string;
  /** CONFIG REWRITE is unsafe there, and `message` says why. */
  readonly isSkipped?: boolean;
  /** Its host has come back since, so the cause may be gone. */
  readonly isHostBack?: true;
}

/** A preserved snapshot: a node's diverged data, saved before it was overwritten. */
interface KeptCopy {
  readonly path: string;
  readonly bytes: number;
  readonly replicationId: string;
  readonly offset: number;
  readonly at: number;
}

/** A primary's replication offset at one probe, how fast it grew, and the sample before this one (`earlier`). */
export interface Pace {
  readonly replicationId: string;
  readonly offset: number;
  readonly at: number;
  /**
   * The peak rate of the last minute, and when it was measured (ms). Absent until one replication ID is probed twice.
   */
  readonly bytesPerSecond?: number;
  readonly measuredAt?: number;
  readonly earlier?: { readonly offset: number; readonly at: number };
}

/**
 * By peer: until when (ms) it may have acknowledged this node's writes, and whether that had ended at the last probe.
 */
export type ReplicaContact = Readonly<Record<string, { readonly until: number; readonly isOver: boolean }>>;

/** By other node: since when (ms) it has received nothing of this node's replication stream, and its position in it. */
export type Reception = Readonly<
  Record<string, { readonly until: number; readonly position?: History | 'unknown' }>
>;

/**
 * The last lease renewal that an unreachable host may have received: its latest possible start (ms), and its options.
 */
export interface LastRenewal {
  readonly at: number;
  readonly seconds: number;
  readonly killAfterSeconds: number;
}

/** Offsets under one replication ID of a primary. */
export interface SavedPosition {
  readonly replicationId: string;
  /** Its RDB file has at least the writes up to here. */
  readonly saved: number | undefined;
  /** The last probe at which no save was running. The next save that ends has at least those writes. */
  readonly pending: number | undefined;
}

/** The position up to which a replica may have confirmed writes. `any`: it replicated at its primary's last probe. */
export type Confirmed = Pick<History, 'replicationId' | 'offset'> | 'any';

/** Every write that the primary had acknowledged by `at` (ms) lies at or before this position. */
export interface PrimaryMark extends Pick<History, 'replicationId' | 'offset'> {
  readonly at: number;
}

/** A change on a node that the controller did not make. `name` is the unit or the setting. */
export interface ManualChange {
  readonly kind: 'stop' | 'start' | 'promote' | 'set';
  readonly name: string;
}

/** A series of crashes or full resyncs after which the node has not stayed in sync. */
export interface Episode {
  readonly count: number;
  /** When (ms) the episode ends if the node stays healthy. Absent: the node is unhealthy. */
  readonly until?: number | undefined;
}

export interface Crashes extends Episode {
  /** The last crash happened while Redis was still loading its data. */
  readonly wasLoading?: boolean | undefined;
}

export interface Setbacks {
  readonly crashes: Crashes | undefined;
  readonly resyncs: Episode | undefined;
  /** The fields below hold what the previous probe showed, to detect the next crash or resync. */
  readonly restarts: number | undefined;
  readonly hasFailed: boolean;
  readonly startedAt: number | undefined;
  readonly isLeaving: boolean;
  readonly isSyncing: boolean;
  /** `sync_full` of its primary, if that has served no other full resync since. */
  readonly fullResyncs: number | undefined;
}

/** A fence has reported "off": after our power-off command (PoweredOff), or without one (OperatorConfirmed). */
type OffProof = 'PoweredOff' | 'OperatorConfirmed';

export interface FenceMemory extends PowerFence {
  /** A power-off command is in flight. */
  readonly isSending?: boolean | undefined;
  /** When (ms) the last power-off command returned. */
  readonly endedAt?: number | undefined;
  /** A power-off command has returned, but may still take effect. */
  readonly isInDoubt?: boolean | undefined;
  /** The fence has reported the node as off at this time (ms), and no probe has confirmed or disproved that yet. */
  readonly claim?: { readonly proof: OffProof; readonly at: number } | undefined;
  /** The proof that the node is off, once a probe has confirmed `claim`. */
  readonly off?: OffProof | undefined;
  /** The query that rechecked the proof before a promotion has ended. `on`: it found the machine on again. */
  readonly recheck?: 'ended' | 'on' | undefined;
  /** The result of the periodic power checks. Absent before the first. */
  readonly power?: PowerReading | undefined;
  /** The last successful check was so slow that a power-off might time out. */
  readonly wasSlow?: true | undefined;
  /** When (ms) the first probe began that found the node's machine unreachable. */
  readonly unreachableSince?: number | undefined;
  /** The last check reported "on", and began after the machine had become unreachable. */
  readonly isOnWhileUnreachable?: boolean | undefined;
}

/** A pod whose Redis gives no usable answer. */
export interface PodAbsence {
  /** The UID of the pod that now has the node's name, if that pod has an address. */
  readonly uid: string | undefined;
  /** Since when (ms) the pod has been unreachable, without even refusing a connection. */
  readonly unreachableSince: number | undefined;
  /** The replication position that the primary must have reached before the pod's volume can be given up. */
  readonly position: Pick<History, 'replicationId' | 'offset'> | undefined;
}

/** What probes have shown of one node ("it" below). Written by `note-probe.ts`. A resync also amends `integrity`. */
interface ProbeMemory extends WitnessMemory, LastSeenMemory, PortMemory, KeyMemory, ProgramMemory {
  /** Its Redis at the previous probe. Decisions read it too, such as the renewal of leases before the next probe. */
  readonly previousView?: ServerView | undefined;
  readonly manualChanges?: readonly ManualChange[] | undefined;
  /** When (ms) it last refused writes for lack of memory. */
  readonly outOfMemoryAt?: number | undefined;
  /** When (ms) it last delayed an fsync, and when it last rejected a connection. */
  readonly slowFsyncAt?: number | undefined;
  readonly rejectedAt?: number | undefined;
  readonly setbacks?: Setbacks | undefined;
  /** What keeps it from accepting writes as a primary, and since when (ms). */
  readonly writeBlock?: { readonly cause: WriteBlock; readonly since: number } | undefined;
  readonly podAbsence?: PodAbsence | undefined;
  /** Since when its Redis has not answered (ms). */
  readonly redisDownSince?: number | undefined;
  /** Since when (ms) every probe has found its port closed, and no host a running Redis. */
  readonly exitedSince?: number | undefined;
  /** By when (ms) the process before that of `run` had exited. */
  readonly previousExitAt?: number | undefined;
  /** Since when (ms) its Redis has answered without its host. */
  readonly hostMissingSince?: number | undefined;
  /** When (ms) a probe last found its port closed. Cleared by any sign of a new process. */
  readonly closedAt?: number | undefined;
  /** Since when (ms) its Redis has been loading its data. Any earlier process had exited by then. */
  readonly loadingSince?: number | undefined;
  /** Since when (ms) a script has blocked its Redis. */
  readonly busySince?: number | undefined;
  /** When (ms) its Redis last replied LOADING or BUSY. Cleared once it serves clients again. */
  readonly reportedBusyAt?: number | undefined;
  /** When (ms) a probe last found its Redis unreachable. Cleared once it is a primary, or has a link to one again. */
  readonly redisUnreachableAt?: number | undefined;
  /** When (ms) the last probe began that its Redis answered. */
  readonly redisHeardAt?: number | undefined;
  readonly hostUnreachableSince?: number | undefined;
  /** Since when (ms) neither the controller nor any reachable replica has heard from it. */
  readonly lostSince?: number | undefined;
  readonly hostAnswers?: boolean | undefined;
  readonly bootId?: string | undefined;
  /** Whether its Redis turned new connections away when it last replied. */
  readonly turnsAway?: boolean | undefined;
  /** Whether its watchdog stops a Redis that it cannot make refuse writes, as its host last reported. */
  readonly stopsRedis?: boolean | undefined;
  /**
   * For a standby whose Redis has exited since it last answered: whether the next process refuses writes (`closed`).
   */
  readonly restartsAs?: 'closed' | 'open' | undefined;
  /**
   * Since when (ms) all other nodes have been reachable and none was its replica, so that none acknowledges its writes.
   */
  readonly aloneSince?: number | undefined;
  /** The primary that it was last seen to hear as a replica, and when it last did (ms). */
  readonly heard?: { readonly of: string; readonly at: number } | undefined;
  readonly integrity?: KnownIntegrity | undefined;
  readonly confirmed?: Confirmed | undefined;
  readonly primaryMarks?: readonly PrimaryMark[] | undefined;
  readonly savedPosition?: SavedPosition | undefined;
  readonly sync?: SyncState | undefined;
  /** Since when (ms) it has been a primary that cannot save. */
  readonly diskFailingSince?: number | undefined;
  readonly lostSyncAt?: number | undefined;
  /** The pinned IP address at which it fails to reach its primary, and since when (ms). */
  readonly failingPin?: { readonly ip: string | undefined; readonly since: number } | undefined;
  readonly run?: Run | undefined;
  /** Since when (ms) it has been announcing its stop. */
  readonly leavingSince?: number | undefined;
  /** The last probe (ms) at which its Redis was down while the group was paused. */
  readonly downInPauseAt?: number | undefined;
  /** Whether its Redis saved its data when it last answered. */
  readonly isPersistent?: boolean | undefined;
  /** It has keys, or had some when an operator accepted its data. */
  readonly hadKeys?: boolean | undefined;
  /**
   * When (ms) its Redis refused connections while its host was unreachable, as in a reboot. Cleared when
   * either answers.
   */
  readonly restartingAt?: number | undefined;
  /** Set while it is a primary that is set to refuse all writes. */
  readonly closed?: ClosedData | undefined;
  /** Its users when it last listed them, so that a failover can name those that its successor lacks. */
  readonly lastUsers?: UsersOfServer | undefined;
}

/** Written by `last-seen.ts`. A lift of the write fence also amends `lastSeen`. */
export interface LastSeenMemory {
  /** The node as it was last seen as a primary. Cleared once it is a standby whose link is up. */
  readonly lastSeen?: LastSeen | undefined;
  /** How fast its replication stream grows, and from where that is measured. */
  readonly pace?: Pace | undefined;
  /**
   * When it last answered as a primary, its write fence was dormant, or could be made so. It then relies on
   * the watchdog to activate it.
   */
  readonly needsWaker?: boolean | undefined;
}

/** Written by `clients/open-port.ts`. */
export interface PortMemory {
  /** The first and the latest probe (ms) at which its port closed each connection at once. */
  readonly drops?: { readonly since: number; readonly until: number } | undefined;
  /** Whether a replica acknowledged its writes when it last answered. undefined: it was no primary then. */
  readonly hadReplica?: boolean | undefined;
}

/** Written by `findings/key-collapse.ts`. */
export interface KeyMemory {
  readonly keyCounts?: KeyCounts | undefined;
  readonly keyCollapse?: KeyCollapse | undefined;
}

/** Written by `programsNow` in `note-probe.ts`. A start or a stop also amends `unitRuns`. */
export interface ProgramMemory {
  readonly unitRuns?: Readonly<Record<string, UnitRun>> | undefined;
  /** The programs that were lately unable to run there. */
  readonly unitFailures?: Readonly<Record<string, UnitFailure>> | undefined;
  /** Why each warm program has not reached its gate there, until status has that fault. */
  readonly newGateFaults?: Readonly<Record<string, GateFault['cause']>> | undefined;
  /** The programs that were added to the spec, and have not stayed up there yet. */
  readonly untriedUnits?: readonly string[] | undefined;
  /** The results of the checks that test whether its host could run the group's programs. */
  readonly rehearsal?: RehearsalMemory | undefined;
  /** Which version of their files its warm programs have loaded. */
  readonly loadedCode?: Readonly<Record<string, LoadedCode>> | undefined;
}

/**
 * The state of a node's config file. Written by `withRole` and `plan/settings`; a probe or verdict may find
 * it outdated.
 */
export interface ConfigMemory {
  /** Its role after the last probe or action (`roleName`). */
  readonly knownRole?: string | undefined;
  /** false: its role has changed, and its config file may have another one. */
  readonly isRoleWritten?: boolean | undefined;
  /**
   * When (ms) its config file was last marked for a rewrite because it named an old role. Cleared when it names the
   * right one. A file that never changes belongs to another Redis, so not every read triggers a rewrite.
   */
  readonly oldRoleFoundAt?: number | undefined;
  /** Its config file was written after the last change of role or settings, whoever made that change. */
  readonly saved?: boolean | undefined;
  /** Its config files would give it an old role at the next start. */
  readonly unwritable?: Unwritable | undefined;
  /** Settings that we applied. Redis may accept a value, and then show it in another form. */
  readonly acceptedConfig?: Readonly<Record<string, AcceptedSetting>> | undefined;
  /** Settings that its server refused together, and its message about the first wrong one. */
  readonly refusedConfig?: RefusedConfig | undefined;
}

/**
 * The results of actions on a node. Written by `note-outcome.ts`; a probe only advances or clears the first
 * five fields.
 */
export interface OutcomeMemory {
  /** A Lua script cannot be killed (SCRIPT KILL), since it has written. Cleared when its Redis answers again. */
  readonly scriptStays?: boolean | undefined;
  /** The new primary for which this previous primary was completely demoted: clients disconnected, role saved. */
  readonly demotedFor?: string | undefined;
  /** The progress of preserving a snapshot of its diverged data. */
  readonly preserving?: Preserving | undefined;
  /** The controller's consecutive starts of units that did not stay up. The last was sent at `sentAt` (ms). */
  readonly unitStarts?: (Attempts & { readonly refusal?: string; readonly sentAt?: number }) | undefined;
  /** By kind of action: the starts and stops that have failed in a row, and the last error. */
  readonly failedCommands?: Readonly<Record<string, FailedCommand>> | undefined;
  /** The recent starts of warm units behind their gates, for the backoff. */
  readonly warmUps?: Attempts | undefined;
  /** The latest preserved snapshot of its diverged data. */
  readonly preserved?: KeptCopy | undefined;
  /** The highest epoch that its Redis has named when it refused one of our commands. */
  readonly newerEpoch?: number | undefined;
  /** The server's answer when it refused to change its role. Cleared when it accepts such a command. */
  readonly roleRefusal?: string | undefined;
  /** The address that its last `readdress` tried without success. Status then records it. */
  readonly failedAddress?: { readonly host: string; readonly port: number } | undefined;
  /** The last `setPasswordHash` that it carried out or refused. */
  readonly newPassword?:
    | { readonly hash: string; readonly isAccepted: boolean; readonly refusal?: string }
    | undefined;
  /** Start time of the rotation at whose end its clients were disconnected. */
  readonly disconnectedFor?: string | undefined;
  /** When (ms) the programs' `check` units were last started on the node. */
  readonly rehearsedAt?: number | undefined;
  /** When its host last found that its Redis answers there, though nobody else reaches it (ms). */
  readonly aliveThereAt?: number | undefined;
  /**
   * Our starts of its Redis, for backoff in an outage. Unlike `status.repairs`, they need not wait for a status write.
   */
  readonly redisStarts?: Attempts | undefined;
  /** When (ms) its power fence was last asked to power it on, and last asked whether it is off. */
  readonly switchedOnAt?: number | undefined;
  readonly askedIfOffAt?: number | undefined;
  /**
   * When (ms) a setting that may soon change again was last set. The config file is written once the setting
   * has lasted.
   */
  readonly passingSetAt?: number | undefined;
  /** When (ms) the controller last let it accept writes without a replica. */
  readonly openedAt?: number | undefined;
}

/** Written by the modules in `fencing`. */
interface FencingMemory {
  /** Its Redis has restarted since its host last answered. If the whole machine has, no watchdog runs there. */
  readonly mayLackWatchdog?: boolean | undefined;
  /** The length (s) of the lease that a probe last sent to its watchdog. */
  readonly leaseSent?: number | undefined;
  readonly lastRenewal?: LastRenewal | undefined;
  /** It is a primary that no standby could replace. It gets a long lease once status has that on record. */
  readonly wantsLongLease?: true | undefined;
  /** When (ms) it was last without acknowledgements under a write fence. Once lifted, that stays off for a while. */
  readonly quietAt?: number | undefined;
  readonly replicaContact?: ReplicaContact | undefined;
  readonly reception?: Reception | undefined;
  readonly fence?: FenceMemory | undefined;
}

interface FailedCommand extends Attempts {
  readonly message: string;
  readonly units?: readonly string[] | undefined;
}

export interface NodeMemory extends ProbeMemory, ConfigMemory, OutcomeMemory, FencingMemory {}

/** An action that succeeded a short while ago, and how often in a row. */
export interface Repetition {
  /** Equal for actions that do the same. */
  readonly id: string;
  readonly kind: string;
  readonly node: string;
  readonly purpose: string;
  /** The step, if it is one of several towards a preserved snapshot. */
  readonly step?: string;
  readonly epoch: number;
  /** The Redis process on its node. */
  readonly runId?: string | undefined;
  readonly count: number;
  /** When (ms) it last succeeded, and when a plan last needed it. */
  readonly doneAt: number;
  readonly neededAt: number;
}

export interface Memory {
  readonly nodes: Readonly<Record<string, NodeMemory>>;
  readonly progress?: Progress;
  /** A transition may have reached the store. Until a status write succeeds, lifting a write fence waits for one. */
  readonly isChangeInDoubt?: true;
  /** The last pass refused a switchover because `sameFiles` differ. */
  readonly refusesOverFiles?: true | undefined;
  /** When (ms) writes were last known to be down. Storing it would cost a write of status in every pass. */
  readonly writesDownAt?: number;
  /** The lineage of replication IDs. It goes into status with the next write. */
  readonly ledger?: Ledger;
  /** By unit. */
  readonly heartbeats?: Readonly<Record<string, HeartbeatMemory>>;
  /** The names of the ACL users that differ between the `lastUsers` of two nodes, by pair. */
  readonly differingUsers?: Readonly<Record<string, readonly string[]>>;
  readonly repetitions?: readonly Repetition[];
  readonly blackout?: Blackout | undefined;
  /** When (ms) each wait of the last pass began, by its name (`report/next-probe.ts`). */
  readonly waits?: Readonly<Record<string, number>> | undefined;
}

/** A time (ms) in which every Redis was unreachable. Without `to`, it still lasts. */
export interface Blackout {
  readonly from: number;
  readonly to?: number;
}

export const emptyMemory: Memory = { nodes: {} };

export function nodeMemory(memory: Memory, name: string): NodeMemory {
  return memory.nodes[name] ?? {};
}

export function withNodeMemory(memory: Memory, name: string, change: Partial<NodeMemory>): Memory {
  return { ...memory, nodes: { ...memory.nodes, [name]: { ...nodeMemory(memory, name), ...change } } };
}

/** The longest time (ms) between two probes of an idle loop: a second, plus the wait for an unreachable Redis. */
export const maxProbeGapMs = 1_500;

/** A role as memory keeps it. `of` is the name of a replica's primary, or its address if it is not in the group. */
export const roleName = (of?: string): string => (of === undefined ? 'primary' : `replica of ${of}`);

/**
 * Records the role from a probe or an action. After a change, the config file counts as outdated until it is written.
 */
export function withRole({ knownRole, isRoleWritten, saved }: NodeMemory, role: string): ConfigMemory {
  return (knownRole ?? role) === role
    ? { knownRole: role, isRoleWritten, saved }
    : { knownRole: role, isRoleWritten: false, saved: false };
}
