/** Huffman-only DEFLATE (RFC 1951). zlib takes several times as long for it, because it buffers and counts every symbol. */

const endOfBlock = 256;
/** Two codes and the bits of an unfinished byte then fit into 31 bits. */
const longestCode = 12;
/** zlib decodes so many bits with one lookup, and is much slower for longer codes. */
const quickCode = 10;
/** A prime, so that records of one size do not show the same bytes each time. */
const sampleStep = 61;
const headerBytes = 160;

/** The length of each symbol's code, from a sample of the block. Bytes that the sample misses get a code too. */
export function codeLengths(block: Buffer): Uint8Array {
  const counts = new Uint32Array(endOfBlock + 1);
  for (let at = 0; at < block.length; at += sampleStep) (counts[block[at] as number] as number) += 1;
  // Counting rare symbols as more frequent shortens their codes.
  for (let total = 1 + block.length / sampleStep; ; total *= 1.5) {
    const weightOf = (count: number): number =>
      Math.max(count, total / 2 ** (count === 0 ? longestCode : quickCode));
    const lengths = depths(Array.from(counts, weightOf));
    if (Math.max(...lengths) <= longestCode) return lengths;
  }
}

/** The size of these bytes in codes of these lengths. */
export function codedBytes(bytes: Buffer, lengths: Uint8Array): number {
  let bits = 0;
  for (let at = 0; at < bytes.length; at += 1) bits += lengths[bytes[at] as number] as number;
  return bits / 8;
}

/** The depth of each leaf in the Huffman tree of these weights. */
function depths(weights: readonly number[]): Uint8Array {
  interface Tree {
    readonly weight: number;
    readonly symbols: readonly number[];
  }
  const leaves: Tree[] = weights.map((weight, symbol) => ({ weight, symbols: [symbol] }));
  leaves.sort((one, other) => one.weight - other.weight);
  const joined: Tree[] = [];
  const lightest = (): Tree =>
    ((leaves[0]?.weight ?? Infinity) <= (joined[0]?.weight ?? Infinity) ? leaves : joined).shift() as Tree;
  const result = new Uint8Array(weights.length);
  while (leaves.length + joined.length > 1) {
    const [one, other] = [lightest(), lightest()];
    const symbols = one.symbols.concat(other.symbols);
    for (const symbol of symbols) (result[symbol] as number) += 1;
    joined.push({ weight: one.weight + other.weight, symbols });
  }
  return result;
}

/** DEFLATE packs a code from its highest bit, and everything else from the lowest. */
function reversed(code: number, length: number): number {
  let bits = 0;
  for (let bit = 0; bit < length; bit += 1) bits = (bits << 1) | ((code >> bit) & 1);
  return bits;
}

/** The canonical code of each symbol, above five bits with its length. */
function codesOf(lengths: Uint8Array): Int32Array {
  const codes = new Int32Array(lengths.length);
  for (let length = 1, next = 0; length <= longestCode; length += 1, next <<= 1)
    for (let symbol = 0; symbol < lengths.length; symbol += 1)
      if (lengths[symbol] === length) codes[symbol] = (reversed(next++, length) << 5) | length;
  return codes;
}

/** Encodes blocks one after another, in buffers that it reuses. */
export class HuffmanEncoder {
  readonly #pairs = new Int32Array(65_536);
  readonly #output: DataView;
  #at = 0;
  #bits = 0;
  #bitCount = 0;

  constructor(largestBlock: number) {
    this.#output = new DataView(new ArrayBuffer(Math.ceil((largestBlock * longestCode) / 8) + headerBytes));
  }

  /** A block that is not the last of its stream, and ends on a byte boundary. */
  encode(block: Buffer, lengths: Uint8Array): Buffer {
    const codes = codesOf(lengths);
    const putSymbol = (symbol: number): void =>
      this.#put((codes[symbol] as number) >> 5, lengths[symbol] as number);
    this.#at = 0;
    this.#putHeader(lengths);
    this.#fillPairs(codes);
    this.#putPairs(new DataView(block.buffer, block.byteOffset, block.length));
    if (block.length % 2 === 1) putSymbol(block[block.length - 1] as number);
    putSymbol(endOfBlock);
    // An empty stored block, as after Z_SYNC_FLUSH.
    this.#put(0, 3);
    this.#put(0, -this.#bitCount & 7);
    this.#put(0, 16);
    this.#put(0xffff, 16);
    return Buffer.from(new Uint8Array(this.#output.buffer, 0, this.#at));
  }

  #putHeader(lengths: Uint8Array): void {
    this.#put(0b100, 3); // dynamic codes
    this.#put(0, 5); // 257 literal codes
    this.#put(1, 5); // 2 distance codes, which are never used
    this.#put(15, 4); // 19 codes for lengths: none for the three repeats, and four bits for each length
    for (let code = 0; code < 19; code += 1) this.#put(code < 3 ? 0 : 4, 3);
    for (const length of [...lengths, 1, 1]) this.#put(reversed(length, 4), 4);
  }

  #fillPairs(codes: Int32Array): void {
    const pairs = this.#pairs;
    for (let pair = 0; pair < pairs.length; pair += 1) {
      const first = codes[pair & 0xff] as number;
      const second = codes[pair >> 8] as number;
      pairs[pair] = first + ((second & ~31) << (first & 31)) + (second & 31);
    }
  }

  /** The hot loop: `#put` for two bytes at a time, with the state in local variables. */
  #putPairs(input: DataView): void {
    const pairs = this.#pairs;
    const output = this.#output;
    let at = this.#at;
    let bits = this.#bits;
    let count = this.#bitCount;
    for (let from = 0, end = input.byteLength - 1; from < end; from += 2) {
      const code = pairs[input.getUint16(from, true)] as number;
      bits |= (code >> 5) << count;
      count = (count + (code & 31)) | 0;
      output.setInt32(at, bits, true);
      at = (at + (count >> 3)) | 0;
      bits >>= count & 24;
      count &= 7;
    }
    this.#at = at;
    this.#bits = bits;
    this.#bitCount = count;
  }

  #put(value: number, length: number): void {
    const bits = this.#bits | (value << this.#bitCount);
    const count = this.#bitCount + length;
    this.#output.setInt32(this.#at, bits, true);
    this.#at += count >> 3;
    this.#bits = bits >> (count & 24);
    this.#bitCount = count & 7;
  }
}
