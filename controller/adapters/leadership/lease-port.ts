import { z } from 'zod';

/** The fields of a coordination.k8s.io/v1 Lease that the election uses. Its timestamps are informational only. */
export const leaseRecordSchema = z.object({
  holderIdentity: z.string().default(''),
  leaseDurationSeconds: z.number().default(0),
  renewTime: z.string().default(''),
  acquireTime: z.string().default(''),
  leaseTransitions: z.number().default(0),
});

export type LeaseRecord = Readonly<z.infer<typeof leaseRecordSchema>>;

export interface SeenLease {
  readonly record: LeaseRecord;
  readonly version: string;
}

/** Stores the leader election's lease, with compare-and-swap writes. `read` and `write` reject with a `Fault`. */
export interface LeasePort<Fault> {
  read(timeoutMs: number): Promise<SeenLease | undefined>;
  /** Replaces the lease if it still has the version of `before`. Without `before`, creates it. */
  write(
    record: LeaseRecord,
    before: SeenLease | undefined,
    timeoutMs: number,
  ): Promise<SeenLease | 'conflict'>;
  /** Reports changes until the returned function is called. It may miss some. */
  watch(onChange: (lease: SeenLease | undefined) => void): () => Promise<void>;
  isFault(cause: unknown): cause is Fault;
}
