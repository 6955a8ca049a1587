import { createHash } from 'node:crypto';

export async function* oneChunk(text: string): AsyncGenerator<Buffer> {
  yield Buffer.from(text);
}

export async function* tapped(
  content: AsyncIterable<Buffer>,
  onChunk: (chunk: Buffer) => void,
): AsyncGenerator<Buffer> {
  for await (const chunk of content) {
    onChunk(chunk);
    yield chunk;
  }
}

/** Takes the size and checksum of a stored file, as its manifest records them. */
export class Tally {
  bytes = 0;
  readonly #hash = createHash('sha256');

  readonly add = (chunk: Buffer): void => {
    this.#hash.update(chunk);
    this.bytes += chunk.length;
  };

  /** Call it once, after the last chunk. */
  sha256(): string {
    return this.#hash.digest('hex');
  }
}

/** Regroups a stream into blocks of exactly `size` bytes. The last block may be shorter. */
export async function* inBlocks(
  content: AsyncIterable<Buffer> | Iterable<Buffer>,
  size: number,
): AsyncGenerator<Buffer> {
  let block = Buffer.allocUnsafe(size);
  let filled = 0;
  for await (const chunk of content)
    for (let at = 0; at < chunk.length;) {
      const copied = chunk.copy(block, filled, at);
      at += copied;
      filled += copied;
      if (filled < size) continue;
      yield block;
      block = Buffer.allocUnsafe(size);
      filled = 0;
    }
  if (filled > 0) yield block.subarray(0, filled);
}

export async function byteCount(content: AsyncIterable<Buffer>): Promise<number> {
  let bytes = 0;
  for await (const chunk of content) bytes += chunk.length;
  return bytes;
}
