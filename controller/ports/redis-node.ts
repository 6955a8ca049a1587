import type { Outcome } from '../../reconcilers/action.ts';
import type { AclUsers, Categories } from '../../reconcilers/facts/clients/client-view.ts';
import type { RedisView } from '../../reconcilers/facts/observation.ts';
import type { Position } from '../../reconcilers/plan/hand-over.ts';
import type { Liveness } from './liveness.ts';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** The value that a call has read, or its failure. Calls that return a `Reply` never reject. */
export type Reply<T> = { readonly kind: 'done'; readonly value: T } | Exclude<Outcome, { kind: 'done' }>;

export type ReplicationPosition = Position;

/** Reads a server's ACL for the check before a switchover. undefined: the server does not report it. */
export interface UserAccessPort {
  users(): Promise<AclUsers | undefined>;
  categories(): Promise<Categories | undefined>;
  /** Filters the users to those that have a connected client. Returns all of them if that is unknown. */
  connectedAmong(users: readonly string[]): Promise<readonly string[]>;
}

/**
 * One Redis server over one lasting connection. Every call that changes something needs a `claim` before it:
 * the connection announces its epoch, refuses when the server has a connection with a higher one, and ends
 * connections with a lower one.
 */
export interface RedisNodePort {
  /**
   * Probes once; connects first when there is no connection. Never rejects; bounded by the adapter's
   * timeouts. `mayRecall`: values that rarely change, such as settings, may be reused from a recent probe.
   */
  observe(mayRecall?: boolean): Promise<RedisView>;
  claim(epoch: number): Promise<Outcome>;
  position(): Promise<Reply<ReplicationPosition>>;
  /**
   * A hint that a handover is about to pause writes here: finds out which clients its demotion must disconnect first.
   */
  surveyClients?(): Promise<void>;
  /** CLIENT PAUSE ms WRITE. Gives the node's position after it, in the same round trip, since writers are waiting. */
  pauseWrites(milliseconds: number): Promise<Reply<ReplicationPosition>>;
  /** CLIENT UNPAUSE, or FAILOVER ABORT if a FAILOVER blocks the writes. */
  resumeWrites(blockedBy?: 'pause' | 'failover'): Promise<Outcome>;
  /**
   * REPLICAOF host port. Refused when the connection is not that of the last probe, as for `promote`. Unless
   * `verbatim`, a node's name may be replaced with its IP address. `detail.offset`: where its data ends.
   */
  follow(primary: Endpoint, how?: 'verbatim'): Promise<Outcome>;
  /**
   * REPLICAOF NO ONE. Refused when the connection is not that of the last probe: the server may have restarted since.
   * `pauseMs`: in the same round trip, writes are first paused for this long, or resumed if it is 0.
   */
  promote(pauseMs?: number): Promise<Outcome>;
  /**
   * Makes StackExchange.Redis clients reread the role, as `promote` does. Each promotion gets at most three notices and
   * one disconnect. Unless the change `isUnderWay`, the controller that completed it has disconnected them already.
   */
  announcePromotion?(isUnderWay?: boolean): Promise<Outcome>;
  /**
   * Disconnects all clients but the caller. After `demoted`, `dropLateClients` disconnects those that come back. On a
   * replica, `detail.subscribers` counts the Pub/Sub clients that were disconnected, if there were any.
   */
  dropClients(why?: 'demoted'): Promise<Outcome>;
  /** Disconnects clients that still use a demoted primary. `seconds` is the time since it was replaced, if known. */
  dropLateClients?(seconds?: number): Promise<Outcome>;
  /**
   * Closes a replica's connection to its primary. `detail.address`: its own end of that connection, if there was one.
   */
  dropLink?(): Promise<Outcome>;
  /** Forces a full resync from this primary. Refused when the connection is not that of the last probe. */
  resyncFrom?(primary: Endpoint): Promise<Outcome>;
  /** Closes the connection of the replica at this `ip:port`, if there is one. */
  dropReplica?(address: string): Promise<Outcome>;
  /** CONFIG REWRITE. It saves no admissions while the resync guard is on. Refused (NoConfigFile) without a file. */
  persistConfig(): Promise<Outcome>;
  /** Lets only these nodes through the resync guard, until the server restarts. Refused if its run ID has changed. */
  admitReplicas(replicas: readonly string[], runId: string): Promise<Outcome>;
  /** Turns the resync guard on, so that the node replicates as its own ACL user, or off, to use the group's user. */
  setGuard(on: boolean): Promise<Outcome>;
  /** Sets masterauth and masteruser to the group's login; the secret stays in the adapter. */
  setReplicationLogin(): Promise<Outcome>;
  /** Makes the node accept the group's password, beside the previous one if it has one, and logs in with it. */
  acceptPassword(): Promise<Outcome>;
  /** Makes the group's password the only one that the node accepts (requirepass, or the ACL user's passwords). */
  retirePassword(): Promise<Outcome>;
  /**
   * Adds or removes a password by its SHA-256; never removes the group's. `detail.aclFile`: where it was saved, or ''.
   */
  setPasswordHash?(hash: string, isAccepted: boolean): Promise<Outcome>;
  /** The SHA-256 of each password of the group's user. */
  passwordHashes?(): Promise<Reply<readonly string[]>>;
  setConfig(settings: Readonly<Record<string, string>>): Promise<Outcome>;
  /**
   * SCRIPT KILL, without a claim: a busy server accepts no other command. Refused when the script has written
   * something.
   */
  endScript(): Promise<Outcome>;
  /**
   * Begins a snapshot (BGSAVE) or an AOF rewrite, and does not wait for it. Refused with SaveBusy while one is written.
   */
  startSave(command?: 'bgrewriteaof'): Promise<Outcome>;
  /**
   * Path of the last snapshot, on the node. Refused while a snapshot is being written, and when the last one failed.
   */
  savedFile(): Promise<Reply<string>>;
  /** Reads a heartbeat key. Its time is the timestamp in its value, or now if the key exists with any other value. */
  liveness?(key: string): Promise<Reply<Liveness>>;
  /** A hint that a role change may follow in two round trips, so that the connection is ready for it. */
  expectRoleChange?(): void;
  /** The extra time (ms) for the network round trip that is added to the command timeout. Absent: none. */
  allowanceMs?(): number;
  /** Called when the persistent connection is lost, which is the earliest sign of a crash. */
  onLost(listener: () => void): void;
  close(): void;
}

/** The methods that change nothing on the server. Only a leader may call the others. */
export const redisReads = [
  'observe',
  'position',
  'savedFile',
  'liveness',
  'surveyClients',
  'expectRoleChange',
  'allowanceMs',
  'onLost',
  'close',
] as const satisfies readonly (keyof RedisNodePort)[];
