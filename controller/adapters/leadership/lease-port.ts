/** The fields of a coordination.k8s.io/v1 Lease that the election uses. Its timestamps are informational only. */
export interface LeaseRecord {
  readonly holderIdentity: string;
  readonly leaseDurationSeconds: number;
  readonly renewTime: string;
  readonly acquireTime: string;
  readonly leaseTransitions: number;
}

export interface SeenLease {
  readonly record: LeaseRecord;
  readonly version: string;
}

/** The one record that controllers contend for. `read` and `write` reject with a `Fault`. */
export interface LeasePort<Fault> {
  /** undefined: there is none yet. */
  read(timeoutMs: number): Promise<SeenLease | undefined>;
  /** Replaces the version in `before`, or creates the record without one. */
  write(
    record: LeaseRecord,
    before: SeenLease | undefined,
    timeoutMs: number,
  ): Promise<SeenLease | 'conflict'>;
  /** Reports changes until the returned function is called. It may miss some. */
  watch(onChange: (lease: SeenLease | undefined) => void): () => Promise<void>;
  isFault(cause: unknown): cause is Fault;
}
