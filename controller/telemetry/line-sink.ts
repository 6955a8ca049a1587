import { write, writeSync } from 'node:fs';
import { Masker } from '../ports/secret.ts';

/** Lines are dropped beyond this many unread bytes, so that a stalled reader does not stall a failover. */
const mostUnread = 1_048_576;
/** How soon (ms) a reader that takes nothing just now is tried again. */
const stalledMs = 100;

/**
 * Lines on their way to a file descriptor. Where nobody takes them, because the reader is gone or the disk is full, they are
 * dropped. pino's own destination then tries for ever when the process ends.
 */
export class LineSink {
  readonly masker: Masker = new Masker();
  readonly #fd: number;
  #waiting = '';
  #isWriting = false;

  constructor(fd: number) {
    this.#fd = fd;
  }

  write(line: string): void {
    if (this.#waiting.length < mostUnread) this.#waiting += this.masker.mask(line);
    this.#next();
  }

  /** Returns when what has not been sent yet is written or dropped. */
  flush(): void {
    const rest = Buffer.from(this.#waiting);
    this.#waiting = '';
    try {
      for (let from = 0; from < rest.length; ) from += writeSync(this.#fd, rest, from);
    } catch {
      // Nobody takes them.
    }
  }

  #next(): void {
    if (this.#isWriting || this.#waiting === '') return;
    const chunk = Buffer.from(this.#waiting);
    this.#waiting = '';
    this.#isWriting = true;
    this.#send(chunk);
  }

  #send(chunk: Buffer): void {
    write(this.#fd, chunk, (error, written) => {
      if (error?.code === 'EAGAIN') return void setTimeout(() => this.#send(chunk), stalledMs).unref();
      if (error === null && written < chunk.length) return this.#send(chunk.subarray(written));
      this.#isWriting = false;
      this.#next();
    });
  }
}
