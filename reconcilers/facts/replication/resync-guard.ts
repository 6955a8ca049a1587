/**
 * The resync guard keeps a replica from replacing its data before the controller has compared it with the
 * primary's. Each node replicates as an ACL user of its own. That user is enabled only in the memory of the
 * other servers, so a server that has restarted admits no replica.
 */
export interface GuardView {
  /**
   * The node replicates as its guard user, so it can connect only to servers that have enabled ("admitted") that user.
   */
  readonly isOn: boolean;
  /** The nodes that may replicate from this server. Absent: the controller is not allowed to manage ACL users here. */
  readonly admitted?: readonly string[];
  /** Whether the controller would put the group's ID into this server's `masterauth`, and the ID that is there now. */
  readonly canCarryMark?: boolean;
  readonly groupId?: string;
  /** A guard user is missing, or its passwords or permissions differ from what the controller sets. */
  readonly isOutdated?: boolean;
  /**
   * The replication login is incomplete, or a file that the controller may overwrite may admit replicas after
   * a restart.
   */
  readonly needsSave?: boolean;
  /** How many commands since its start could have changed its role. Absent: this probe did not ask. */
  readonly roleCommands?: number;
  readonly aclFile?: string;
  /** Its `aclfile` may have a guard user enabled, and ACL SAVE could not overwrite it. */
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

/** True if the node is reachable, but the controller may not manage its ACL users, and so cannot admit a replica. */
export const cannotAdmit = ({ data }: Guarded): boolean =>
  data !== undefined && data.guard?.admitted === undefined;
