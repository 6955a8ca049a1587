import { inBlocks } from '../chunks.ts';
import { Crc64 } from './crc64.ts';
import { checksumBytes, type Entry, Opcode } from './read-rdb.ts';
import { firstValkeyVersion } from './value-grammar.ts';

/**
 * The checksum of one block is computed without a break, so a block must be small enough not to hold up the event loop.
 */
const blockBytes = 262_144;

export function encodeLength(length: number): Buffer {
  if (length < 0x40) return Buffer.of(length);
  if (length < 0x4000) return Buffer.of(0x40 | (length >> 8), length & 0xff);
  const is64Bit = length > 0xffffffff;
  const encoded = is64Bit ? Buffer.alloc(9, 0x81) : Buffer.alloc(5, 0x80);
  if (is64Bit) encoded.writeBigUInt64BE(BigInt(length), 1);
  else encoded.writeUInt32BE(length, 1);
  return encoded;
}

const encodeString = (bytes: Buffer): Buffer[] => [encodeLength(bytes.length), bytes];

export function rdbHeader(flavor: string, writer: string, version: number): Buffer[] {
  const magic = version >= firstValkeyVersion ? 'VALKEY' : 'REDIS';
  return [
    Buffer.from(magic + String(version).padStart(9 - magic.length, '0')),
    Buffer.of(Opcode.aux),
    ...[`${flavor.toLowerCase()}-ver`, writer].flatMap((text) => encodeString(Buffer.from(text))),
  ];
}

export const rdbDatabase = (database: number): Buffer[] => [Buffer.of(Opcode.select), encodeLength(database)];

type StoredKey = Omit<Entry, 'database' | 'memoryBytes' | 'largestPartBytes'>;

export function rdbEntry({ key, metadata, type, body, expiresAt }: StoredKey): Buffer[] {
  const entry = [Buffer.of(type), ...encodeString(key), body];
  if (metadata !== undefined) entry.unshift(metadata);
  if (expiresAt === undefined) return entry;
  const expiry = Buffer.alloc(9, Opcode.expiry);
  expiry.writeBigInt64LE(expiresAt, 1);
  return [expiry, ...entry];
}

/**
 * Streams an RDB file from the output of `rdbHeader`, `rdbDatabase` and `rdbEntry`. Appends the end marker
 * and checksum.
 */
export async function* rdbFile(batches: AsyncIterable<readonly Buffer[]>): AsyncGenerator<Buffer> {
  const crc = new Crc64();
  for await (const parts of batches)
    for await (const block of inBlocks(joinSmall(parts), blockBytes)) {
      crc.update(block, block.length);
      yield block;
    }
  const end = Buffer.alloc(1 + checksumBytes, Opcode.end);
  yield crc.update(end, 1).seal(end);
}

/**
 * Concatenates small parts, to save a promise for each. Large ones are not copied, which would block the event loop.
 */
function* joinSmall(parts: readonly Buffer[]): Generator<Buffer> {
  let small: Buffer[] = [];
  for (const part of parts) {
    if (part.length < blockBytes) small.push(part);
    else {
      yield* [Buffer.concat(small), part];
      small = [];
    }
  }
  yield Buffer.concat(small);
}
