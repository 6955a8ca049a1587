/** A program's last heartbeat, as its source reports it. */
export interface Liveness {
  /** Absent: the source has no heartbeat. */
  readonly ageSeconds?: number;
  /** The time as it is stored, in any unit. Unlike the age, it stays the same when a clock steps. */
  readonly stamp?: number;
  /** The node that it came from, if the source names it. */
  readonly node?: string;
  /** Why newer heartbeats might not reach the source. */
  readonly hindrance?: string;
  /** The source is a replica, which may lack the writes of this many seconds. */
  readonly lagSeconds?: number;
}

/** The source could not be read: that says nothing about the program. */
export const unreadable = (message: string) => ({
  kind: 'refused' as const,
  reason: 'HeartbeatUnreadable',
  message,
});

/** A source on the program's own machine. */
export type HostSource =
  { readonly kind: 'file'; readonly path: string } | { readonly kind: 'http'; readonly url: string };
