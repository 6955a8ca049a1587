import {
  type LeasePort,
  type LeaseRecord,
  leaseRecordSchema,
  type SeenLease,
} from '../../leadership/lease-port.ts';
import { Deadline } from '../../time/deadline.ts';
import { DatabaseFault } from './database.ts';
import type { Mirror } from './mirror.ts';
import { beatsIn, type Condition, type Row, type RowKey } from './table.ts';

/** Stands for whoever may hold a lease whose row is damaged or has gone back in time. */
const unknownHolder = 'unknown';

export const leaseRecordOf = ({ value }: Row): LeaseRecord =>
  leaseRecordSchema.safeParse(value).data ?? leaseRecordSchema.parse({ holderIdentity: unknownHolder });

/** Keeps a group's leader lease in a row. If possible, a renewal only advances a sequence: a "beat" (beats.ts). */
export class RowLease implements LeasePort<DatabaseFault> {
  readonly #mirror: Mirror;
  readonly #key: RowKey;
  readonly #mayBeat: () => boolean;
  #maxRevision = 0;

  /**
   * `mayBeat`: whether the peers would see beats. If it is wrong, the trigger in beats.ts still keeps the lease safe.
   */
  constructor(mirror: Mirror, group: string, mayBeat: () => boolean = () => true) {
    this.#mayBeat = mayBeat;
    this.#mirror = mirror;
    this.#key = { group, kind: 'lease' };
  }

  async read(timeoutMs: number): Promise<SeenLease | undefined> {
    await this.#mirror.refresh(timeoutMs, this.#key);
    return this.#observe(this.#mirror.get(this.#key));
  }

  async write(
    record: LeaseRecord,
    before: SeenLease | undefined,
    limitMs: number,
  ): Promise<SeenLease | 'conflict'> {
    const [expected = 0, lastBeat] = before?.version.split(' ').map(Number) ?? [];
    const condition = { expected, above: this.#maxRevision, limitMs };
    const written =
      record.holderIdentity === before?.record.holderIdentity
        ? await this.#renew(record, condition)
        : await this.#mirror.put(this.#key, record, { ...condition, lastBeat });
    return this.#observe(written) ?? 'conflict';
  }

  async #renew(record: LeaseRecord, condition: Condition & { limitMs: number }): Promise<Row | undefined> {
    const row = this.#mirror.get(this.#key);
    // A row without `beat` has no sequence that this database role can use, so it can only be rewritten.
    if (row?.beat === undefined) return this.#mirror.put(this.#key, record, condition);
    // Write the row while the database is degraded: most beats need no commit, and would hide that status
    // cannot be saved.
    const beats = this.#mayBeat() && !this.#mirror.isDegraded;
    const deadline = new Deadline(condition.limitMs);
    const isBeating = beats && beatsIn(row.value) === true && row.revision === condition.expected;
    const renewed = isBeating ? await this.#mirror.beat(row, condition.limitMs) : undefined;
    const put = (value: object, expected: Condition['expected']): Promise<Row | undefined> =>
      this.#mirror.put(this.#key, value, { ...condition, expected, limitMs: deadline.left });
    // If no beat was made, rewrite the row. Its field `beats` tells the peers whether to watch the sequence.
    const written = renewed ?? (await put({ ...record, beats }, condition.expected));
    // If the role has just lost access to the sequence, peers that watch it saw no renewal. Write again
    // without `beats`.
    return written !== undefined && written.beat === undefined ? put(record, written.revision) : written;
  }

  watch(onChange: (lease: SeenLease | undefined) => void): () => Promise<void> {
    const stop = this.#mirror.onChange(({ group, kind }) => {
      if (group === this.#key.group && kind === this.#key.kind)
        onChange(this.#observe(this.#mirror.get(this.#key)));
    });
    return async () => stop();
  }

  isFault(cause: unknown): cause is DatabaseFault {
    return cause instanceof DatabaseFault;
  }

  /** Reads a row as a lease. After a database restore (a lower revision) its holder and duration are unknown. */
  #observe(row: Row | undefined): SeenLease | undefined {
    if (row === undefined) return undefined;
    this.#maxRevision = Math.max(this.#maxRevision, row.revision);
    const unknown = { holderIdentity: unknownHolder, leaseDurationSeconds: 0 };
    const record = { ...leaseRecordOf(row), ...(row.revision < this.#maxRevision && unknown) };
    if (beatsIn(row.value) !== true || row.beat === undefined)
      return { version: String(row.revision), record };
    // The election notices a renewal by a change of the record, so the last beat is shown as `renewTime`.
    const version = `${row.revision} ${row.beat}`;
    const renewTime = new Date(row.beat).toISOString();
    return { version, record: { ...record, renewTime } };
  }
}
