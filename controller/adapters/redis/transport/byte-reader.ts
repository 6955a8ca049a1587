/** Far above any expected line. It bounds the memory for a peer that never sends a newline. */
const maxLineBytes = 1_048_576;

/** Reads a stream as lines or as raw chunks. */
export class ByteReader {
  readonly #source: AsyncIterator<Buffer>;
  #unread: Buffer = Buffer.alloc(0);

  constructor(source: AsyncIterable<Buffer>) {
    this.#source = source[Symbol.asyncIterator]();
  }

  /** Returns the next line, without its CRLF. */
  async line(maxBytes = maxLineBytes): Promise<string> {
    for (;;) {
      const end = this.#unread.indexOf('\n');
      if ((end === -1 ? this.#unread.length : end) > maxBytes)
        throw new Error(`a line has no end within ${maxBytes} bytes`);
      if (end !== -1) {
        const line = this.#unread.subarray(0, end).toString('latin1').replace(/\r$/, '');
        this.#unread = this.#unread.subarray(end + 1);
        return line;
      }
      this.#unread = Buffer.concat([this.#unread, await this.#nextChunk()]);
    }
  }

  async *exactly(bytes: number): AsyncGenerator<Buffer> {
    for (let missing = bytes; missing > 0;) {
      const chunk = this.#unread.length > 0 ? this.#unread : await this.#nextChunk();
      const part = chunk.subarray(0, missing);
      this.#unread = chunk.subarray(part.length);
      missing -= part.length;
      yield part;
    }
  }

  /** Yields everything before `delimiter`, and consumes that too. */
  async *until(delimiter: Buffer): AsyncGenerator<Buffer> {
    let pending = this.#unread;
    for (;;) {
      const end = pending.indexOf(delimiter);
      if (end !== -1) {
        this.#unread = pending.subarray(end + delimiter.length);
        if (end > 0) yield pending.subarray(0, end);
        return;
      }
      // The delimiter may be split between two chunks.
      const next = await this.#nextChunk();
      const seam = Buffer.concat([pending.subarray(-delimiter.length), next.subarray(0, delimiter.length)]);
      const mayBeTorn = next.length < delimiter.length || seam.includes(delimiter);
      const safeBytes = mayBeTorn ? Math.max(0, pending.length - delimiter.length) : pending.length;
      if (safeBytes > 0) yield pending.subarray(0, safeBytes);
      pending = mayBeTorn ? Buffer.concat([pending.subarray(safeBytes), next]) : next;
    }
  }

  async #nextChunk(): Promise<Buffer> {
    const next = await this.#source.next();
    if (next.done === true) throw new Error('the connection was closed too early');
    return next.value;
  }
}
