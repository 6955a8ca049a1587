import { promisify } from 'node:util';
import { constants, crc32, deflateRaw, deflateRawSync, type ZlibOptions } from 'node:zlib';
import { inBlocks } from '../chunks.ts';
import { codedBytes, codeLengths, HuffmanEncoder } from './huffman.ts';

const blockBytes = 1_048_576;
const sampleBytes = 8_192;
/** Leaves threads for status writes, even in Node's default pool of four. */
const blocksAtOnce = 2;
/** A slower method is used only if its output is at most this share of a faster one's. */
const worthwhile = 0.85;

const searching: ZlibOptions = { level: constants.Z_BEST_SPEED };

const header = Buffer.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 3);
const lastBlock = Buffer.of(3, 0);

/**
 * Uses the fastest method that is worthwhile: none, Huffman codes alone, or a search for repeats too. That search is slowest on
 * data that has none, such as tokens or what Redis has compressed.
 */
function deflated(block: Buffer, huffman: HuffmanEncoder): Buffer | Promise<Buffer> {
  const sample = block.subarray(-sampleBytes);
  const searchedShare = deflateRawSync(sample, searching).length / sample.length;
  const lengths = codeLengths(block);
  const codedShare = codedBytes(sample, lengths) / sample.length;
  const isCoded = codedShare <= worthwhile && block.length >= sampleBytes;
  const isSearched = searchedShare <= (isCoded ? codedShare : 1) * worthwhile;
  if (isCoded && !isSearched) return huffman.encode(block, lengths);
  return promisify(deflateRaw)(block, {
    ...(isSearched ? searching : { level: constants.Z_NO_COMPRESSION }),
    finishFlush: constants.Z_SYNC_FLUSH,
    // One output buffer of about the right size.
    chunkSize: Math.ceil(1.05 * block.length * (isSearched ? searchedShare : 1)) + 1_024,
  });
}

/** One ordinary gzip stream (RFC 1952), whose blocks are compressed side by side, each with the method that suits it. */
export async function* gzipped(content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const pending: Promise<Buffer>[] = [Promise.resolve(header)];
  let [checksum, bytes] = [0, 0];
  const huffman = new HuffmanEncoder(blockBytes);
  // Blocks are reused, to spare the garbage collector.
  const spare: Buffer[] = [];
  for await (const block of inBlocks(
    content,
    blockBytes,
    () => spare.pop() ?? Buffer.allocUnsafe(blockBytes),
  )) {
    checksum = crc32(block, checksum);
    bytes += block.length;
    if (pending.length === blocksAtOnce) yield* pending.splice(0, 1);
    const packed = deflated(block, huffman);
    pending.push(Promise.resolve(packed).finally(() => spare.push(block)));
    // A block that waits outlives the young generation, and then costs a full garbage collection.
    if (Buffer.isBuffer(packed)) yield* pending.splice(0);
  }
  yield* pending;
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(checksum);
  trailer.writeUInt32LE(bytes % 2 ** 32, 4);
  yield Buffer.concat([lastBlock, trailer]);
}
