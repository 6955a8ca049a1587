import { promisify } from 'node:util';
import { constants, crc32, deflateRaw, deflateRawSync, type ZlibOptions } from 'node:zlib';
import { inBlocks } from './chunks.ts';

const blockBytes = 1_048_576;
const sampleBytes = 8_192;
/** Leaves threads for status writes, even in Node's default pool of four. */
const blocksAtOnce = 2;
/** A slower method is used only if its output is at most this share of a faster one's. */
const worthwhile = 0.85;

const header = Buffer.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 3);
const lastBlock = Buffer.of(3, 0);

/** The fastest first. The search for repeats is slowest on data that has none, such as tokens or what Redis has compressed. */
const methods: readonly ZlibOptions[] = [
  { level: constants.Z_BEST_SPEED, strategy: constants.Z_HUFFMAN_ONLY },
  { level: constants.Z_BEST_SPEED },
];

function methodFor(block: Buffer): ZlibOptions {
  const sample = block.subarray(-sampleBytes);
  let best: { method: ZlibOptions; bytes: number } = { method: { level: 0 }, bytes: sample.length };
  for (const method of methods) {
    const bytes = deflateRawSync(sample, method).length;
    if (bytes <= best.bytes * worthwhile) best = { method, bytes };
  }
  // One output buffer of about the right size.
  return { ...best.method, chunkSize: Math.ceil((1.05 * block.length * best.bytes) / sample.length) + 1_024 };
}

/** One ordinary gzip stream (RFC 1952), whose blocks are compressed side by side, each with the method that suits it. */
export async function* gzipped(content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const pending: Promise<Buffer>[] = [Promise.resolve(header)];
  let [checksum, bytes] = [0, 0];
  // Blocks are reused, to spare the garbage collector.
  const spare: Buffer[] = [];
  for await (const block of inBlocks(
    content,
    blockBytes,
    () => spare.pop() ?? Buffer.allocUnsafe(blockBytes),
  )) {
    checksum = crc32(block, checksum);
    bytes += block.length;
    const options = {
      ...methodFor(block),
      finishFlush: constants.Z_SYNC_FLUSH,
    };
    if (pending.length === blocksAtOnce) yield* pending.splice(0, 1);
    pending.push(promisify(deflateRaw)(block, options).finally(() => spare.push(block)));
  }
  yield* pending;
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(checksum);
  trailer.writeUInt32LE(bytes % 2 ** 32, 4);
  yield Buffer.concat([lastBlock, trailer]);
}
