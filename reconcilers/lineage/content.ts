/** The state of a key-by-key comparison of a disconnected replica with its primary, for when offsets prove nothing. */
export type ContentResult =
  | { readonly state: 'running' | 'equal' | 'failed' }
  /** `isPrimaryUnchanged`: the primary has run no write since its start, so its restart caused the difference. */
  | {
      readonly state: 'different';
      readonly isPrimaryUnchanged: boolean;
      /** The first difference is a key that the primary lacks, and that has not expired. */
      readonly lacksKey?: boolean;
      /** The mean length of the names of some keys that expire, or else of any keys. */
      readonly nameBytes?: number;
    };

/** A comparison is reported only while both processes run and the replica stays at its position. */
export type ContentComparison = ContentResult & {
  readonly replica: string;
  readonly primary: string;
};

/** What a comparison, key by key, of a preserved snapshot with the primary has found. Expired keys do not count. */
export interface SnapshotContent {
  /** When the comparison ended (RFC 3339). */
  readonly time: string;
  readonly keys: number;
  readonly primaryKeys?: number;
  readonly missingKeys: number;
  /** Keys with another value or expiry time. */
  readonly changedKeys: number;
  /** The primary lacks a function library of the snapshot, or has other code for it. */
  readonly hasOtherFunctions: boolean;
  /** The primary has keys or libraries that the snapshot lacks. */
  readonly hasPrimaryMore: boolean;
  /** The primary has run no write since its start, so any extra keys are not new: it may have lost their deletion. */
  readonly isPrimaryUnchanged: boolean;
  /** The snapshot has data that cannot be compared, so the counts are lower bounds. */
  readonly isIncomplete: boolean;
}

/** True if the snapshot has more keys than the primary, and the primary lacks most of them. */
export const outweighsPrimary = ({ keys, primaryKeys = keys, missingKeys }: SnapshotContent): boolean =>
  keys > primaryKeys && missingKeys > keys / 2;

export interface SnapshotReport {
  readonly node: string;
  readonly path: string;
  /** Absent until a comparison has ended. */
  readonly content?: SnapshotContent | undefined;
  /** How many attempts to compare or delete the snapshot failed or were interrupted. */
  readonly failures: number;
}
