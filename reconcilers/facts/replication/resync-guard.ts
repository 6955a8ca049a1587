/**
 * The resync guard keeps a replica from replacing its data before the controller has compared it with the primary's. Each
 * node replicates as an ACL user of its own. That user is enabled only in the memory of the other servers, so a server that
 * has restarted admits no replica.
 */
export interface GuardView {
  /** The node replicates as its guard user, so it connects only where it is admitted. */
  readonly isOn: boolean;
  /** The nodes that may replicate from this server. Absent: the controller is not allowed to manage ACL users here. */
  readonly admitted?: readonly string[];
  /** The controller would put the group's ID into its replication login. */
  readonly canCarryMark?: boolean;
  /** The ID that is there. */
  readonly groupId?: string;
  /** A guard user is missing, or its passwords or permissions differ from what the controller sets. */
  readonly isOutdated?: boolean;
  /** The replication login is incomplete, or a file that the controller may overwrite may admit replicas after a restart. */
  readonly needsSave?: boolean;
  /** The path of its `aclfile`. */
  readonly aclFile?: string;
  /** That file may admit replicas, and Redis could not overwrite it. */
  readonly hasAclSaveFailed?: boolean;
  /** Redis 6.2 does not count CONFIG REWRITE, ACL SAVE or ACL LOAD, so only its files can show what they did. */
  readonly hidesSaves?: boolean;
  /** The files in which its host has found an enabled guard user. Absent: there are none, or no host was asked. */
  readonly admittingFiles?: readonly string[] | 'pending' | 'unreadable';
}

export const guardUserPrefix = 'understudy-replica-';

interface Guarded {
  readonly data: { readonly guard?: GuardView } | undefined;
}

export const isGuarded = ({ data }: Guarded): boolean => data?.guard?.isOn === true;

export const admittedBy = ({ data }: Guarded): readonly string[] => data?.guard?.admitted ?? [];

/** The node is reachable, and could not admit a replica. */
export const cannotAdmit = ({ data }: Guarded): boolean =>
  data !== undefined && data.guard?.admitted === undefined;
