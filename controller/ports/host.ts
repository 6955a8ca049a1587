import type { HostCommand, Outcome } from '../../reconcilers/action.ts';
import type { SurveyedProgram } from '../../reconcilers/adopt/surveyed-host.ts';
import type { Leftover } from '../../reconcilers/doctor/examined-group.ts';
import type { HostView, RehearsalView, SnapshotDisk } from '../../reconcilers/facts/observation.ts';
import type { ContainerFault } from '../../reconcilers/facts/programs/container-faults.ts';
import type { LeaseOptions } from '../../reconcilers/fencing/lease.ts';
import type { Declaration } from '../../reconcilers/plan/settings/config-rewrite.ts';
import type { HostSource, Liveness } from './liveness.ts';
import type { Endpoint, Reply } from './redis-node.ts';

export type { LeaseOptions };

/** A program on a host that is connected to Redis. `own` is the local address of that connection. */
export interface ConnectedProgram extends SurveyedProgram {
  readonly own: string;
}

export interface RehearsalQuestion {
  readonly checks: readonly string[];
  readonly files: readonly string[];
}

export type Rehearsed = Extract<RehearsalView, { readonly checks: unknown }>;

export interface RoleAtStart {
  readonly file: string;
  /** In Redis's form: HOST PORT, or NO ONE. */
  readonly replicaOf: string;
  /** Where users and modules are declared. */
  readonly declared?: readonly Declaration[];
}

/** How a node's Redis must start, whatever its config file says (docs/design/start-hook.md). */
export interface StartRecord {
  /** The node's user of the resync guard. Absent: the guard is off. */
  readonly user?: string;
  /** The prefix of the password in `masterauth`, which carries the group's ID. */
  readonly mark?: string;
  /** Absent: the node is the primary. */
  readonly replicaOf?: Endpoint;
  readonly minReplicas: number;
  readonly hasPassword: boolean;
  readonly peers: readonly (Endpoint & { readonly name: string })[];
  /** A `maxmemory` that the spec does not set. The hook keeps it if the config file's is too low for the data. */
  readonly memory?: { readonly limitBytes: number; readonly usedBytes: number };
  /** Lines of a config file, with the managed settings and password hashes. Asks Redis. */
  readonly directives: () => Promise<Reply<readonly string[]>>;
}

/** Starts Redis from a record, so that its config file needs no rewrite. */
export interface StartHook {
  /** done once the record is on the host's disk. */
  save(record: StartRecord, epoch: number): Promise<Outcome | 'no hook'>;
}

export interface CopyCommand {
  readonly path: string;
  readonly epoch: number;
  /**
   * The replication ID and offset of the file's data. The host records both beside the copy. It deletes only the
   * snapshots that the new one contains: those of its replication ID up to its offset.
   */
  readonly replicationId: string;
  readonly offset: number;
}

export interface CopiedFile {
  readonly path: string;
  readonly bytes: number;
}

/**
 * Controls a node's machine: its units and its disk. Every call that changes something carries the epoch. The
 * host stores the highest epoch that it has seen, and refuses a lower one with reason EpochTooOld.
 * A "gate" is where a warm program waits, loaded but idle, until its node is primary.
 * Test doubles may leave out an optional method. A real adapter implements it, or names it as unsupported.
 */
