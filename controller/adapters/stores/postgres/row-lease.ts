import { z } from 'zod';
import type { LeasePort, LeaseRecord, SeenLease } from '../../leadership/lease-port.ts';
import { DatabaseFault } from './database.ts';
import type { Mirror } from './mirror.ts';
import type { Row, RowKey } from './table.ts';

const recordSchema = z.object({
  holderIdentity: z.string().default(''),
  leaseDurationSeconds: z.number().default(0),
  renewTime: z.string().default(''),
  acquireTime: z.string().default(''),
  leaseTransitions: z.number().default(0),
});

/** Stands for whoever may hold a lease whose row is damaged or has gone back in time. */
const unknownHolder = 'unknown';

export const leaseRecordOf = ({ value }: Row): LeaseRecord =>
  recordSchema.safeParse(value).data ?? recordSchema.parse({ holderIdentity: unknownHolder });

/** The leader lease of one group. */
export class RowLease implements LeasePort<DatabaseFault> {
  readonly #mirror: Mirror;
  readonly #key: RowKey;
  #highest = 0;

  constructor(mirror: Mirror, group: string) {
    this.#mirror = mirror;
    this.#key = { group, kind: 'lease' };
  }

  async read(timeoutMs: number): Promise<SeenLease | undefined> {
    await this.#mirror.refresh(timeoutMs, this.#key);
    return this.#seen(this.#mirror.get(this.#key));
  }

  async write(
    record: LeaseRecord,
    before: SeenLease | undefined,
    limitMs: number,
  ): Promise<SeenLease | 'conflict'> {
    const condition = { expected: Number(before?.version ?? 0), above: this.#highest, limitMs };
    return this.#seen(await this.#mirror.put(this.#key, record, condition)) ?? 'conflict';
  }

  watch(onChange: (lease: SeenLease | undefined) => void): () => Promise<void> {
    const stop = this.#mirror.onChange(({ group, kind }) => {
      if (group === this.#key.group && kind === this.#key.kind)
        onChange(this.#seen(this.#mirror.get(this.#key)));
    });
    return async () => stop();
  }

  isFault(cause: unknown): cause is DatabaseFault {
    return cause instanceof DatabaseFault;
  }

  /** A restored row may say that the lease is free, or ours, while another controller's term still runs. */
  #seen(row: Row | undefined): SeenLease | undefined {
    if (row === undefined) return undefined;
    this.#highest = Math.max(this.#highest, row.revision);
    const record = leaseRecordOf(row);
    const holderIdentity = row.revision < this.#highest ? unknownHolder : record.holderIdentity;
    return { version: String(row.revision), record: { ...record, holderIdentity } };
  }
}
