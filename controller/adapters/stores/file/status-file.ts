import { createHash, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { leftOutWarning, readStatus } from '../../../../crd/read-status.ts';
import type { Status } from '../../../../crd/status.ts';
import { attempt } from '../../../ports/error-code.ts';
import { writeDurably } from '../../files/durable-write.ts';
import { readOrAbsent, stampOfSync } from '../../files/stamp.ts';
import type { PreparedDrafts } from './prepared-drafts.ts';

const recordFields = z.object({
  generation: z.int().min(0),
  /** Hash of the parsed spec with this generation. */
  specHash: z.string(),
  status: z.unknown(),
  /** Grows with every write, so that the newer of two copies is known. */
  revision: z.number().optional(),
  /** The group's name and Redis addresses, which identify the record after a rename. */
  group: z.string().optional(),
  servers: z.array(z.string()).optional(),
});
const recordSchema = recordFields.loose();

export interface StatusRecord extends Readonly<z.infer<typeof recordFields>> {
  readonly status: Status;
}

export interface ReadStatus {
  readonly record: StatusRecord;
  readonly version: string;
  /** What was wrong with the file, and where it was put. */
  readonly problem?: string;
}

/** The version of a file that cannot be read. No file on disk ever has this version, so none is overwritten. */
export const unreadableVersion = 'unreadable';
export const emptyRecord: StatusRecord = { generation: 0, specHash: '', status: {} };

/** `group.yaml` → `group.status.json`, in the same folder or in `dir`. */
export function statusFileOf(file: string, dir = dirname(file)): string {
  return join(dir, `${basename(file).replace(/\.ya?ml$/, '')}.status.json`);
}

const versionOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);

/** Reads the record. A file that cannot be parsed is moved aside; one that cannot be read stays. Never rejects. */
export async function readStatusFile(file: string): Promise<ReadStatus> {
  try {
    const text = readOrAbsent(file);
    if (text === undefined) return { record: emptyRecord, version: '' };
    return parseRecord(file, text) ?? (await putAside(file));
  } catch (error) {
    const why = (error as Error).message;
    const problem = `${file}: cannot be read (${why}). Nothing is changed on the nodes until it can.`;
    return { record: emptyRecord, version: unreadableVersion, problem };
  }
}

/** The record, if it can be read and parsed. Changes nothing and never rejects. */
export async function peekStatusFile(file: string): Promise<StatusRecord | undefined> {
  return parseRecord(file, await readFile(file, 'utf8').catch(() => ''))?.record;
}

function parseRecord(file: string, text: string): ReadStatus | undefined {
  const parsed = recordSchema.safeParse(attempt(() => JSON.parse(text)));
  const read = parsed.success ? readStatus(parsed.data.status) : undefined;
  if (!parsed.success || read === undefined) return undefined;
  const why = leftOutWarning(read);
  const problem = why === undefined ? {} : { problem: `${file}: ${why}` };
  return { record: { ...parsed.data, status: read.status }, version: versionOf(text), ...problem };
}

/** The version of the file on disk. If somebody deleted it (git clean), the `known` version still counts. */
export function versionOnDisk(file: string, known: string): string {
  const text = readOrAbsent(file);
  if (text !== undefined) return versionOf(text);
  return known === unreadableVersion ? '' : known;
}

/** Writes the record durably, and returns its new version. */
export async function writeStatusFile(
  file: string,
  record: StatusRecord,
  copy?: string,
  drafts?: PreparedDrafts,
): Promise<string> {
  const text = `${JSON.stringify(record, undefined, 2)}\n`;
  if (!(await drafts?.commit(text))) await writeWithSpare(file, text, copy, drafts);
  await reserveSpace(spareOf(file));
  void drafts?.prepare();
  return versionOf(text);
}

/**
 * The size of a spare file that reserves disk space. Status is saved before any action, so a full disk would prevent a
 * failover. The file holds random bytes, since some file systems allocate no space for compressible data.
 */
const spareBytes = 262_144;
const spareOf = (file: string): string => join(dirname(file), `.${basename(file)}.spare`);

async function writeWithSpare(
  file: string,
  text: string,
  copy?: string,
  drafts?: PreparedDrafts,
): Promise<void> {
  try {
    await writeDurably(file, text, 0o644, { copy });
  } catch (error) {
    const isFull = ['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '');
    if (!isFull) throw error;
    // A draft that is still being prepared would take the spare's inode.
    await drafts?.discard();
    await rm(spareOf(file), { force: true });
    await writeDurably(file, text, 0o644, { copy });
  }
}

async function reserveSpace(spare: string): Promise<void> {
  const stamp = stampOfSync(spare);
  const isWhole = stamp !== 'missing' && 'size' in stamp && stamp.size === BigInt(spareBytes);
  // If the disk is still full, this reserves as much as fits.
  if (!isWhole) await writeFile(spare, randomBytes(spareBytes)).catch(() => undefined);
}

/** Moves away a file that cannot be parsed, and returns an empty record in its place. */
async function putAside(file: string): Promise<ReadStatus> {
  let number = 1;
  while (existsSync(`${file}.corrupt-${number}`)) number += 1;
  await rename(file, `${file}.corrupt-${number}`);
  const problem = `${file} cannot be understood and was moved to ${file}.corrupt-${number}. The controller reads the epoch and the primary from the nodes again.`;
  return { record: emptyRecord, version: '', problem };
}
