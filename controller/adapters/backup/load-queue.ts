/**
 * Backups are verified by loading them into a temporary Redis, one at a time: each takes as much memory as its data.
 */
import { addAbortListener } from 'node:events';
import type { SerialQueue } from '../../ports/task.ts';

/** A load is aborted after this long (ms) without data, so that a hung store does not block the queue. */
const stallMs = 10_000;

/** Runs work one at a time. Unlike p-queue, it waits for aborted work to end: a load must first stop its server. */
export function serialQueue(): SerialQueue {
  let last: Promise<unknown> = Promise.resolve();
  return (work, signal) => {
    const earlier = last;
    const result = unlessAborted(earlier, signal).then(work);
    last = result.catch(() => earlier);
    return result;
  };
}

export async function* failOnStall(content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const chunks = content[Symbol.asyncIterator]();
  const stall = new AbortController();
  const giveUp = (): void => stall.abort(new Error(`the store sent no data for ${stallMs / 1000} s`));
  try {
    for (;;) {
      const timer = setTimeout(giveUp, stallMs);
      const { done, value } = await unlessAborted(chunks.next(), stall.signal).finally(() =>
        clearTimeout(timer),
      );
      if (done === true) return;
      yield value;
    }
  } finally {
    // Not awaited, since it would wait for a read that hangs.
    chunks.return?.().catch(() => undefined);
  }
}

function unlessAborted<T>(waiting: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const listener = signal && addAbortListener(signal, () => reject(signal.reason));
    void waiting.then(resolve, reject).finally(() => listener?.[Symbol.dispose]());
  });
}
