import type { KeyCollapse } from '../../crd/key-collapse-status.ts';
import type { PowerFence } from '../../crd/status/power-fence-status.ts';
import type { LastSeen } from '../../crd/status.ts';
import type { Attempts } from '../backoff.ts';
import type { History, Ledger } from '../lineage/history.ts';
import type { KeyCounts } from '../lineage/key-collapse.ts';
import type { Run } from '../lineage/run.ts';
import type { UsersOfServer } from './clients/locked-out.ts';
import type { ServerView, WriteBlock } from './observation.ts';
import type { WitnessMemory } from './process-evidence.ts';
import type { HeartbeatMemory } from './programs/heartbeat.ts';
import type { LoadedCode, RehearsalMemory } from './programs/rehearsal.ts';
import type { UnitFailure, UnitRun } from './programs/unit-run.ts';
import type { KnownIntegrity } from './replication/integrity.ts';
import type { ClosedData, Preserving } from './replication/preserving.ts';

/** The progress of a started change of primary. If the controller dies, this is lost, and the steps are done again. */
export interface Progress {
  readonly epoch: number;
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
  /** How many the old primary had at the handover. */
  readonly subscribers?: number;
  /** Why it cannot be finished, as an action refused it. */
  readonly refusal?: { readonly reason: string; readonly message: string };
  /** Orders to stop the old primary's Redis that did not end as done. */
  readonly failedFences?: number;
  /** Why units cannot be started beside the new primary. */
  readonly unitsRefusal?: { readonly reason: string; readonly message: string };
  /** Actions of unknown outcome so far. */
  readonly unknowns: number;
  /** The message of the last of them. */
  readonly doubt?: string;
}

/** A setting that we applied; `shown` is what Redis showed at the first look after that. */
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

/** `count` and `at` say how often the file was written, or tried to be, since; and when last (ms). */
export interface Unwritable extends Attempts {
  /** The error of Redis when it could not write its config file, or the line of the included file. */
  readonly message: string;
  readonly errno?: string;
  readonly includedFile?: string;
  /** CONFIG REWRITE is unsafe there, and `message` says why. */
  readonly isSkipped?: boolean;
  /** Its host has come back since, so the cause may be gone. */
  readonly isHostBack?: true;
}

/** Diverged data of a node, set aside before it was overwritten. */
interface KeptCopy {
  readonly path: string;
  readonly bytes: number;
  readonly replicationId: string;
  readonly offset: number;
  /** When it was made (ms). */
  readonly at: number;
}

/** How far a primary's replication stream had come at some look, and how fast it grew. */
export interface Pace {
  readonly replicationId: string;
  readonly offset: number;
  readonly at: number;
  /** The fastest of the last minute, and when that was measured (ms); absent before two looks at one history. */
  readonly bytesPerSecond?: number;
  readonly measuredAt?: number;
  /** Where the measure before this one ended. */
  readonly earlier?: { readonly offset: number; readonly at: number };
}

/** For each other node: the last time (ms) that it may have acknowledged this node's writes, and whether that had stopped at the last look. */
export type ReplicaContact = Readonly<Record<string, { readonly until: number; readonly isOver: boolean }>>;

/** For each other node: since when (ms) it has received nothing of this node's replication stream, and where it stands in it. */
export type Reception = Readonly<
  Record<string, { readonly until: number; readonly position?: History | 'unknown' }>
>;

/** The last renewal that a silent host may have received: when (ms) it began at the latest, and on which terms. */
export interface LastRenewal {
  readonly at: number;
  readonly seconds: number;
  readonly killAfterSeconds: number;
}

/** A change on a node that the controller did not make. `name` is the unit or the setting. */
export interface ManualChange {
  readonly kind: 'stop' | 'start' | 'promote' | 'set';
  readonly name: string;
}

/** Attempts after which the node has not stayed in sync. */
export interface Episode {
  readonly count: number;
  /** When (ms) it is over if the node stays well. Absent: the node is not well. */
  readonly until?: number | undefined;
}

export interface Crashes extends Episode {
  /** The last one ended a process that was still loading its data. */
  readonly wasLoading?: boolean | undefined;
}

