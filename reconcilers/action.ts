import type { Address } from '../crd/status/internal-status.ts';
import type { FencingProof, Status } from '../crd/status.ts';
import type { Repair } from './facts/repairs.ts';
import type { Changes } from './lineage/expiry.ts';
import type { History } from './lineage/history.ts';

/** Proof that a node's units have stopped. A unit starts only with such a proof for every other node. */
export interface ProvedStopped {
  readonly node: string;
  readonly proof: FencingProof;
}

/** Maps each node-wide host command to its verb in deploy/understudy-node. An effect of that kind runs the verb. */
export const hostCommands = {
  /** Stops Redis's own unit so that it stays down; done only when it is proved gone. */
  stopRedis: 'stop-redis',
  /** Begins a clean stop of a replaced primary's Redis, even if that still responds locally. */
  stopReplaced: 'stop-replaced',
  /** Starts Redis's own unit again; done when it runs. */
  startRedis: 'start-redis',
  /**
   * Disconnects the clients of a primary at maxclients, via the watchdog's connection, unless it accepts
   * writes by then.
   */
  makeRoom: 'make-room',
  /** Tells a primary at maxclients that refuses writes, and admits nobody, to save and exit. It is never killed. */
  stopFull: 'stop-full',
  /** Records on a replaced primary's host that its Redis must refuse writes when it starts. Redis may be down. */
  assignStandby: 'assign-standby',
  /** Releases a shutdown of Redis that is being delayed until another node is primary. */
  allowStop: 'allow-stop',
  /** Prepares the host to take the virtual IP as soon as its Redis becomes the primary. */
  expectAddress: 'expect-address',
} as const;

export type HostCommand = keyof typeof hostCommands;

/**
 * Writes status before anything irreversible happens: after a crash, the record is all that the next controller knows.
 */
interface Recording {
  readonly kind: 'record';
  readonly status: Status;
  /** True if this write begins a change of primary, or takes over an unfinished one. */
  readonly opens?: boolean;
}

/**
 * Everything that the controller can do to the nodes. All actions of a plan have the same epoch, and a node
 * that has seen a higher one refuses them. Every action is idempotent.
 */
