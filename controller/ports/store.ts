import type { FailoverGroup } from '../../crd/failover-group.ts';
import type { SourceStatus } from '../../crd/git-source.ts';
import type { Task } from '../../crd/requests/task-request.ts';
import type { Status } from '../../crd/status.ts';
import type { Outcome } from '../../reconcilers/action.ts';
import type { Finding } from '../../reconcilers/reasons.ts';

/** A group as the store last knew it. */
export interface StoredGroup {
  readonly key: string;
  /**
   * The last valid document, without status, and with the removed nodes that are still needed
   * (`groupInForce`). metadata.generation is always set, and grows when the document's spec changes.
   */
  readonly group: FailoverGroup;
  readonly status: Status;
  /** Opaque; a status write is refused with reason Conflict when status changed since. */
  readonly version: string;
  readonly creationTime?: string;
  /** The problem of the newest document, while an older valid one is still in use. */
  readonly problem?: string;
  /** Files in the same folder that hold no usable group. They have no status of their own. */
  readonly skippedFiles?: readonly { readonly file: string; readonly problem: string }[];
  /** A field of status that the cluster's CRD does not know. Its value is lost when this process ends. */
  readonly unknownToCrd?: string;
  /** The group is being deleted: remove the leases from its nodes, then release it. */
  readonly retiring?: boolean;
  /** The arguments that select the group in a stored message, which may be read from any directory. */
  readonly commandOptions?: readonly string[];
}

export interface RejectedGroup extends Pick<StoredGroup, 'key' | 'status' | 'version' | 'retiring'> {
  readonly generation: number;
  readonly problem: string;
}

/**
 * Where specs come from and where status goes: a file, a PostgreSQL table or the Kubernetes API.
 *
 * The loop never writes a spec. It writes status before it acts, and names the version that it has read, so
 * that a controller with an outdated view is refused. A write that times out may still have been stored.
 */
export interface StorePort {
  /**
   * Starts watching; resolves with the first listing. `onChange` gets the key of each added, changed or deleted group.
   */
  start(onChange: (key: string) => void): Promise<void>;
  keys(): readonly string[];
  get(key: string): StoredGroup | undefined;
  /** A group without a valid document, in stores that report that in its status. */
  rejected(key: string): RejectedGroup | undefined;
  /**
   * Adds a finalizer, so that the group does not disappear before `letGo`. A store without finalizers answers `done`.
   */
  claim(key: string): Promise<Outcome>;
  /** Removes the finalizer of a deleted group, once its nodes are cleaned up. */
  letGo(key: string): Promise<Outcome>;
  /**
   * Releases a group to another controller, after its last pass here. Only stores whose groups can move have
   * this method. A group that disappears from such a store is not cleaned up on its nodes.
   */
  handOver?(key: string): void;
  /**
   * Writes are atomic, and durable (fsync) once `done`. Refused with Conflict or StoreUnavailable; unknown if in doubt.
   */
  writeStatus(key: string, status: Status, version: string): Promise<Outcome>;
  stop(): Promise<void>;
}

/** A repository from which specs come into the store. */
export interface SpecSource {
  /** Called on every pass, so it does no I/O. */
  report(group: StoredGroup): { readonly source: SourceStatus; readonly findings: readonly Finding[] };
  /** Fetches now. The result is plain JSON. */
  sync(request: Pick<Task, 'commit' | 'force'>): Promise<unknown>;
}