export interface Setbacks {
  readonly crashes: Crashes | undefined;
  readonly resyncs: Episode | undefined;
  /** The rest is what the previous probe showed. */
  readonly restarts: number | undefined;
  readonly hasFailed: boolean;
  readonly startedAt: number | undefined;
  readonly isLeaving: boolean;
  readonly isSyncing: boolean;
  /** `sync_full` of its primary, if that has served no other full resync since. */
  readonly fullResyncs: number | undefined;
}

/** A fence has said "off" after our order, or without one. */
type OffProof = 'PoweredOff' | 'OperatorConfirmed';

export interface FenceMemory extends PowerFence {
  /** An order waits for its outcome. */
  readonly isSending?: boolean | undefined;
  /** When (ms) the last order ended. */
  readonly endedAt?: number | undefined;
  /** An order that has ended may still act. */
  readonly isInDoubt?: boolean | undefined;
  /** The fence has said at this time (ms) that the node is off, and no probe has settled that yet. */
  readonly claim?: { readonly proof: OffProof; readonly at: number } | undefined;
  /** A claim that a probe has borne out. */
  readonly off?: OffProof | undefined;
  /** Its last answer to the monitor. */
  readonly answer?: 'on' | 'off' | 'none' | undefined;
  /** Its last usable answer was too slow for an order. */
  readonly wasSlow?: true | undefined;
  /** Since when (ms) every answer was "on". */
  readonly onSince?: number | undefined;
  /** When (ms) the first probe began that found no life on the node. */
  readonly silentSince?: number | undefined;
  /** The last answer was "on", and its question came after that. */
  readonly isOnInSilence?: boolean | undefined;
  /** Since when (ms) every answer was "off", and when the node was first seen alive after that. */
  readonly offSince?: number | undefined;
  readonly beliedAt?: number | undefined;
}

/** A pod whose Redis gives no usable answer. */
export interface PodAbsence {
  /** Of the pod that has its name now, if that has an address. */
  readonly uid: string | undefined;
  /** Since when (ms) nothing at all has come from there. */
  readonly silentSince: number | undefined;
  /** The position that the primary must have reached, for the group to do without its volume. */
  readonly held: Pick<History, 'replicationId' | 'offset'> | undefined;
}

/** Written by `note-look.ts` at each probe. A resync also amends `integrity`. */
interface ProbeMemory extends WitnessMemory, SightMemory, PortMemory, KeyMemory, ProgramMemory {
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
  /** Since when it has loaded its data set: whatever ran there before has ended (ms). */
  readonly loadingSince?: number | undefined;
  /** Since when a script has run there that keeps it from answering (ms). */
  readonly busySince?: number | undefined;
  /** When (ms) its Redis last said that it loads its data or runs a script. Cleared once it serves clients again. */
  readonly toldOfWorkAt?: number | undefined;
  /** When (ms) its Redis last gave no answer to a look. Cleared once it has heard a primary again. */
  readonly redisSilentAt?: number | undefined;
  /** When a look that its Redis answered began (ms). */
  readonly redisHeardAt?: number | undefined;
  readonly hostSilentSince?: number | undefined;
  /** Since when none of the replicas that answer has heard it, while it does not answer itself (ms). */
  readonly lostSince?: number | undefined;
  /** Whether its host answered the last look. */
  readonly hostAnswers?: boolean | undefined;
  /** The boot of its host that answered last. */
  readonly bootId?: string | undefined;
  /** Whether its Redis turned new connections away when it last replied. */
  readonly turnsAway?: boolean | undefined;
  /** Whether its watchdog stops a Redis that it cannot close, as its host last reported. */
  readonly stopsRedis?: boolean | undefined;
  /** It is not the primary, and its Redis has exited since it last answered: how a later process starts. */
  readonly restartsAs?: 'closed' | 'open' | undefined;
  /** Since when every other node has answered and none was its replica: nothing acknowledges to it (ms). */
  readonly aloneSince?: number | undefined;
  /** The primary that it was last seen to hear as a replica, and when it last did (ms). */
  readonly heard?: { readonly of: string; readonly at: number } | undefined;
  readonly integrity?: KnownIntegrity | undefined;
  /** Since when it has been a healthy replica in sync. */
  readonly inSyncSince?: number | undefined;
  /** Since when (ms) it has been out of sync with a primary that answers. */
  readonly outOfSyncSince?: number | undefined;
  /** Since when (ms) it has been a primary that cannot save. */
  readonly diskFailingSince?: number | undefined;
  /** When (ms) it was last seen to have lost sync. */
  readonly lostSyncAt?: number | undefined;
  /** The address at which it does not find its primary, and since when (ms). */
  readonly failingPin?: { readonly ip: string | undefined; readonly since: number } | undefined;
  readonly run?: Run | undefined;
  /** Whether its Redis saved its data when it last answered. */
  readonly isPersistent?: boolean | undefined;
  /** It has keys, or had some when an operator accepted its data. */
  readonly hadKeys?: boolean | undefined;
  /** When its Redis refused connections while its host did not answer (ms): a machine that shuts down or boots. Cleared when it is up. */
  readonly restartingAt?: number | undefined;
  /** While it is a primary that takes no writes. */
  readonly closed?: ClosedData | undefined;
  /** Its users when it last listed them, so that a failover can name those that its successor lacks. */
  readonly lastUsers?: UsersOfServer | undefined;
}

