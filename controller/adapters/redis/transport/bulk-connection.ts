import type { Socket } from 'node:net';
import type { BulkClient, BulkCommand, BulkReply, OtherLogin } from '../../../ports/direct-client.ts';
import type { RedisNodeOptions } from '../options.ts';
import { socketTo } from './tls-options.ts';

const connectMs = 10_000;
const idleTimeoutMs = 60_000;
const maxLineBytes = 65_536;
const [dollar, star, carriageReturn, lineFeed] = [36, 42, 13, 10];

/**
 * A minimal Redis client that pipelines millions of keys. ioredis's object, promise and timer per command are too slow.
 */
export class BulkConnection implements BulkClient {
  readonly #socket: Socket;
  readonly #chunks: AsyncIterator<Buffer>;
  #timeoutMs = connectMs;

  private constructor(socket: Socket) {
    this.#socket = socket.setNoDelay().on('error', () => undefined);
    this.#chunks = socket[Symbol.asyncIterator]();
    socket.on('timeout', () => socket.destroy(new Error(`timed out after ${this.#timeoutMs / 1000} s`)));
  }

  static async open(options: RedisNodeOptions, otherLogin?: OtherLogin): Promise<BulkClient> {
    const { username = 'default' } = otherLogin ?? options;
    const password = otherLogin?.password ?? options.password?.reveal();
    const client = new BulkConnection(socketTo(options));
    const [reply] = await client.send([
      password === undefined ? ['PING'] : ['AUTH', Buffer.from(username), Buffer.from(password)],
    ]);
    client.#timeoutMs = idleTimeoutMs;
    if (!/^-(WRONGPASS|NOAUTH)/.test(String(reply))) return client;
    client.close();
    throw new Error(String(reply).slice(1));
  }

  async send(commands: Iterable<BulkCommand>): Promise<BulkReply[]> {
    this.#socket.setTimeout(this.#timeoutMs);
    try {
      const count = encode(commands, (block) => this.#socket.write(block));
      const replies = await this.#receive(count);
      this.#socket.setTimeout(0);
      return replies;
    } catch (cause) {
      this.close();
      throw cause;
    }
  }

  close(): void {
    this.#socket.destroy();
  }

  async #receive(count: number): Promise<BulkReply[]> {
    const replies: BulkReply[] = [];
    let buffer: Buffer = Buffer.alloc(0);
    for (let at = 0, expected = count; replies.length < expected;) {
      const lineEnd = endOfLine(buffer, at);
      const isBulk = lineEnd > 0 && buffer[at] === dollar;
      const length = isBulk ? Number(textOf(buffer, at + 1, lineEnd - 2)) : -1;
      if (!Number.isInteger(length) || (lineEnd === 0 && buffer.length - at > maxLineBytes))
        throw new Error('the reply is not in the Redis protocol');
      const end = lineEnd === 0 ? buffer.length + 1 : lineEnd + (length < 0 ? 0 : length + 2);
      if (end > buffer.length) {
        buffer = await this.#readAtLeast(buffer.subarray(at), end - at);
        at = 0;
        continue;
      }
      if (buffer[at] === star) expected += Math.max(0, Number(textOf(buffer, at + 1, end - 2)));
      if (isBulk) replies.push(length < 0 ? null : buffer.subarray(lineEnd, end - 2));
      else replies.push(textOf(buffer, at, end - 2));
      at = end;
    }
    return replies;
  }

  async #readAtLeast(start: Buffer, wanted: number): Promise<Buffer> {
    const parts = [start];
    for (let length = start.length; length < wanted;) {
      const next = await this.#chunks.next();
      if (next.done === true) throw new Error('the connection was closed');
      parts.push(next.value);
      length += next.value.length;
    }
    return Buffer.concat(parts);
  }
}

/** Room for a type character, a length and two line ends. */
const framingBytes = 16;

const blockBytes = 32_768;

/**
 * Encodes commands as RESP, and returns their number. It takes one at a time, so that none lives long enough to burden
 * the garbage collector. Each block is written at once, so that the server works while the next one is encoded.
 */
function encode(commands: Iterable<BulkCommand>, write: (block: Buffer) => void): number {
  let out = Buffer.allocUnsafe(blockBytes);
  let [at, count] = [0, 0];
  for (const command of commands) {
    let bytes = framingBytes;
    for (const argument of command) bytes += argument.length + framingBytes;
    if (at + bytes > out.length) {
      write(out.subarray(0, at));
      [out, at] = [Buffer.allocUnsafe(Math.max(blockBytes, bytes)), 0];
    }
    at = writeHeader(out, at, star, command.length);
    for (const argument of command)
      at = writeLine(out, writeHeader(out, at, dollar, argument.length), argument);
    count += 1;
  }
  write(out.subarray(0, at));
  return count;
}

// For a few bytes, the loops below are several times faster than Buffer's methods.

function writeHeader(out: Buffer, at: number, type: number, length: number): number {
  out[at] = type;
  return writeLine(out, at + 1, String(length));
}

function writeLine(out: Buffer, at: number, content: BulkCommand[number]): number {
  if (content instanceof Uint8Array) out.set(content, at);
  else if (typeof content !== 'string') content.writeTo(out, at);
  else if (content.length > 32) out.write(content, at, 'latin1');
  else for (let index = 0; index < content.length; index += 1) out[at + index] = content.charCodeAt(index);
  const end = at + content.length;
  out[end] = carriageReturn;
  out[end + 1] = lineFeed;
  return end + 2;
}

/** The position after the next line feed, or 0. */
function endOfLine(buffer: Buffer, from: number): number {
  for (let at = from; at < buffer.length; at += 1) if (buffer[at] === lineFeed) return at + 1;
  return 0;
}

function textOf(buffer: Buffer, from: number, to: number): string {
  if (to - from > 4) return buffer.toString('latin1', from, to);
  let text = '';
  for (let at = from; at < to; at += 1) text += String.fromCharCode(buffer[at] as number);
  return text;
}
