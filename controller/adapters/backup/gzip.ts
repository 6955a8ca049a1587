/** Writes one ordinary gzip stream as pigz does: from blocks that are deflated in parallel, in Node's thread pool. */
import { availableParallelism } from 'node:os';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { constants, crc32, deflateRaw, deflateRawSync, gzipSync, type ZlibOptions } from 'node:zlib';
import { inBlocks } from './chunks.ts';

const blockBytes = 524_288;
/** A sample fills deflate's window of 32 KB, with slices from all over its block. */
const [sampleSlices, sliceBytes] = [4, 8_192];
/** The default pool has four threads, and the controller's own files need one. */
const concurrency = Math.min(3, availableParallelism());
const header = gzipSync('').subarray(0, 10);
const lastBlock = deflateRawSync('');

/**
 * Deflate spends most of its time on the search for repetitions, and Redis's LZF has often left none. Huffman codes
 * alone take about a third of that time, and storing takes almost none.
 */
const searching: ZlibOptions = { level: constants.Z_BEST_SPEED };
const huffmanOnly: ZlibOptions = { ...searching, strategy: constants.Z_HUFFMAN_ONLY };
const storing: ZlibOptions = { level: constants.Z_NO_COMPRESSION };
/** How much larger than with the search a sample may be, for its block to be packed by the quicker method. */
const tolerance = { storing: 1.03, huffmanOnly: 1.08 };
/** Where the search pays, samples would only add to its time. So this many further blocks get none. */
const unsampledBlocks = 7;

/** A sync flush ends the output on a byte, so that the next block can follow it. */
const deflated = (block: Buffer, method: ZlibOptions): Promise<Buffer> =>
  promisify(deflateRaw)(block, {
    ...method,
    finishFlush: constants.Z_SYNC_FLUSH,
    chunkSize: block.length + 1_024,
  });

async function methodFor(block: Buffer): Promise<ZlibOptions> {
  const slices = Array.from({ length: sampleSlices }, (_, at) =>
    block.subarray((at * blockBytes) / sampleSlices).subarray(0, sliceBytes),
  );
  const sample = Buffer.concat(slices);
  const { length } = await deflated(sample, searching);
  if (sample.length <= tolerance.storing * length) return storing;
  const coded = await deflated(sample, huffmanOnly);
  return coded.length <= tolerance.huffmanOnly * length ? huffmanOnly : searching;
}

export async function* gzipped(content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let [checksum, bytes, nextSampleAt] = [0, 0, 0];
  async function pack(block: Buffer): Promise<Buffer> {
    checksum = crc32(block, checksum);
    bytes += block.length;
    if (bytes <= nextSampleAt) return deflated(block, searching);
    const method = await methodFor(block);
    if (method === searching) nextSampleAt = bytes + unsampledBlocks * blockBytes;
    return deflated(block, method);
  }
  yield header;
  yield* Readable.from(inBlocks(content, blockBytes), { highWaterMark: 1 }).map(pack, { concurrency });
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(checksum, 0);
  trailer.writeUInt32LE(bytes % 2 ** 32, 4);
  yield Buffer.concat([lastBlock, trailer]);
}