/** Written by `last-seen.ts`. A lift of the write fence also amends `lastSeen`. */
export interface SightMemory {
  /** The node as it was last seen as a primary. */
  readonly lastSeen?: LastSeen | undefined;
  /** How fast its replication stream grows, and from where that is measured. */
  readonly pace?: Pace | undefined;
  /** Its write fence was dormant at the last probe of its Redis, or was about to be. */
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

/** Written by `programsNow` in `note-look.ts`. A start or a stop also amends `unitRuns`. */
export interface ProgramMemory {
  /** How its units have fared. */
  readonly unitRuns?: Readonly<Record<string, UnitRun>> | undefined;
  /** The programs that were lately unable to run there. */
  readonly unitFailures?: Readonly<Record<string, UnitFailure>> | undefined;
  /** How often in a row each warm program has exited there before its gate. */
  readonly failedLoads?: Readonly<Record<string, number>> | undefined;
  /** The programs that were added to the spec, and have not stayed up there yet. */
  readonly untriedUnits?: readonly string[] | undefined;
  /** Whether its host could run the group's programs, as their checks have it. */
  readonly rehearsal?: RehearsalMemory | undefined;
  /** Which version of their files its warm programs have loaded. */
  readonly loadedCode?: Readonly<Record<string, LoadedCode>> | undefined;
}

/** Written by `withRole` and `plan/settings`. A probe or a verdict may find it outdated. */
export interface ConfigMemory {
  /** Its role after the last look or action (`roleName`). */
  readonly knownRole?: string | undefined;
  /** false: its role has changed, and its config file may have another one. */
  readonly isRoleWritten?: boolean | undefined;
  /**
   * When (ms) its config file was last to be written because it named an old role. Cleared when it names the right one. A file
   * that never changes belongs to another Redis, so it is not written each time that it is read.
   */
  readonly oldRoleFoundAt?: number | undefined;
  /** Its config file was written after the last change there, whoever made it. */
  readonly saved?: boolean | undefined;
  /** Its config files would give it an old role at the next start. */
  readonly unwritable?: Unwritable | undefined;
  /** Settings that we applied: Redis may show one otherwise than asked, though it took it. */
  readonly acceptedConfig?: Readonly<Record<string, AcceptedSetting>> | undefined;
  /** Settings that its server refused together, and its message about the first wrong one. */
  readonly refusedConfig?: RefusedConfig | undefined;
}

/** Written by `note-outcome.ts`. A probe only advances or clears the first five. */
export interface OutcomeMemory {
  /** A script there cannot be ended, since it has written something. Cleared when its Redis answers again. */
  readonly scriptStays?: boolean | undefined;
  /** The new primary for which this former primary was completely demoted: clients disconnected, role saved. */
  readonly demotedFor?: string | undefined;
  /** How far the next copy of its diverged data has come. */
  readonly preserving?: Preserving | undefined;
  /** Starts of units by us that did not last. */
  readonly unitStarts?: (Attempts & { readonly refusal?: string }) | undefined;
  /** Starts of units there behind their gates, in a short time, and when the last one was (ms). */
  readonly warmUps?: Attempts | undefined;
  /** Where its diverged data was copied, and for which data (replication id) that was. */
  readonly preserved?: KeptCopy | undefined;
  /** The highest epoch in whose name its Redis refused an order of ours. */
  readonly newerEpoch?: number | undefined;
  /** The server's answer when it refused to change its role. Cleared when it accepts such an order. */
  readonly roleRefusal?: string | undefined;
  /** The last `setPasswordHash` that it carried out or refused. */
  readonly newPassword?:
    | { readonly hash: string; readonly isAccepted: boolean; readonly refusal?: string }
    | undefined;
  /** Start time of the rotation at whose end its clients were disconnected. */
  readonly disconnectedFor?: string | undefined;
  /** When checks were last begun there (ms). */
  readonly rehearsedAt?: number | undefined;
  /** When its host last found that its Redis answers there, though nobody else reaches it (ms). */
  readonly aliveThereAt?: number | undefined;
  /**
   * Starts of its Redis by us, and when the last one was (ms). They pace the starts that end an outage. Those are not in
   * status.repairs, because they should not wait for a write of their own.
   */
  readonly redisStarts?: Attempts | undefined;
  /** When its fence was last asked to switch it on again (ms). */
  readonly switchedOnAt?: number | undefined;
  /** When (ms) its fence was last asked whether the node is off. */
  readonly askedIfOffAt?: number | undefined;
  /** When (ms) a setting was last changed that may soon change again. Its config file is written once the setting has lasted. */
  readonly passingSetAt?: number | undefined;
  /** When (ms) the controller last let it accept writes without a replica. */
  readonly openedAt?: number | undefined;
}

/** Written by the modules in `fencing`. */
interface FencingMemory {
  /** Whether its Redis has started since its host was last heard. The whole machine may have, and then no watch runs there. */
  readonly mayLackWatch?: boolean | undefined;
  /** The length (s) of the lease that a look last sent to its watch. */
  readonly leaseTold?: number | undefined;
  readonly lastRenewal?: LastRenewal | undefined;
  /** For a primary that refuses writes alone: when (ms) it last had no acknowledgement. Cleared after a while. */
  readonly quietAt?: number | undefined;
  readonly replicaContact?: ReplicaContact | undefined;
  readonly reception?: Reception | undefined;
  readonly fence?: FenceMemory | undefined;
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

/** The planner's memory between two passes of one controller process. Losing it is always safe. */
export interface Memory {
  readonly nodes: Readonly<Record<string, NodeMemory>>;
  readonly progress?: Progress;
  /** The record of a change of primary was sent, and no later write has settled whether it arrived. */
  readonly isChangeInDoubt?: true;
  /** It goes into status with the next write. */
  readonly ledger?: Ledger;
  /** What is known of the programs' signs of life, by unit. */
  readonly heartbeats?: Readonly<Record<string, HeartbeatMemory>>;
  readonly repetitions?: readonly Repetition[];
  readonly blackout?: Blackout | undefined;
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

/** The longest time (ms) between two looks of an idle loop: a second, plus the wait for a silent Redis. */
export const longestUnseenMs = 1_500;

/** A role as memory keeps it. `of` is the name of a replica's primary, or its address if it is not in the group. */
export const roleName = (of?: string): string => (of === undefined ? 'primary' : `replica of ${of}`);

/** The role that a look found or an action gave. If it is a new one, the config file counts as outdated until it is written. */
export function withRole({ knownRole, isRoleWritten, saved }: NodeMemory, role: string): ConfigMemory {
  return (knownRole ?? role) === role
    ? { knownRole: role, isRoleWritten, saved }
    : { knownRole: role, isRoleWritten: false, saved: false };
}
