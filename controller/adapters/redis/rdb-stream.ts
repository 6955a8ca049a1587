import type { Socket } from 'node:net';
import { addAbortSignal } from 'node:stream';
import type { RdbStream, StreamRange } from '../../ports/rdb-stream.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { RedisNodeOptions } from './options.ts';
import { ByteReader } from './transport/byte-reader.ts';
import { socketTo } from './transport/tls-options.ts';

/** Idle timeout (ms). A Redis that is preparing a snapshot sends an empty line each second. */
const idleTimeoutMs = 60_000;

const command = (...args: readonly string[]): string =>
  `*${args.length}\r\n${args.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;

/**
 * Asks Redis for its whole data set, as a new replica or redis-cli --rdb does. Redis forks to write it, and
 * with diskless replication stores nothing on its disk. With `range`, this asks for a partial resync instead.
 */
export async function openRdbStream(
  options: RedisNodeOptions,
  range?: StreamRange,
  signal?: AbortSignal,
): Promise<RdbStream> {
  const { host, port, username, password } = options;
  const socket = socketTo(options);
  if (signal !== undefined) addAbortSignal(signal, socket);
  const fail = (why: string) => {
    socket.destroy();
    return new UnderstudyError('BackupFailed', `${host}:${port} gives no copy of its data: ${why}.`);
  };
  try {
    socket.setTimeout(idleTimeoutMs, () => socket.destroy(new Error('it sent nothing for a minute')));
    const reader = new ByteReader(socket);
    if (password !== undefined) {
      socket.write(command('AUTH', ...(username === undefined ? [] : [username]), password.reveal()));
      const answer = await reader.line();
      if (!answer.startsWith('+')) throw new Error(password.redact(answer.replace(/^-/, '')));
    }
    // Older servers know no rdb-only: they go on with the stream of writes, and the connection is closed then.
    for (const capability of [
      ['capa', 'eof'],
      ['capa', 'psync2'],
      ['rdb-only', range === undefined ? '1' : '0'],
      // Valkey picks the format by the replica's version, and the old one cannot hold hash-field TTLs.
      ['version', '255.255.255'],
    ]) {
      socket.write(command('REPLCONF', ...capability));
      await reader.line();
    }
    const { content, ...position } = await (range === undefined
      ? requestFullResync(socket, reader)
      : requestPartialResync(socket, reader, range));
    return { ...position, content: closeAfter(socket, content, fail), close: () => socket.destroy() };
  } catch (cause) {
    throw fail(cause instanceof Error ? cause.message : 'no reason given');
  }
}

async function requestFullResync(socket: Socket, reader: ByteReader): Promise<RdbStream> {
  socket.write(command('PSYNC', '?', '-1'));
  const [, replicationId, offset] = /^\+FULLRESYNC (\S+) (\d+)/.exec(await nextReply(reader)) ?? [];
  if (replicationId === undefined) throw new Error('it did not answer PSYNC as expected');
  const [, mark, size] = /^\$(?:EOF:(\S{40})|(\d+))$/.exec(await nextReply(reader)) ?? [];
  const content = mark === undefined ? reader.exactly(Number(size)) : reader.until(Buffer.from(mark));
  return { replicationId, offset: Number(offset), content };
}

async function requestPartialResync(
  socket: Socket,
  reader: ByteReader,
  { bytes, ...position }: StreamRange,
): Promise<RdbStream> {
  socket.write(command('PSYNC', position.replicationId, String(position.offset + 1)));
  if ((await reader.line()) !== `+CONTINUE ${position.replicationId}`)
    throw new Error('its backlog no longer has these writes');
  return { ...position, content: reader.exactly(bytes) };
}

/** The next non-empty line. Empty lines are the server's keepalives. */
async function nextReply(reader: ByteReader): Promise<string> {
  for (;;) {
    const line = await reader.line();
    if (line.startsWith('-')) throw new Error(line.slice(1));
    if (line !== '') return line;
  }
}

async function* closeAfter(
  socket: Socket,
  content: AsyncIterable<Buffer>,
  fail: (why: string) => UnderstudyError,
): AsyncGenerator<Buffer> {
  try {
    yield* content;
  } catch (cause) {
    throw fail(cause instanceof Error ? cause.message : 'no reason given');
  } finally {
    socket.destroy();
  }
}
