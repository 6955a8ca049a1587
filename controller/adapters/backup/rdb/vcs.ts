/**
 * Unpacks the file that Valkey writes with `rdbcompression lz4` or `zstd`: an envelope, and then the compressed RDB.
 */
import { pipeline, Readable } from 'node:stream';
import { createZstdDecompress } from 'node:zlib';
import { codeOf, errorText } from '../../../ports/error-code.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { Damaged } from '../failures.ts';
import { lz4Decompressed } from './lz4.ts';

type Stream = AsyncIterable<Buffer>;

const envelopeBytes = 7;
/** By envelope: the magic, version 1, the codec, a reserved byte and the kind "RDB". */
const codecs: Readonly<Record<string, (content: Stream) => Stream>> = {
  'VCS\x01\x01\x00\x01': lz4Decompressed,
  'VCS\x01\x02\x00\x01': (content) =>
    pipeline(Readable.from(content), createZstdDecompress(), () => undefined),
};

/** Streams the plain RDB of a file that a server has saved. Throws UnderstudyError, or the error of `file`. */
export async function* plainRdb(file: Stream): AsyncGenerator<Buffer> {
  const chunks = file[Symbol.asyncIterator]();
  async function* startingWith(first: Buffer): AsyncGenerator<Buffer> {
    yield first;
    yield* { [Symbol.asyncIterator]: () => chunks };
  }
  try {
    const head = await readHead(chunks);
    const envelope = head.toString('latin1', 0, envelopeBytes);
    if (!envelope.startsWith('VCS')) return yield* startingWith(head);
    const decompress = codecs[envelope];
    if (decompress === undefined)
      throw new UnderstudyError(
        'NotSupported',
        'The file is compressed in a way that is new to this version of Understudy. Load it with the Valkey that wrote it.',
      );
    yield* decompress(startingWith(head.subarray(envelopeBytes)));
  } catch (cause) {
    const isDamage = cause instanceof RangeError || /^Z(STD)?_/.test(codeOf(cause));
    throw isDamage ? new Damaged(`The compressed RDB file is damaged: ${errorText(cause)}`) : cause;
  } finally {
    await chunks.return?.();
  }
}

/** Reads at least the length of an envelope, unless the file is shorter. */
async function readHead(chunks: AsyncIterator<Buffer>): Promise<Buffer> {
  let head = Buffer.alloc(0);
  while (head.length < envelopeBytes) {
    const next = await chunks.next();
    if (next.done === true) break;
    head = Buffer.concat([head, next.value]);
  }
  return head;
}
