/** Writes one ordinary gzip stream as pigz does: from blocks that are deflated in parallel, in Node's thread pool. */
import { availableParallelism } from 'node:os';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { constants, crc32, deflateRaw, deflateRawSync, gzipSync } from 'node:zlib';
import { inBlocks } from './chunks.ts';

const blockBytes = 524_288;
/** The size of deflate's window, so a sample shows every kind of repetition that deflate can use. */
const sampleBytes = 32_768;
/** The default pool has four threads, and the controller's own files need one. */
const concurrency = Math.min(3, availableParallelism());
const header = gzipSync('').subarray(0, 10);
const lastBlock = deflateRawSync('');

/** A sync flush ends the output on a byte, so that the next block can follow it. */
const deflated = (block: Buffer, level: number): Promise<Buffer> =>
  promisify(deflateRaw)(block, {
    level,
    finishFlush: constants.Z_SYNC_FLUSH,
    chunkSize: block.length + 1_024,
  });

const hasShrunk = (plain: Buffer, packed: Buffer): boolean => packed.length < 0.97 * plain.length;

export async function* gzipped(content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let [checksum, bytes] = [0, 0];
  let isCompressible = true;
  // Deflate is slowest on data that it cannot shrink. Such data is only stored, until a sample shrinks again.
  async function pack(block: Buffer): Promise<Buffer> {
    checksum = crc32(block, checksum);
    bytes += block.length;
    const sample = block.subarray(0, sampleBytes);
    const isWorthIt = isCompressible || hasShrunk(sample, await deflated(sample, constants.Z_BEST_SPEED));
    const packed = await deflated(block, isWorthIt ? constants.Z_BEST_SPEED : constants.Z_NO_COMPRESSION);
    isCompressible = hasShrunk(block, packed);
    return packed;
  }
  yield header;
  yield* Readable.from(inBlocks(content, blockBytes), { highWaterMark: 1 }).map(pack, { concurrency });
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(checksum, 0);
  trailer.writeUInt32LE(bytes % 2 ** 32, 4);
  yield Buffer.concat([lastBlock, trailer]);
}