export type Effect =
  | {
      readonly kind: 'handOver';
      readonly from: string;
      readonly to: string;
      /** The old primary's replication ID at the last probe. Another one means that its Redis has restarted. */
      readonly history?: string;
      /** The new primary's `unexpected_error_replies` from before a full resync. With more, it has rejected a write. */
      readonly knownErrorReplies?: number;
      /** The new primary's `evicted_keys` and `maxmemory` (if set) at the last probe, to notice a change since. */
      readonly knownEvictedKeys?: number;
      readonly knownMaxMemoryBytes?: number;
      /** The new primary's `repl-backlog-size` until the old one has connected to it. */
      readonly backlogBytes?: number;
      /** The new primary's backlog is too small, so its writes stay paused until the old primary has connected. */
      readonly holdsWrites?: boolean;
      /** How long writes may be paused, which also limits the whole handover: catchUpTimeoutSeconds. */
      readonly budgetMs: number;
    }
  | {
      readonly kind: 'promote';
      readonly node: string;
      /** Promote the node even while it syncs: it is about to copy a worse data set and still has the better one. */
      readonly evenWhileSyncing: boolean;
      /**
       * The old primary was unreachable. If the candidate hears it now, it is alive, and the candidate is not promoted.
       */
      readonly onlyIfPrimaryUnreachable?: boolean;
      /**
       * The position that the node was chosen for. With another replication ID or a lower offset, it is not promoted.
       */
      readonly expectedData?: Omit<History, 'loaded'>;
      /**
       * The replica's `errorReplies` at the last probe. With more, it has rejected a write since, and is not promoted.
       */
      readonly knownErrorReplies?: number;
      /** The old primary's `maxmemory`, if it had one. A node whose own limit is too low for its data gets this one. */
      readonly primaryMaxMemoryBytes?: number;
    }
  | {
      readonly kind: 'repoint';
      readonly node: string;
      readonly to: string;
      /** The node was a primary: its paused writers are released and its clients disconnected. */
      readonly wasPrimary: boolean;
      /**
       * The node's last probed offset, under a replication ID other than `to`'s. With more data, it is not repointed.
       */
      readonly expectedOffset?: number;
      /** The node refuses writes, but its offset may have grown by the PINGs that it sends to its own replicas. */
      readonly closed?: boolean;
      /**
       * Set when this happens before `to` is promoted, so that the unreachable old primary cannot get its
       * replica back. If the replica hears the old primary now, that one is alive, and nothing is done.
       */
      readonly beforePromotion?: boolean;
      /** `to` is down. The resync guard keeps the node from copying it when it is back. */
      readonly whileDown?: boolean;
      /** The node's changes and saves at the last probe. While those stay, only expiry has moved its offset. */
      readonly expectedChanges?: Changes;
      /**
       * Its writes were paused for a snapshot. A paused replica accepts no data from its primary (seen on Redis 7.0).
       */
      readonly unpauseFirst?: boolean;
      /** The node has replica-read-only no: as a replica it would accept writes, and drop them with its next resync. */
      readonly makeReadOnly?: boolean;
      /** Sets `masterauth` and `masteruser` first: Redis would retry a rejected login without a pause. */
      readonly setLogin?: boolean;
    }
  /** Makes a replica of `to` reach it at this IP address or host name. */
  | {
      readonly kind: 'readdress';
      readonly node: string;
      readonly to: string;
      readonly host: string;
      /** Absent: the port in the spec. */
      readonly port?: number;
      /**
       * The address in use, which need not be the spec's. A link that works there returns to it if the new one fails.
       */
      readonly from?: Address;
    }
  /** Closes a replica's stalled link to `to`. Redis reconnects by itself, with a partial resync. */
  | {
      readonly kind: 'reconnectReplica';
      readonly node: string;
      readonly to: string;
      /** If the replica lacks more than this by now, the link stays: the backlog might not suffice. */
      readonly maxLagBytes: number;
    }
  /** Makes a replica that lacks data, or may, copy all of it from its primary `to`. */
  | {
      readonly kind: 'resyncReplica';
      readonly node: string;
      readonly to: string;
      /** The replication ID of both. If either has another one by now, nothing is done. */
      readonly replicationId: string;
    }
  | {
      readonly kind: 'startUnits';
      readonly node: string;
      readonly units: readonly string[];
      readonly proofs: readonly ProvedStopped[];
    }
  | { readonly kind: 'stopUnits'; readonly node: string; readonly units: readonly string[] }
  | { readonly kind: 'expectAddress'; readonly node: string }
  /**
   * Moves the virtual IP after a handover. The new primary gets it before the old one loses it, and clients
   * that reconnected to the old one meanwhile are disconnected again.
   */
  | {
      readonly kind: 'moveAddress';
      readonly node: string;
      readonly from: string;
      readonly units: readonly string[];
    }
  /** Starts units on a standby. Their programs load, and then wait at their gates until they are allowed to work. */
  | { readonly kind: 'warmUp'; readonly node: string; readonly units: readonly string[] }
  /** Stops warm units that ignore their gates. They count as working until they have stopped. */
  | { readonly kind: 'shutOut'; readonly node: string; readonly units: readonly string[] }
  /** Has the host report the next time that each of these warm units reads its open gate. */
  | { readonly kind: 'watchGate'; readonly node: string; readonly units: readonly string[] }
  /** Begins checks on a standby: units that test whether the group's programs could run there. */
  | { readonly kind: 'rehearse'; readonly node: string; readonly units: readonly string[] }
  /** Begins to stop units and does not wait until they have stopped: nothing else depends on that. */
  | { readonly kind: 'beginStop'; readonly node: string; readonly units: readonly string[] }
  | {
      readonly kind: 'fence';
      readonly node: string;
      /** `stopRedis`: stop Redis through the node's host. `outOfBand`: power the node off (STONITH). */
      readonly method: 'stopRedis' | 'outOfBand';
    }
  /** Ends a stuck CLIENT PAUSE or FAILOVER on the primary. */
  | { readonly kind: 'resumeWrites'; readonly node: string; readonly heldBy: 'pause' | 'failover' }
  /** Kills a script that blocks Redis (SCRIPT KILL); refused when it has written something. */
  | { readonly kind: 'endScript'; readonly node: string }
  /** Begins a snapshot (BGSAVE) on a node whose last one failed. */
  | { readonly kind: 'saveSnapshot'; readonly node: string }
  /** Begins a rewrite (BGREWRITEAOF) of an AOF that a failed write may have damaged. */
  | { readonly kind: 'rewriteAof'; readonly node: string }
  /** Starts a Redis that has crashed, or that the controller stopped to fence it. */
  | { readonly kind: 'startRedis'; readonly node: string }
  | { readonly kind: 'makeRoom'; readonly node: string }
  | { readonly kind: 'stopFull'; readonly node: string }
  | { readonly kind: 'assignStandby'; readonly node: string }
  | { readonly kind: 'stopReplaced'; readonly node: string }
  | { readonly kind: 'allowStop'; readonly node: string }
  /** For a drill: kills units without warning (SIGKILL). */
  | { readonly kind: 'kill'; readonly node: string; readonly units: readonly string[] }
  /** For a drill: powers the node off through its fence. The controller has to detect the failure by itself. */
  | { readonly kind: 'cutPower'; readonly node: string }
  /** Asks the node's power fence whether the node is already off. Changes nothing. */
  | {
      readonly kind: 'askWhetherOff';
      readonly node: string;
      /** The node was proved off earlier. The promotion that follows needs it to be off still. */
      readonly isRecheck?: true;
    }
  /** Powers the node on again through its fence. */
  | {
      readonly kind: 'switchOn';
      readonly node: string;
      /** The machine that the fence of `node` has switched off by mistake. */
      readonly reaches?: string;
    }
  /** Writes the role into the node's config file. Comes last, since it blocks the server for an fsync. */
  | { readonly kind: 'persistRole'; readonly node: string }
  /**
   * One step towards a preserved snapshot of the node's data. Every step also makes the node refuse writes.
   * hold: nothing else. save: Redis begins to write its snapshot. copy: the host begins to copy that file.
   * pull: for a node without a host, the controller begins to fetch the data through the Redis port.
   */
  | {
      readonly kind: 'preserve';
      readonly node: string;
      readonly step: 'hold' | 'save' | 'copy' | 'pull';
      /** The node's position at the last probe. */
      readonly data: { readonly runId: string; readonly replicationId: string; readonly offset: number };
    }
  | {
      readonly kind: 'applyConfig';
      readonly node: string;
      readonly settings: Readonly<Record<string, string>>;
      /** Also set its replication credentials, masterauth and masteruser. No plan contains their values. */
      readonly replicationLogin: boolean;
      /** The setting may change again in a moment: the config file is written once it has lasted. */
      readonly mayPass?: boolean;
      /** The setting is for the running process only, and is never saved. */
      readonly isTransient?: boolean;
    }
  /** Lets only these nodes replicate from the process `runId`: their data has been compared with its own. */
  | {
      readonly kind: 'admitReplicas';
      readonly node: string;
      readonly runId: string;
      readonly replicas: readonly string[];
    }
  /** Turns the node's resync guard on or off, and rewrites its config file. */
  | {
      readonly kind: 'setGuard';
      readonly node: string;
      readonly on: boolean;
      /** A later action of the plan rewrites the file. */
      readonly isSavedLater?: boolean;
    }
  /** Makes the node replicate from the controller, which serves a backup. */
  | {
      readonly kind: 'loadBackup';
      readonly node: string;
      readonly source: { readonly host: string; readonly port: number };
    }
  /** Promotes the node that has loaded a backup. It refuses writes until the restore ends. */
  | { readonly kind: 'promoteRestored'; readonly node: string; readonly replicationId: string }
  /** Adds or removes a password that the controller knows only by its hash. */
  | {
      readonly kind: 'setPasswordHash';
      readonly node: string;
      readonly hash: string;
      readonly isAccepted: boolean;
    }
  /** Disconnects clients after a password rotation, so that they authenticate again. `rotation`: its start time. */
  | { readonly kind: 'disconnectClients'; readonly node: string; readonly rotation: string }
  /**
   * accept: the group's password and the previous one both work. retire: only the group's. first: a Redis without a
   * password gets the group's. No action holds a password.
   */
  | { readonly kind: 'rotatePassword'; readonly node: string; readonly stage: 'accept' | 'retire' | 'first' }
  /** Makes the node accept the passwords that `from` accepts, among them the previous one. */
  | {
      readonly kind: 'rotatePassword';
      readonly node: string;
      readonly stage: 'share';
      readonly from: string;
    };

