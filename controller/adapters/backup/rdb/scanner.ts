import { crc32 } from 'node:zlib';
import { lzf } from './encodings.ts';

/** The RDB primitives that a grammar can ask for. A positive number instead asks for that many raw bytes. */
export const Token = { byte: -1, length: -2, string: -3, skippedString: -4 } as const;

/** A parser that yields each token it needs. `yield` returns a byte or length; strings and raw data are in `bytes`. */
export type Grammar<T = void> = Generator<number, T, number>;

const incomplete = -1;
export const lzfTag = 0xc3;
/** Approximate memory that Redis needs for a string beside its bytes: header, table entry and skip list node. */
const stringOverhead = 64;
const empty: Buffer = Buffer.alloc(0);

/**
 * Reads RDB tokens for a grammar, from chunks of any size. Skipped strings are never buffered, so they take no memory.
 */
export class Scanner {
  /** The string or raw bytes that were read last. */
  bytes: Buffer = empty;
  /** A running estimate of the memory that the strings so far take in a server. */
  memoryBytes = 0;
  /** The size of the largest part so far that cannot be decoded piece by piece, such as a string. */
  largestPartBytes = 0;
  /** The CRC-32 of the last recording, if that was not kept. */
  droppedChecksum = 0;
  readonly #grammar: Grammar;
  #next: IteratorResult<number, void> | undefined;
  #buffer: Buffer = empty;
  #at = 0;
  #bufferPosition = 0;
  /** The chunks after `#buffer`. They are joined to it once, when the token is complete. */
  readonly #waiting: Buffer[] = [];
  #missingBytes = 0;
  readonly #recorded: Buffer[] = [];
  /** The position at which the recording began, if one is running. */
  #recordedFrom: number | undefined;
  #mayKeep: ((bytes: number) => boolean) | undefined;
  #hasExtraInput = false;
  #isSkipping = false;

  constructor(grammar: (scanner: Scanner) => Grammar) {
    this.#grammar = grammar(this);
  }

  /** True if the grammar has ended exactly at the end of the input. */
  get isComplete(): boolean {
    return this.#next?.done === true && this.#at === this.#buffer.length && !this.#hasExtraInput;
  }

  /** How much of the input the grammar has consumed. */
  get position(): number {
    return this.#bufferPosition + this.#at;
  }

