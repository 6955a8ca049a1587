import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { sharesServer } from './state-dir.ts';
import { peekStatusFile, type StatusRecord, statusFileOf } from './status-file.ts';

export interface FoundRecord {
  readonly path: string;
  readonly record: StatusRecord;
}

async function recordsAt(paths: readonly string[]): Promise<FoundRecord[]> {
  const found: FoundRecord[] = [];
  for (const path of new Set(paths)) {
    const record = await peekStatusFile(path);
    if (record !== undefined) found.push({ path, record });
  }
  return found;
}

/** Every readable record in these directories. */
export async function recordsIn(dirs: readonly string[]): Promise<FoundRecord[]> {
  const lists = dirs.map(async (dir) => (await readdir(dir).catch(() => [])).map((name) => join(dir, name)));
  return recordsAt((await Promise.all(lists)).flat().filter((path) => path.endsWith('.status.json')));
}

function isNewer(a: StatusRecord, b: StatusRecord): boolean {
  if (a.revision !== undefined && b.revision !== undefined) return a.revision > b.revision;
  // Version 0.2.0 and earlier write no revision.
  return ((a.status.epoch ?? 0) - (b.status.epoch ?? 0) || (a.revision ?? 0) - (b.revision ?? 0)) > 0;
}

/**
 * The group's newest record: the one beside its file, or one of `others`. The former wins a tie, because an edit by hand
 * or by an older release keeps the revision. A copy that a rollback brings back has a lower one.
 */
export async function newestRecord(
  file: string,
  others: readonly string[],
  group?: FailoverGroup,
): Promise<FoundRecord | undefined> {
  const beside = statusFileOf(file);
  const belongs = ({ path, record }: FoundRecord): boolean => {
    if (group === undefined) return true;
    const hasName = record.group === group.metadata.name;
    if (path === beside) return hasName || sharesServer(group, record.servers);
    return (hasName || basename(path) === basename(beside)) && sharesServer(group, record.servers);
  };
  let newest: FoundRecord | undefined;
  for (const found of (await recordsAt([beside, ...others])).filter(belongs))
    if (newest === undefined || isNewer(found.record, newest.record)) newest = found;
  return newest;
}
