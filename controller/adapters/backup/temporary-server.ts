import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { attempt } from '../../ports/error-code.ts';
import type { UnderstudyError } from '../../ports/understudy-error.ts';
import { backupFailure, Damaged, failureAt } from './failures.ts';
import { serverProgram } from './server-program.ts';

export interface Dataset {
  /** The memory that the data took on its node. */
  readonly memoryBytes: number;
  /** Streams the RDB. Throws UnderstudyError; a wrong checksum shows only at the end. */
  open(): AsyncIterable<Buffer>;
  /** The commands that follow the RDB, if the data has any. Together they are an AOF. */
  laterWrites?(): AsyncIterable<Buffer>;
}

export interface LoadOptions {
  readonly databases?: number;
  readonly signal?: AbortSignal | undefined;
}

const pollMs = 10;
const maxLogLength = 8_000;
const minDatabases = 256;

/**
 * A shell script that runs the server until stdin closes, as it does when this process dies. The data is on descriptor
 * 3, so a kill leaves none on disk: an RDB is a stream, loaded while it is unpacked, and an AOF is an unlinked file.
 * $0: the program, $1: a folder for the socket, $2: the memory limit in KB, $3: databases, $4: whether it is an AOF.
 * Redis 8.12 finds the checksum by the file's size, which a pipe lacks. Every caller checks a checksum itself.
 */
const supervisor = `
trap '' PIPE TERM HUP
mkdir -m 700 -- "$1" 2>&1 || exit
ln -s /dev/stdin "$1/dump.rdb"
ln -s /dev/fd/3 "$1/appendonly.aof"
ulimit -c 0
ulimit -v "$2" 2>/dev/null
exec 4<&0
cat <&3 | "$0" --port 0 --unixsocket "$1/redis.sock" --dir "$1" --save '' --databases "$3" --appendonly "$4" --rdbchecksum "$4" 2>&1 &
server=$!
(read -r _ <&4; kill -9 "$server") >/dev/null &
watch=$!
wait "$server"
kill -9 "$watch"
rm -rf -- "$1"`;

/** Starts a temporary local redis-server, loads the data, runs `work` and stops the server. Throws UnderstudyError. */
export async function usingTemporaryServer<T>(
  data: Dataset,
  work: (redis: Redis, folder: string) => Promise<T>,
  { databases = 0, signal }: LoadOptions = {},
): Promise<T> {
  const program = programFor(data.memoryBytes);
  const folder = join(tmpdir(), `understudy-scratch-${randomUUID().slice(0, 8)}`);
  const file = data.laterWrites && (await writeUnlinked(`${folder}.aof`, data));
  const limits = [Math.ceil((data.memoryBytes * 3) / 1024) + 1_048_576, Math.max(databases, minDatabases)];
  const child = spawn(
    'sh',
    ['-c', supervisor, program, folder, ...limits.map(String), data.laterWrites ? 'yes' : 'no'],
    {
      stdio: ['pipe', 'pipe', 'ignore', file?.fd ?? 'pipe'],
      detached: true,
    },
  );
  let log = '';
  let hasExited = false;
  const exited = new Promise((resolve) => child.once('close', resolve).once('error', resolve)).then(() => {
    hasExited = true;
  });
  child.stdout?.on('data', (chunk: Buffer) => {
    log = `${log}${chunk}`.slice(-maxLogLength);
  });
  child.stdin?.on('error', () => undefined);
  const redis = new Redis({
    path: join(folder, 'redis.sock'),
    lazyConnect: true,
    enableReadyCheck: false,
    stringNumbers: true,
    maintNotifications: 'disabled',
    retryStrategy: () => null,
  }).on('error', () => undefined);
  try {
    if (file === undefined) await pipeRdb(child.stdio[3] as Duplex, data, signal);
    while (!(await hasLoaded(redis))) {
      if (hasExited) throw loadFailure(program, log);
      await delay(pollMs, undefined, { signal });
    }
    return await work(redis, folder);
  } catch (cause) {
    throw failureAt('The temporary server failed', cause);
  } finally {
    if (redis.status !== 'end') redis.disconnect();
    child.stdin?.end();
    await exited;
    await file?.close();
  }
}

export const canLoad = (memoryBytes: number): boolean => attempt(() => programFor(memoryBytes)) !== undefined;

/**
 * Returns the server binary. Throws if the data may not fit in free memory, since an OOM kill could hit the controller.
 */
function programFor(bytes: number): string {
  const program = serverProgram();
  const free = process.availableMemory();
  const megabytes = (count: number): string => `${Math.ceil(count / 1_048_576)} MB`;
  if (bytes * 1.5 > free)
    throw backupFailure(
      `Loading it takes up to ${megabytes(bytes * 1.5)} of memory, and ${megabytes(free)} are free on this machine.`,
    );
  return program;
}

/** Pipes the RDB to the server. Stops early if the server has exited; its log then has the reason. */
async function pipeRdb(input: Duplex, data: Dataset, signal: AbortSignal | undefined): Promise<void> {
  const close = (): void => void input.destroy();
  input.on('error', () => undefined);
  signal?.addEventListener('abort', close);
  try {
    for await (const chunk of data.open()) if (await new Promise((done) => input.write(chunk, done))) break;
    signal?.throwIfAborted();
  } finally {
    signal?.removeEventListener('abort', close);
    close();
  }
}

async function writeUnlinked(path: string, data: Dataset): Promise<FileHandle> {
  let writer: FileHandle | undefined;
  let reader: FileHandle | undefined;
  try {
    writer = await open(path, 'wx', 0o600);
    reader = await open(path);
    await rm(path);
    for await (const chunk of data.open()) await writer.writeFile(chunk);
    for await (const chunk of data.laterWrites?.() ?? []) await writer.writeFile(chunk);
    return reader;
  } catch (cause) {
    await reader?.close();
    throw failureAt(`Cannot unpack it in ${tmpdir()}`, cause);
  } finally {
    await writer?.close();
  }
}

async function hasLoaded(redis: Redis): Promise<boolean> {
  try {
    if (redis.status !== 'ready') await redis.connect();
    return /^loading:0/m.test(await redis.info('persistence'));
  } catch {
    return false;
  }
}

/**
 * Builds an error from the server's log. Only corruption gives Damaged; a version mismatch or missing module does not.
 */
function loadFailure(program: string, log: string): UnderstudyError {
  const lines = log.split('\n').filter((line) => line.trim() !== '' && !/warning/i.test(line));
  const line =
    lines.find((one) => /rror|annot|an't|ailed|rong|duplicate|Out Of Memory/.test(one)) ?? lines.at(-1);
  const why = (line ?? 'it exited').replace(/^\S+ \d+ \S+ \d+ \S+ \S |\.$/g, '');
  const message = `${program} cannot load it: ${why}.`;
  return /integrity check failed|duplicate/i.test(why) ? new Damaged(message) : backupFailure(message);
}
