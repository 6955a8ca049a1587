import { z } from 'zod';
import { attempt } from '../../ports/error-code.ts';

const count = z.int().min(0);

/** A backup's metadata. It is written last, so a backup without a manifest is incomplete. */
const manifestSchema = z.object({
  /** 1: a single RDB. 2: two parts that are not merged yet, an RDB and an AOF of the writes after `offset`. */
  format: z.literal([1, 2]),
  group: z.string(),
  /** `status.groupId`, if the group had one. */
  groupId: z.string().optional(),
  /** HOST:PORT of each node in the spec. */
  addresses: z.array(z.string()).optional(),
  node: z.string(),
  time: z.string(),
  /** Takes the place of `time` in the order of backups. It is set if an earlier backup has a later date. */
  sortTime: z.string().optional(),
  replicationId: z.string(),
  offset: count,
  /** The product and version, such as "Redis 7.0.15". */
  server: z.string(),
  memoryBytes: count,
  rdbBytes: count,
  /** Size of the stored, compressed file. */
  bytes: count,
  sha256: z.string(),
  /** The number of keys in the RDB. Absent: unknown. */
  keys: count.optional(),
  /** Why verification did not succeed. */
  problem: z.string().optional(),
  /** Set together with `problem`. False: verification could not finish, but the backup can still be restored. */
  damaged: z.boolean().optional(),
  /** Why verification did not include a test load into a temporary Redis. */
  notLoaded: z.string().optional(),
  /** Set if this backup was made just before a restore, for `restore --undo`: the ID of the backup being restored. */
  before: z.string().optional(),
});

export type Manifest = z.infer<typeof manifestSchema>;

export interface Backup extends Manifest {
  readonly id: string;
  /** The restore that followed this backup has finished. */
  readonly canUndo?: true;
  /** A two-part backup whose AOF is missing. It lacks the writes that were made after the restore began. */
  readonly isFirstPart?: true;
}

export const dataName = (id: string): string => `${id}.rdb.gz`;
export const hasTwoParts = ({ format }: Pick<Manifest, 'format'>): boolean => format === 2;
/** The marker for `canUndo`. It is a separate file, since a manifest cannot be changed. */
export const undoName = (id: string): string => `${id}.undo`;
export const manifestName = (id: string): string => `${id}.json`;

type Files = Readonly<Record<'manifest' | 'data', string>>;

/**
 * The file names of a two-part backup: distinct, so that no script takes a part for a whole backup.
 */
export const partNames = (id: string): Files & { readonly writes: string } => ({
  manifest: `${id}.parts`,
  data: `${id}.base.gz`,
  writes: `${id}.aof.gz`,
});

export const filesOf = (backup: Pick<Backup, 'id' | 'format'>): Files =>
  hasTwoParts(backup)
    ? partNames(backup.id)
    : { manifest: manifestName(backup.id), data: dataName(backup.id) };

export const isGood = ({ keys, problem }: Manifest): boolean => keys !== undefined && problem === undefined;

/** Whether no damage is recorded. Manifests of version 0.2 have no `damaged`, and record damage only in `problem`. */
export const isRestorable = ({ damaged, problem = '' }: Manifest): boolean =>
  !(damaged ?? /is damaged|cannot be read/.test(problem));

/** Returns a backup's sort key, in ms. A later backup has a higher one, even if the clock was wrong. */
export const rankOf = ({ time, sortTime = time }: Pick<Manifest, 'time' | 'sortTime'>): number =>
  Date.parse(sortTime) || 0;

/** Formats a time as it appears in a backup ID, such as 20260102T030405Z. */
export const stampOf = (at: number): string => new Date(at).toISOString().replaceAll(/[-:]|\.\d+/g, '');

/** Extracts the ISO time from a backup ID. */
export function timeOf(id: string): string | undefined {
  const [, year, month, day, hour, minute, second] =
    /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z/.exec(id) ?? [];
  return year && `${year}-${month}-${day}T${hour}:${minute}:${second}Z`;
}

export const manifestText = (manifest: Manifest): string => `${JSON.stringify(manifest, undefined, 2)}\n`;

/** Parses a manifest. Returns undefined if the text is invalid, or is in a newer format. */
export function readManifest(id: string, text: string): Backup | undefined {
  return attempt(() => ({ ...manifestSchema.parse(JSON.parse(text)), id }));
}