  /** Advances the grammar as far as this chunk allows. Throws RangeError on input that the grammar does not know. */
  feed(chunk: Buffer): void {
    this.#next ??= this.#grammar.next(0);
    if (this.#next.done === true) this.#hasExtraInput ||= chunk.length > 0;
    else if (!this.#append(chunk)) return;
    while (this.#next.done !== true) {
      const start = this.#at;
      const value = this.#isSkipping ? 0 : this.#read(this.#next.value);
      if (value === incomplete) {
        this.#at = start;
        return;
      }
      this.#isSkipping = this.#at > this.#buffer.length;
      if (this.#isSkipping) return;
      this.#next = this.#grammar.next(value);
    }
  }

  /** Returns the length that was just read as a bigint, with all of its 64 bits. */
  exact(length: number): bigint {
    return Number.isSafeInteger(length) ? BigInt(length) : this.#buffer.readBigUInt64BE(this.#at - 8);
  }

  /** Skips `count` elements that each consist of `tokens`. It yields only at the end of a chunk, which saves time. */
  *skip(count: number, tokens: readonly number[]): Grammar {
    for (let index = 0; index < count * tokens.length; index += 1) {
      const token = tokens[index % tokens.length] as number;
      if (!this.#skipBuffered(token)) yield token;
    }
  }

  /** Once `mayKeep` returns false for the recording's size, it must go on doing so. */
  startRecording(mayKeep?: (bytes: number) => boolean): void {
    this.#recordedFrom = this.position;
    this.#mayKeep = mayKeep;
    this.droppedChecksum = 0;
  }

  /** Returns the raw input since `startRecording`. It is empty if `mayKeep` has refused it. */
  stopRecording(): Buffer {
    this.#record();
    this.#recordedFrom = undefined;
    const parts = this.#recorded;
    return parts.length > 1 ? Buffer.concat(parts.splice(0)) : (parts.pop() ?? empty);
  }

  #record(): void {
    const from = this.#recordedFrom;
    if (from === undefined) return;
    this.#recorded.push(this.#buffer.subarray(Math.max(0, from - this.#bufferPosition), this.#at));
    if (this.#mayKeep?.(this.position - from) !== false) return;
    for (const part of this.#recorded.splice(0))
      if (part.length > 0) this.droppedChecksum = crc32(part, this.droppedChecksum);
  }

  /** Returns false if the next token is known to need further chunks. */
  #append(chunk: Buffer): boolean {
    this.#waiting.push(chunk);
    this.#missingBytes = Math.max(0, this.#missingBytes - chunk.length);
    if (this.#missingBytes > 0) return false;
    this.#record();
    const consumed = Math.min(this.#at, this.#buffer.length);
    const parts = [this.#buffer.subarray(consumed), ...this.#waiting.splice(0)];
    const isAlone = consumed === this.#buffer.length && parts.length === 2;
    this.#buffer = isAlone ? chunk : Buffer.concat(parts);
    this.#bufferPosition += consumed;
    this.#at -= consumed;
    return true;
  }

  /** Skips a token if the buffer holds all of it. Otherwise it consumes nothing. */
  #skipBuffered(token: number): boolean {
    const start = this.#at;
    const { memoryBytes } = this;
    if (token > 0) this.#at += token;
    if ((token > 0 || this.#read(token) !== incomplete) && this.#at <= this.#buffer.length) return true;
    this.#at = start;
    this.memoryBytes = memoryBytes;
    return false;
  }

  #read(token: number): number {
    if (token === Token.byte) return this.#buffer[this.#at++] ?? incomplete;
    if (token === Token.length) return this.#readLength();
    return token > 0 ? this.#readRaw(token) : this.#readString(token === Token.skippedString);
  }

  #readRaw(count: number): number {
    this.#missingBytes = Math.max(0, this.#at + count - this.#buffer.length);
    if (this.#missingBytes > 0) return incomplete;
    this.bytes = this.#buffer.subarray(this.#at, this.#at + count);
    this.#at += count;
    return 0;
  }

  #readLength(): number {
    const at = this.#at;
    const tag = this.#buffer[at];
    if (tag === undefined) return incomplete;
    if (tag > 0x81) throw new RangeError(`unknown length encoding ${tag}`);
    this.#at += tag < 0x40 ? 1 : tag < 0x80 ? 2 : tag === 0x80 ? 5 : 9;
    if (this.#at > this.#buffer.length) return incomplete;
    if (tag < 0x40) return tag;
    if (tag < 0x80) return this.#buffer.readUInt16BE(at) & 0x3fff;
    return tag === 0x80 ? this.#buffer.readUInt32BE(at + 1) : Number(this.#buffer.readBigUInt64BE(at + 1));
  }

  #readString(isSkipped: boolean): number {
    const tag = this.#buffer[this.#at] ?? 0;
    const isInteger = tag >= 0xc0 && tag < lzfTag;
    if (isInteger || tag === lzfTag) this.#at += 1;
    const storedBytes = isInteger ? 1 << (tag & 3) : this.#readLength();
    const fullBytes = tag === lzfTag ? this.#readLength() : storedBytes;
    if (storedBytes === incomplete || fullBytes === incomplete) return incomplete;
    if (isSkipped) this.#at += storedBytes;
    else if (this.#readRaw(storedBytes) === incomplete) return incomplete;
    else if (isInteger) this.bytes = Buffer.from(String(this.bytes.readIntLE(0, storedBytes)));
    else if (tag === lzfTag) this.bytes = lzf(this.bytes, fullBytes);
    this.memoryBytes += fullBytes + stringOverhead;
    this.largestPartBytes = Math.max(this.largestPartBytes, fullBytes);
    return 0;
  }
}
