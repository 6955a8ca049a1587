/** Far above any expected line. It bounds the memory for a peer that never sends a newline. */
const longestLine = 1_048_576;

/** Reads a stream as lines or as raw chunks. */
export class ByteReader {
  readonly #source: AsyncIterator<Buffer>;
  #left: Buffer = Buffer.alloc(0);

  constructor(source: AsyncIterable<Buffer>) {
    this.#source = source[Symbol.asyncIterator]();
  }

  /** The next line, without its end. */
  async line(longest = longestLine): Promise<string> {
    for (;;) {
      const end = this.#left.indexOf('\n');
      if ((end === -1 ? this.#left.length : end) > longest)
        throw new Error(`a line has no end within ${longest} bytes`);
      if (end !== -1) {
        const line = this.#left.subarray(0, end).toString('latin1').replace(/\r$/, '');
        this.#left = this.#left.subarray(end + 1);
        return line;
      }
      this.#left = Buffer.concat([this.#left, await this.#more()]);
    }
  }

  async *exactly(bytes: number): AsyncGenerator<Buffer> {
    for (let missing = bytes; missing > 0; ) {
      const chunk = this.#left.length > 0 ? this.#left : await this.#more();
      const part = chunk.subarray(0, missing);
      this.#left = chunk.subarray(part.length);
      missing -= part.length;
      yield part;
    }
  }

  /** Everything before `mark`, which ends it. */
  async *until(mark: Buffer): AsyncGenerator<Buffer> {
    let held = this.#left;
    for (;;) {
      const end = held.indexOf(mark);
      if (end !== -1) {
        this.#left = held.subarray(end + mark.length);
        if (end > 0) yield held.subarray(0, end);
        return;
      }
      // The mark may be torn between two chunks.
      const next = await this.#more();
      const seam = Buffer.concat([held.subarray(-mark.length), next.subarray(0, mark.length)]);
      const mayBeTorn = next.length < mark.length || seam.includes(mark);
      const whole = mayBeTorn ? Math.max(0, held.length - mark.length) : held.length;
      if (whole > 0) yield held.subarray(0, whole);
      held = mayBeTorn ? Buffer.concat([held.subarray(whole), next]) : next;
    }
  }

  async #more(): Promise<Buffer> {
    const next = await this.#source.next();
    if (next.done === true) throw new Error('the connection was closed too early');
    return next.value;
  }
}
