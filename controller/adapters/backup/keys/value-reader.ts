import { crc32 } from 'node:zlib';
import { terminalText } from '../../../ports/terminal-text.ts';
import { ByteReader } from '../../redis/transport/byte-reader.ts';
import { byteCount } from '../chunks.ts';
import { Damaged, failureAt } from '../failures.ts';
import type { Copy } from '../find-copy.ts';
import type { Entry, Span } from '../rdb/read-rdb.ts';

interface Cursor {
  readonly reader: ByteReader;
  position: number;
}

/**
 * Reads the body of an entry, from the file again if it was too large to hold. A file can only be read from its start,
 * so it stays open: values that are asked for in the file's order take one pass together. Throws UnderstudyError.
 */
export class ValueReader implements AsyncDisposable {
  readonly #copy: Pick<Copy, 'id' | 'open'>;
  readonly #streams: AsyncIterator<Buffer>[] = [];
  /** Those that are not in use. */
  readonly #cursors = new Set<Cursor>();

  constructor(copy: Pick<Copy, 'id' | 'open'>) {
    this.#copy = copy;
  }

  /** Streams the body. A wrong checksum shows only at its end. */
  async *pieces({ key, body, span }: Entry): AsyncGenerator<Buffer> {
    if (span === undefined) return yield body;
    let checksum = 0;
    for await (const piece of this.#read(span)) {
      if (piece.length > 0) checksum = crc32(piece, checksum);
      yield piece;
    }
    if (checksum !== span.crc32)
      throw new Damaged(
        `${this.#copy.id} is damaged: two reads of ${terminalText(key)} gave different values.`,
      );
  }

  /** Returns the entry with its body in memory. */
  async whole(entry: Entry): Promise<Entry> {
    if (entry.span === undefined) return entry;
    const body = Buffer.allocUnsafe(entry.span.bytes);
    let at = 0;
    for await (const piece of this.pieces(entry)) at += piece.copy(body, at);
    return { ...entry, body, span: undefined };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#streams.map((stream) => stream.return?.()));
  }

  async *#read({ position, bytes }: Span): AsyncGenerator<Buffer> {
    const cursor = this.#cursors.values().find((one) => one.position <= position) ?? this.#open();
    this.#cursors.delete(cursor);
    try {
      await byteCount(cursor.reader.exactly(position - cursor.position));
      yield* cursor.reader.exactly(bytes);
    } catch (cause) {
      throw failureAt(`${this.#copy.id} cannot be read again`, cause);
    }
    cursor.position = position + bytes;
    this.#cursors.add(cursor);
  }

  #open(): Cursor {
    const stream = this.#copy.open()[Symbol.asyncIterator]();
    this.#streams.push(stream);
    return { reader: new ByteReader({ [Symbol.asyncIterator]: () => stream }), position: 0 };
  }
}
