import { lzf } from './encodings.ts';

/** The RDB primitives that a grammar can ask for. A positive number instead asks for that many raw bytes. */
export const Token = { byte: -1, length: -2, string: -3, skippedString: -4 } as const;

/** A parser that yields each token it needs. `yield` returns a byte or length; strings and raw data are in `bytes`. */
export type Grammar<T = void> = Generator<number, T, number>;

const incomplete = -1;
const lzfTag = 0xc3;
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
  readonly #grammar: Grammar;
  #next: IteratorResult<number, void> | undefined;
  #buffer: Buffer = empty;
  #at = 0;
  #recorded: Buffer[] | undefined;
  #recordFrom = 0;
  #hasExtraInput = false;
  #isSkipping = false;

  constructor(grammar: (scanner: Scanner) => Grammar) {
    this.#grammar = grammar(this);
  }

  /** True if the grammar has ended exactly at the end of the input. */
  get isComplete(): boolean {
    return this.#next?.done === true && this.#at === this.#buffer.length && !this.#hasExtraInput;
  }

  get pendingBytes(): number {
    return Math.max(0, this.#buffer.length - this.#at);
  }

  /** Advances the grammar as far as this chunk allows. Throws RangeError on input that the grammar does not know. */
  feed(chunk: Buffer): void {
    this.#next ??= this.#grammar.next(0);
    if (this.#next.done === true) this.#hasExtraInput ||= chunk.length > 0;
    else this.#append(chunk);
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

  startRecording(): void {
    this.#recorded = [];
    this.#recordFrom = this.#at;
  }

  /** Returns the raw input since `startRecording`. */
  stopRecording(): Buffer {
    const parts = this.#recorded ?? [];
    const last = this.#buffer.subarray(this.#recordFrom, this.#at);
    this.#recorded = undefined;
    return parts.length === 0 ? last : Buffer.concat([...parts, last]);
  }

  #append(chunk: Buffer): void {
    const rest = this.#buffer.subarray(this.#at);
    this.#recorded?.push(this.#buffer.subarray(this.#recordFrom, this.#at));
    this.#recordFrom = 0;
    this.#at = Math.max(0, this.#at - this.#buffer.length);
    this.#buffer = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
  }

  #read(token: number): number {
    if (token === Token.byte) return this.#buffer[this.#at++] ?? incomplete;
    if (token === Token.length) return this.#readLength();
    return token > 0 ? this.#readRaw(token) : this.#readString(token === Token.skippedString);
  }

  #readRaw(count: number): number {
    if (this.#at + count > this.#buffer.length) return incomplete;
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
    return 0;
  }
}
