import { z } from 'zod';
import type { Peer } from '../../leadership/succession.ts';
import { lockNotAvailable } from '../../postgres/sql-state.ts';
import { asFault, type Mirror } from './mirror.ts';
import { beatsIn, type Row, type RowKey } from './table.ts';

const kindPrefix = 'controller/';

const memberSchema = z.object({
  identity: z.string(),
  node: z.string().optional(),
  reach: z.object({ redis: z.array(z.string()).readonly(), hosts: z.array(z.string()).readonly() }),
  /** True if the database runs on this controller's machine. */
  hasDatabase: z.boolean().optional(),
  /** Why this controller cannot probe the group. */
  problem: z.string().optional(),
  /** Why it keeps losing the lease. It never leads for long enough to write that to status. */
  flapping: z.string().optional(),
  /** The fields of the spec whose secrets it cannot read. */
  unreadable: z.array(z.string()).optional(),
  /** Why it could not use a fence. That does not keep it from leading. */
  fenceProblem: z.string().optional(),
  /** Keyed hashes that show whether two controllers have the same Redis password. */
  passwordTag: z.tuple([z.string(), z.string()]).optional(),
  hasLeft: z.boolean().optional(),
});

/** What a controller reports about itself, for one group. */
export type Member = z.infer<typeof memberSchema>;

export const membersIn = (rows: readonly Row[], group: string): Member[] =>
  rows
    .filter((row) => row.group === group && row.kind.startsWith(kindPrefix))
    .flatMap(({ value }) => memberSchema.safeParse(value).data ?? []);

/** A peer whose row has not changed for this long (ms) counts as gone, and `mayBeat` ignores it. */
const returnMs = 60_000;
/**
 * A database crash advances every sequence, like a beat of a dead peer. So ignore a beat after this much (ms) silence.
 */
const maxGapMs = 15_000;
/** How often (ms) missing sequences are created. A fault restarts the wait, since pg_restore may be creating them. */
const reinstallMs = 600_000;
const lockRetryMs = 15_000;

interface LastObservation {
  readonly revision: number;
  /** When (ms) the row was first seen, or last seen to change. */
  readonly changedAt: number;
  /**
   * When (ms) a new revision or a timely beat last proved the writer alive. The first sight of a row proves nothing.
   */
  readonly heard?: { readonly identity: string; readonly at: number } | undefined;
}

/**
 * Tracks which controllers of a group are alive. Each renews its own row, by a rewrite or by a cheaper "beat", a step
 * of the row's own PostgreSQL sequence (beats.ts). A row that is seen to change is alive: no clock is compared.
 */
export class Roster {
  readonly #mirror: Mirror;
  readonly #group: string;
  readonly #forgetMs: number;
  /** By the kind of the row. */
  readonly #observations = new Map<string, LastObservation>();
  #ownKind: string | undefined;
  #installAt = 0;
  readonly stop: () => void;

  /** `forgetMs`: a controller that has not reported for this long loses its row, unless it ran on a node. */
  constructor(mirror: Mirror, group: string, forgetMs = 3_600_000) {
    this.#forgetMs = forgetMs;
    this.#mirror = mirror;
    this.#group = group;
    for (const row of mirror.rows()) this.#observe(row);
    this.stop = mirror.onChange((key) => this.#observe(mirror.get(key)));
  }

  /** Whether to use beats: every recent peer can read them. */
  get mayBeat(): boolean {
    return [...this.#observations].every(([kind, { changedAt }]) => {
      if (kind === this.#ownKind || performance.now() - changedAt > returnMs) return true;
      const row = this.#mirror.get({ group: this.#group, kind });
      return row === undefined || beatsIn(row.value) !== undefined;
    });
  }

  /** Writes this controller's row. A database fault is not thrown, since the next report follows soon. */
  async report(name: string, member: Member): Promise<void> {
    const key = { group: this.#group, kind: `${kindPrefix}${encodeURIComponent(name)}` };
    this.#ownKind = key.kind;
    try {
      await this.#write(key, member);
      await this.#installBeats(key);
      await this.#deleteStaleRows();
    } catch (cause) {
      const waitMs = asFault(cause).state === lockNotAvailable ? lockRetryMs : reinstallMs;
      if (this.#installAt > 0) this.#installAt = performance.now() + waitMs;
    }
  }

  /** The other controllers that this process has heard from. */
  peers(identity: string): (Member & Peer)[] {
    return [...this.#observations].flatMap(([kind, { heard }]) => {
      const member = this.#memberOf(this.#mirror.get({ group: this.#group, kind }));
      if (member === undefined || member.identity !== heard?.identity) return [];
      return member.identity === identity || member.hasLeft === true
        ? []
        : [{ ...member, heardAt: heard.at }];
    });
  }

  /** Sends a beat if beats are in use and the report is unchanged. Otherwise, or if that fails, rewrites the row. */
  async #write(key: RowKey, member: Member): Promise<void> {
    const row = this.#mirror.get(key);
    // `beats` tells the peers whether this controller uses beats. It is left out if it cannot read the row's sequence.
    const value = row?.beat === undefined ? member : { ...member, beats: this.mayBeat };
    const isBeating =
      row !== undefined && beatsIn(value) === true && JSON.stringify(value) === JSON.stringify(row.value);
    if (!isBeating || (await this.#mirror.beat(row)) === undefined)
      await this.#mirror.put(key, value, { expected: 'any' });
  }

  /** Creates missing sequences and the lease's trigger (beats.ts), at the start and after a restore that lacks them. */
  async #installBeats(key: RowKey): Promise<void> {
    if (performance.now() < this.#installAt) return;
    this.#installAt = performance.now() + reinstallMs;
    await this.#mirror.allowBeats(key);
  }

  /** Deletes stale rows, as a restarted container may get a new name. Rows of nodes stay: the CLI lists those nodes. */
  async #deleteStaleRows(): Promise<void> {
    for (const [kind, { changedAt }] of this.#observations) {
      const row = this.#mirror.get({ group: this.#group, kind });
      if (row === undefined) this.#observations.delete(kind);
      const isStale = kind !== this.#ownKind && performance.now() - changedAt > this.#forgetMs;
      if (row === undefined || !isStale || this.#memberOf(row)?.node !== undefined) continue;
      // One attempt for each process: the database role may lack DELETE.
      this.#observations.delete(kind);
      await this.#mirror.remove(row);
    }
  }

  #observe(row: Row | undefined): void {
    const member = this.#memberOf(row);
    if (row === undefined || member === undefined) return;
    const [{ revision }, at, last] = [row, performance.now(), this.#observations.get(row.kind)];
    const isAlive = last !== undefined && (revision !== last.revision || at - last.changedAt < maxGapMs);
    const heard = isAlive ? { identity: member.identity, at } : last?.heard;
    this.#observations.set(row.kind, { revision, changedAt: at, heard });
  }

  #memberOf(row: Row | undefined): Member | undefined {
    return row && membersIn([row], this.#group)[0];
  }
}
