/**
 * Proves from two AOFs on this machine that a restarted primary has every write of its replica
 * (docs/design/lineage.md).
 */
import { createReadStream } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { emptyBaseBytes } from '../../../../../reconcilers/lineage/aof-size.ts';
import {
  type AofSizes,
  type GroupNode,
  type SinceInSync,
  settingsOf,
} from '../../../../ports/group-nodes.ts';

type Server = Pick<GroupNode, 'direct'>;

const maxBytes = 16_000_000;
const chunkBytes = 1_000_000;
/** Enough for a MULTI and a SELECT. */
const headBytes = 64;
const selectPrefix = '*2\r\n$6\r\nSELECT\r\n';
const leadingSelect = /^(?:\*1\r\n\$5\r\nMULTI\r\n)?(\*2\r\n\$6\r\nSELECT\r\n\$\d+\r\n\d+\r\n)/;

/**
 * True if, since both were last in sync, the primary's previous process appended what the replica did. False in doubt.
 */
export async function haveSameAppends(
  replica: Server,
  primary: Server,
  since: SinceInSync,
): Promise<boolean> {
  const { time, appendedBytes: bytes } = since;
  if (bytes < 0 || bytes > maxBytes) return false;
  try {
    const replicaAof = await locateAofEnd(replica, since.replica, time);
    const primaryAof = await locateAofEnd(primary, since.primary, time);
    const replicaWrites = await readRange(replicaAof.file, replicaAof.position, bytes + 1);
    const primaryWrites = await readRange(primaryAof.file, primaryAof.position, bytes + 1);
    if (replicaWrites.length !== bytes || !primaryWrites.startsWith(replicaWrites)) return false;
    return await isProcessStart(primaryAof.file, primaryAof.position + bytes);
  } catch {
    return false;
  }
}

/**
 * Finds the file and offset where the AOF ended at `sizes`. Rejects if it was rewritten since `time`, or on Redis 6.
 */
async function locateAofEnd(
  server: Server,
  sizes: AofSizes,
  time: number,
): Promise<{ file: string; position: number }> {
  const [dir, folder, name] = await settingsOf(server, ['dir', 'appenddirname', 'appendfilename']);
  if (dir === undefined || folder === undefined) throw new Error('the AOF has no folder');
  const manifest = join(dir, folder, `${name}.manifest`);
  const parts = /^file (\S+) .*type b.*\nfile (\S+) .*type i.*\n$/.exec(await readFile(manifest, 'utf8'));
  const [, base, increments] = parts ?? [];
  if (base === undefined || increments === undefined) throw new Error('the AOF has other parts');
  const { size, ctimeMs } = await stat(join(dir, folder, base));
  if (Math.max(ctimeMs, (await stat(manifest)).ctimeMs) >= time) throw new Error('the AOF was rewritten');
  // `aofBytes` includes the base file unless that is empty. Subtract it to get an offset in the incremental file.
  const position = sizes.aofBytes - (sizes.aofBaseBytes <= emptyBaseBytes ? 0 : size);
  return { file: join(dir, folder, increments), position };
}

/**
 * True if the restarted Redis began to append at `position`: only a new process repeats the AOF's last SELECT. The
 * earlier bytes then predate the restart, and are not new writes that merely look like those that the restart lost.
 */
async function isProcessStart(file: string, position: number): Promise<boolean> {
  const [, selection] = leadingSelect.exec(await readRange(file, position, headBytes)) ?? [];
  if (selection === undefined) return false;
  for (let end = position; end > 0; end -= chunkBytes) {
    const start = Math.max(0, end - chunkBytes - headBytes);
    const at = (await readRange(file, start, end - start)).lastIndexOf(selectPrefix);
    if (at >= 0) return (await readRange(file, start + at, selection.length)) === selection;
  }
  return position === 0;
}

const readRange = async (file: string, start: number, bytes: number): Promise<string> =>
  (await buffer(createReadStream(file, { start, end: start + bytes - 1 }))).toString('latin1');
