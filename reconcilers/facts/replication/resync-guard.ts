/**
 * The resync guard keeps a replica from replacing its data before the controller has compared it with the primary's. Each node
 * replicates as an ACL user of its own. That user is enabled only in the memory of the other servers, so a server that has
 * restarted admits no replica.
 */
export interface GuardView {
  /** The node replicates as its guard user, so it connects only where it is admitted. */
  readonly isOn: boolean;
  /** The nodes that may replicate from this server. Absent: the controller is not allowed to manage ACL users here. */
  readonly admitted?: readonly string[];
  /** A guard user is missing, or its passwords or permissions differ from what the controller sets. */
  readonly isOutdated?: boolean;
  /** The files on disk may admit replicas after a restart, since somebody else ran CONFIG REWRITE or ACL SAVE. */
  readonly needsSave?: boolean;
}

interface Guarded {
  readonly data: { readonly guard?: GuardView } | undefined;
}

export const isGuarded = ({ data }: Guarded): boolean => data?.guard?.isOn === true;

export const admittedBy = ({ data }: Guarded): readonly string[] => data?.guard?.admitted ?? [];

/** The node is reachable, and could not admit a replica. */
export const cannotAdmit = ({ data }: Guarded): boolean =>
  data !== undefined && data.guard?.admitted === undefined;