export interface HostPort {
  /**
   * Reads the state of the group's units and of Redis's own unit, and the epoch. With `lease`, the same round trip
   * renews the dead-man lease, counted from the moment of this call. Never rejects, and takes a limited time.
   */
  observe(lease?: LeaseOptions): Promise<HostView>;
  /** Starts the units and opens their gates. done only when all of them run; one that already runs is left alone. */
  startUnits(units: readonly string[], epoch: number): Promise<Outcome>;
  /**
   * Stops the units. done only when every main process and its children are gone. A unit that waits at a
   * closed gate keeps waiting, since it has done nothing yet.
   */
  stopUnits(units: readonly string[], epoch: number): Promise<Outcome>;
  /** done when the host has begun to stop them: a later probe shows the result. A program may take minutes. */
  beginStop(units: readonly string[], epoch: number): Promise<Outcome>;
  /** Starts units with closed gates, without waiting for them to load. A unit past its gate is stopped first. */
  warmUp(units: readonly string[], epoch: number): Promise<Outcome>;
  /** Stops units that ignore their gates. They count as working until they have stopped. */
  shutOut(units: readonly string[], epoch: number): Promise<Outcome>;
  /** Watches these warm units' gates for a read, which opens them. It leaves a gate shut while its unit runs. */
  watchGate(units: readonly string[], epoch: number): Promise<Outcome>;
  /** Kills units with SIGKILL, as a crash would. done also if they are not running. */
  kill(units: readonly string[], epoch: number): Promise<Outcome>;
  /** Starts these oneshot `check` units. `rehearsal` reports their results. */
  runChecks(units: readonly string[], epoch: number): Promise<Outcome>;
  /** The last results of these checks, and hashes of these files. */
  rehearsal?(asked: RehearsalQuestion): Promise<Reply<Rehearsed>>;
  /** Carries out one of `hostCommands`, for the node as a whole. */
  runCommand(command: HostCommand, epoch: number): Promise<Outcome>;
  /**
   * Begins to copy a file on the node under a dated name, and waits for at most a second. underway: the copy goes on,
   * and later probes show its progress. On a remote machine it goes on even if this controller exits.
   */
  copyAside(command: CopyCommand): Promise<Reply<CopiedFile | 'underway'>>;
  /** Facts about the machine, as `examine` of deploy/understudy-node prints them. */
  examine?(peers: readonly Endpoint[]): Promise<Reply<readonly string[]>>;
  /**
   * Whether the machine can open a TCP connection to this address within a second. False also if unknown.
   * Never rejects.
   */
  reaches?(peer: Endpoint): Promise<boolean>;
  /** The programs there that are connected to a Redis on these ports. */
  clients?(ports: readonly number[]): Promise<Reply<readonly ConnectedProgram[]>>;
  /** What is wrong with the containers that these units, or their timers' jobs, start. Empty also if unknown. */
  containerUnits?(units: readonly string[]): Promise<readonly ContainerFault[]>;
  /** The last lines that a unit of the group wrote. */
  logOf?(unit: string): Promise<Reply<readonly string[]>>;
  /**
   * What CONFIG REWRITE has left in this config file, by default that of Redis's unit. undefined: the host cannot say.
   */
  configLeftovers?(configFile?: string): Promise<readonly Leftover[] | undefined>;
  /** The content of a preserved snapshot on its disk. Throws UnderstudyError. */
  readCopy?(path: string): AsyncIterable<Buffer>;
  /**
   * Deletes a preserved snapshot; done also if it is gone already. It carries no epoch, since it changes no
   * role or program.
   */
  removeCopy?(path: string): Promise<Outcome>;
  /**
   * The last `replicaof` that Redis would read when it starts with this config file, and the file that
   * contains it; 'no one' when there is none. undefined: the host cannot say.
   */
  roleAtStart?(configFile: string): Promise<RoleAtStart | undefined>;
  /**
   * Keeps the start record current. It costs nothing if the host has it already or has no start hook,
   * so callers repeat it instead of checking an outcome. Never rejects.
   */
  recordStart?(record: StartRecord, epoch: number): Promise<void>;
  /** From now on, a primary that restarts waits for this controller's check. It costs nothing if it is repeated. */
  announceController?(): void;
  startHook?(): StartHook | undefined;
  /** When a program last touched a file there, or whether its URL answers now. */
  liveness?(source: HostSource): Promise<Reply<Liveness>>;
  /** Called when a unit's state may have changed by itself. */
  onChange(listener: () => void): void;
  close(): void;
}

/** The methods that change nothing on the host. Only a leader may call the others. */
export const hostReads = [
  'rehearsal',
  'examine',
  'reaches',
  'clients',
  'containerUnits',
  'logOf',
  'configLeftovers',
  'readCopy',
  'roleAtStart',
  'liveness',
  'onChange',
  'close',
] as const satisfies readonly (keyof HostPort)[];

export interface PullCommand extends Pick<CopyCommand, 'epoch'> {
  readonly runId: string;
  /** The node is a replica without a link, which refuses PSYNC. */
  readonly isDisconnected: boolean;
}

/** The snapshots of one node that the controller preserves itself, because the node has no host. */
export interface PulledSnapshotsPort extends Required<Pick<HostPort, 'readCopy' | 'removeCopy'>> {
  /** Without `copies` if the folder cannot be read. `runId`: of the node's Redis, if it answers. */
  view(runId?: string): SnapshotDisk;
  /** Begins to fetch the node's data through its Redis port, and does not wait. `view` shows the result. */
  pull(command: PullCommand): Promise<Outcome>;
  /** Brings `view` up to date after a deletion by somebody else. Absent: it always is. */
  refresh?(): Promise<void>;
  /** Abandons a running pull. */
  close(): void;
}