export type Action = Recording | Effect;

export type EffectOf<Kind extends Effect['kind']> = Extract<Effect, { kind: Kind }>;

/** The outcome of an action. `unknown` (a timeout, a lost connection) never counts as `done` or `refused`. */
export type Outcome =
  | {
      readonly kind: 'done';
      readonly detail?: Readonly<Record<string, string | number>>;
      /** The replication position of the primary that the action has promoted. */
      readonly promoted?: History;
      /**
       * For a power-off. true: the fence switched the machine off. false: it was off already. Absent:
       * unknown.
       */
      readonly switchedOff?: boolean;
    }
  | {
      readonly kind: 'refused';
      readonly reason: string;
      readonly message: string;
      /** EpochTooOld: the epoch that was claimed at the node, where the node reports it. */
      readonly newerEpoch?: number;
      /** InvalidSetting: the settings that were refused. The action's other settings are in force. */
      readonly settings?: readonly string[];
      /** InvalidSetting: the refused settings that Redis takes only at start. */
      readonly startOnly?: readonly string[];
    }
  | { readonly kind: 'unknown'; readonly reason: string; readonly message: string };

export type Failure = Exclude<Outcome, { kind: 'done' }>;
export type Refused = Extract<Outcome, { kind: 'refused' }>;

export const refused = (reason: string, message: string): Failure => ({ kind: 'refused', reason, message });

export const unknown = (message: string): Failure => ({ kind: 'unknown', reason: 'OutcomeUnknown', message });

export interface RepairPlan {
  readonly actions: readonly Effect[];
  readonly repairs: readonly Repair[];
}
