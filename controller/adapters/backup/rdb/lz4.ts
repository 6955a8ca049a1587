import { type Grammar, Scanner, Token } from './scanner.ts';
import { xxhash32 } from './xxhash32.ts';

const magic = 0x184d2204;
const Flag = { blockChecksum: 0x10, contentSize: 0x08, contentChecksum: 0x04 } as const;
/** A match may reach this far back, also into earlier blocks. */
const windowBytes = 65_536;
const uncompressed = 0x80000000;

/** Decompresses one LZ4 frame. Throws RangeError if it is damaged or truncated. */
export async function* lz4Decompressed(content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const blocks: Buffer[] = [];
  const scanner = new Scanner((input) => readFrame(input, blocks));
  for await (const chunk of content) {
    scanner.feed(chunk);
    yield* blocks.splice(0);
  }
  if (!scanner.isComplete) throw new RangeError('it is truncated');
}

function* readWord(input: Scanner): Grammar<number> {
  yield 4;
  return input.bytes.readUInt32LE();
}

function* readFrame(input: Scanner, blocks: Buffer[]): Grammar {
  if ((yield* readWord(input)) !== magic) throw new RangeError('it has no LZ4 header');
  const flags = yield Token.byte;
  const maxBytes = 2 ** (8 + 2 * (((yield Token.byte) >> 4) & 7));
  yield flags & Flag.contentSize ? 9 : 1;
  let window: Buffer = Buffer.alloc(0);
  for (let header = yield* readWord(input); header !== 0; header = yield* readWord(input)) {
    const size = header % uncompressed;
    if (size === 0 || size > maxBytes) throw new RangeError('a block has an invalid size');
    yield size;
    const stored = input.bytes;
    if (flags & Flag.blockChecksum && (yield* readWord(input)) !== xxhash32(stored))
      throw new RangeError('the checksum of a block is wrong');
    const output =
      header >= uncompressed ? Buffer.concat([window, stored]) : expand(window, stored, maxBytes);
    blocks.push(output.subarray(window.length));
    window = output.subarray(-windowBytes);
  }
  // Valkey writes this checksum only together with those of the blocks.
  if (flags & Flag.contentChecksum) yield 4;
}

/** Returns `window`, followed by the decompressed block. */
function expand(window: Buffer, block: Buffer, maxBytes: number): Buffer {
  const output = Buffer.concat([window], window.length + maxBytes);
  let [at, to] = [0, window.length];
  const lengthFrom = (nibble: number): number => {
    let length = nibble;
    for (let more = nibble === 15 ? 255 : 0; more === 255; length += more) more = block.readUInt8(at++);
    return length;
  };
  for (;;) {
    const token = block.readUInt8(at++);
    const literals = lengthFrom(token >> 4);
    to += block.copy(output, to, at, at + literals);
    at += literals;
    if (at >= block.length) return output.subarray(0, to);
    const distance = block.readUInt16LE(at);
    at += 2;
    const end = to + 4 + lengthFrom(token & 15);
    if (end > output.length) throw new RangeError('a block is too long');
    for (; to < end; to += 1) output[to] = output.readUInt8(to - distance);
  }
}
