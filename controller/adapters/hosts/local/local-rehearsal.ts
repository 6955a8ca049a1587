import { createHash } from 'node:crypto';
import { createReadStream, readFileSync, statSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { stripVTControlCharacters } from 'node:util';
import type { CheckView } from '../../../../reconcilers/facts/observation.ts';
import { uptimeSeconds } from './process-stat.ts';
import type { UnitPaths } from './unit-folder.ts';
import { probeUnit } from './unit-probe.ts';

const maxLogLength = 500;

/** Returns the result of the last run of a `check` unit, which tests on a standby that a program could run there. */
export async function checkResult(place: UnitPaths): Promise<CheckView> {
  const unit = place.name;
  if (statSync(place.file, { throwIfNoEntry: false }) === undefined) return { unit, state: 'missing' };
  const { state, record, ended } = await probeUnit(place);
  if (record === undefined) return { unit, state: 'never' };
  if (state !== 'stopped' && state !== 'failed') return { unit, state: 'running' };
  const endedSeconds = ended === undefined ? {} : { endedSeconds: Math.max(0, uptimeSeconds() - ended) };
  if (state === 'stopped') return { unit, state: 'passed', ...endedSeconds };
  return { unit, state: 'failed', ...endedSeconds, log: logTail(place.log) };
}

function logTail(log: string): string {
  const lines = readFileSync(log, 'utf8').trimEnd().split('\n').slice(-5);
  return stripVTControlCharacters(lines.join(' / ')).slice(-maxLogLength);
}

/** Returns the SHA-256 of a file, or of all files in a folder with their names. Returns null if the path is neither. */
export async function digestOf(path: string): Promise<string | null> {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return packedRefDigest(path);
  if (!stat.isDirectory()) return stat.isFile() ? hashOf(path) : null;
  const entries = await readdir(path, { recursive: true, withFileTypes: true });
  const files = entries
    .filter((entry) => entry.isFile() && !entry.parentPath.includes('__pycache__'))
    .map((entry) => join(entry.parentPath, entry.name))
    .sort();
  const folderHash = createHash('sha256');
  for (const file of files) folderHash.update(`${await hashOf(file)} ${file.slice(path.length)}\n`);
  return folderHash.digest('hex');
}

/** `git gc` moves a ref into `packed-refs`. Returns the hash that its own file would have, or null. */
async function packedRefDigest(path: string): Promise<string | null> {
  const [, folder, ref] = /^(.*?\.git)\/(refs\/.+)$/.exec(path) ?? [];
  const packed =
    folder === undefined ? '' : await readFile(join(folder, 'packed-refs'), 'utf8').catch(() => '');
  const [commit] =
    packed
      .split('\n')
      .find((line) => line.endsWith(` ${ref}`))
      ?.split(' ') ?? [];
  return commit === undefined ? null : createHash('sha256').update(`${commit}\n`).digest('hex');
}

async function hashOf(file: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  return hash.digest('hex');
}
