import type { FailoverGroup, FailoverGroupSpec, SecretSource } from '../../crd/failover-group.ts';
import type { ParsedGroup } from '../../crd/parse.ts';
import type { Status } from '../../crd/status.ts';
import type { Advice } from '../../reconcilers/reasons.ts';
import type { OpenFolder } from './files/file-store.ts';
import type { Masker } from './secret.ts';
import type { SecretsPort } from './secrets.ts';

export interface KubeChoice {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  /** Shows text on stderr: a login plugin's prompts, and the cluster that is about to be changed. */
  readonly inform?: ((text: string) => void) | undefined;
}

/** The command-line options that select a group. Only controller/commands/access interprets them. */
export interface GroupChoice extends KubeChoice {
  /** --file: a file or a folder. */
  readonly file: string;
  /** --group: required when there are several. */
  readonly group?: string | undefined;
  readonly stateDir?: string | undefined;
  /** --database-from: a file with a PostgreSQL connection string. */
  readonly databaseFrom?: string | undefined;
  readonly namespace?: string | undefined;
  /** The secrets that the command reads are added to it. */
  readonly masker?: Masker | undefined;
  /** Called with a warning about ignored parts of the connection string. */
  readonly warn?: ((warning: string) => void) | undefined;
}

export interface RecordedStatus {
  readonly generation: number;
  readonly status: Status;
  /** The elected controller, where the store names it. */
  readonly leader?: string | undefined;
  /** Why the leader cannot keep its lease. */
  readonly leaderProblem?: string | undefined;
  /** Why the record could not be read or understood. */
  readonly problem?: string;
}

export type SpecEdit = Partial<Pick<FailoverGroupSpec, 'primary' | 'paused'>>;

export interface ControllerAdvice {
  /** A clause without a full stop, such as "No controller is running on this machine". */
  readonly absent: string;
  /** How to start it. Ends with a command. */
  readonly start: Advice;
  /** How to restart one that is stuck. */
  readonly restart: Advice;
  /** `isControllerRunning` has found the controller frozen; `absent` and `start` are about that. */
  readonly isStuck?: true;
}

export interface WritableSecret {
  /** For messages: a path, or a key of a Secret. */
  readonly location: string;
  /** Rejects if `write` is known to fail. Changes nothing. */
  check?(): Promise<void>;
  /** Replaces the value atomically, and makes sure that the controller gets it. */
  write(value: string): Promise<void>;
}

/** How commands and the web UI reach one group, wherever it is stored. Methods reject with UnderstudyError. */
export interface GroupAccess {
  /** The result of `read` when the group was opened. */
  readonly group: FailoverGroup;
  /** For messages: a path, or NAMESPACE/NAME. */
  readonly location: string;
  /** The arguments that select this group in a command that is pasted into the same shell. */
  readonly commandOptions: readonly string[] | undefined;
  readonly controllerAdvice: ControllerAdvice;
  /**
   * The controller runs on other machines, under a supervisor. The caller may lack its network and secrets,
   * and an absent controller is expected back.
   */
  readonly isRemote?: boolean;
  /** Several controllers elect a leader, so one may run beside a node. */
  readonly hasPeers?: boolean;
  /** The controller's state directory, for a group in a file. */
  readonly stateDir?: (() => Promise<string | undefined>) | undefined;
  /** Opens the folder for preserved snapshots, if the group is stored in a database. */
  readonly databaseFolder?: OpenFolder | undefined;
  /** The stored spec is invalid, and `group` has the last valid one. */
  readonly specProblem?: string;
  /** Resolves secrets with the caller's rights. */
  readonly secrets: Pick<SecretsPort, 'read'>;
  /** The current spec and metadata. The annotations include submitted requests. */
  read(): Promise<FailoverGroup>;
  /** Reads the stored status, even while the spec is invalid. */
  record(): Promise<RecordedStatus>;
  /** Calls `onChange` whenever spec, requests or status may have changed. Returns a function that stops it. */
  watch(onChange: () => void): () => void;
  /** Names the group's cluster to the user, once. Writes through this interface do so themselves. */
  readonly announceChange?: () => void;
  /** Changes all given fields or none. Resolves with whether anything changed. */
  editSpec(edit: SpecEdit): Promise<boolean>;
  /** Edits the group's YAML text, and resolves with whether it changed. Absent: the store keeps no text. */
  readonly editDocument?: (edit: (text: string) => string) => Promise<boolean>;
  /**
   * Submits a request by computing an annotation from its current value. The empty string means no request,
   * and withdraws one. Concurrent calls lose nothing, so `edit` may run more than once.
   */
  request(annotation: string, edit: (value: string) => string): Promise<void>;
  /** Applies the group's submitted requests to another version of it. Absent: the document itself holds them. */
  readonly withRequests?: (group: FailoverGroup) => Promise<FailoverGroup>;
  /** Rejects with NotSupported if a command cannot change this secret. */
  writableSecret(source: SecretSource): Promise<WritableSecret>;
  /** Returns a new secret whose `write` also names it in the spec. Absent or undefined: a command cannot do that. */
  readonly firstPassword?: () => Promise<WritableSecret | undefined>;
  /** False only if it is known that no controller would act on a request. */
  isControllerRunning(): Promise<boolean>;
  /** Whether the controller holds its lock but does not answer. Absent where it has a lease, which expires. */
  readonly isUnresponsive?: () => Promise<boolean>;
  /** The tool whose next sync would undo this edit, such as "Argo CD" or `byApply`. Ask before making the edit. */
  revertedBy(edit: SpecEdit): Promise<string | undefined>;
  close(): void;
}

/** A copy with other methods. Unlike a plain spread, it sees `controllerAdvice` change at a freeze. */
export const withMethods = (access: GroupAccess, methods: Partial<GroupAccess>): GroupAccess => ({
  ...access,
  ...methods,
  get controllerAdvice() {
    return access.controllerAdvice;
  },
});

/** A stored document, which may be invalid. */
export interface ListedDocument
  extends Pick<
    GroupAccess,
    'location' | 'commandOptions' | 'controllerAdvice' | 'record' | 'isControllerRunning' | 'isUnresponsive'
  > {
  readonly parsed: ParsedGroup;
}

/** All documents of a file, folder or namespace. */
export interface Listing {
  readonly location: string;
  readonly documents: readonly ListedDocument[];
  readonly whenEmpty: string;
}

/** A listing whose groups can be opened without reading the whole store again for each. */
export interface OpenListing extends Listing {
  /** The caller closes the group before the listing. Rejects with UnderstudyError. */
  open(name: string): Promise<GroupAccess>;
  close(): void;
}

/** The result of `revertedBy` for a group that was applied from a file, which need not be in Git. */
export const byApply = 'understudy apply';
