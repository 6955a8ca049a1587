import { cp, mkdir, readdir, readFile, rm, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import type { Redis } from 'ioredis';
import { RedisServer } from '../../support/redis/redis-server.ts';
import type { Case, FileState } from './cases.ts';
import { allKeys, type Data, steadyBits, steadyWrite } from './writes.ts';

const dataFilesIn = async (directory: string): Promise<string[]> =>
  (await readdir(directory)).filter((name) => /^(dump\.rdb$|appendonly)/.test(name));

export async function copyDataFiles(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true });
  for (const name of await dataFilesIn(from)) await cp(join(from, name), join(to, name), { recursive: true });
}

/** Puts the files of a stopped server into the given state. `old` holds a copy from before the later writes. */
export async function damageFiles(directory: string, state: FileState, old: string): Promise<void> {
  if (state === 'old' || state === 'missing')
    for (const name of await dataFilesIn(directory)) await rm(join(directory, name), { recursive: true });
  if (state === 'old') await copyDataFiles(old, directory);
  if (state !== 'truncated') return;
  const names = await readdir(directory, { recursive: true });
  const name =
    names
      .filter((one) => one.endsWith('.aof'))
      .sort()
      .at(-1) ?? 'appendonly.aof';
  const [before, content] = await Promise.all([stat(join(old, name)), readFile(join(directory, name))]);
  const later = [...content.toString('latin1', before.size).matchAll(/key:/g)];
  const middle = later[Math.floor(later.length / 2)];
  if (middle === undefined) throw new Error(`${name} lacks the later writes, so it has no tail to lose`);
  // That is inside a command, as after a torn write.
  await truncate(join(directory, name), before.size + middle.index);
}

/** Starts a save or rewrite that outlasts the case. A first rewrite leaves the file on disk without any later write. */
export async function beginRewrite(
  client: Redis,
  state: FileState,
  persistence: Case['persistence'],
): Promise<void> {
  const commands =
    state === 'first-rewrite'
      ? ['no', 'yes'].map((value) => ['config', 'set', 'appendonly', value])
      : [[persistence === 'aof' ? 'bgrewriteaof' : 'bgsave']];
  const delay = (microseconds: number): string[] => [
    'config',
    'set',
    'rdb-key-save-delay',
    String(microseconds),
  ];
  // One pipeline, so that only the forked child has the delay and no CONFIG REWRITE saves it.
  const replies = await client.pipeline([delay(30_000_000), ...commands, delay(0)]).exec();
  for (const [error] of replies ?? []) if (error !== null) throw error;
  if (!/(rdb_bgsave|aof_rewrite)_in_progress:1/.test(await client.info('persistence')))
    throw new Error('the rewrite did not begin');
}

export async function readData(client: Redis): Promise<Data> {
  const [bits, ...values] = await client.mgetBuffer(steadyBits, ...allKeys);
  const digits = [...(bits ?? [])].flatMap((byte) => [...byte.toString(2).padStart(8, '0')]);
  return Object.fromEntries([
    ...allKeys.flatMap((key, at) => (values[at] == null ? [] : [[key, String(values[at])]])),
    ...digits.flatMap((digit, at) => (digit === '0' ? [] : [[steadyWrite(at).key, digit]])),
  ]);
}

/** Loads the files in a scratch folder with a server of their own, and removes the folder. */
export async function loadData(directory: string, binary: string, appendonly: boolean): Promise<Data> {
  const server = await RedisServer.start({ directory, binary, appendonly, password: '' });
  return server.withClient(readData).finally(() => server.stop());
}
