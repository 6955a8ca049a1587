import { setTimeout as delay } from 'node:timers/promises';
import { type AckedKeys, keyOf, toRanges } from './acked-keys.ts';
import { EndpointClient } from './endpoint-client.ts';
import { longestGap, type Window } from './gap.ts';
import { monotonicMs } from './monotonic.ts';
import type { TrafficReport, TrafficSettings } from './traffic.ts';

/** The concurrent writers of one process. */
export class WriterPool {
  readonly #writers: Writer[];
  readonly #stop = new AbortController();
  readonly #running: Promise<unknown>;
  readonly #waits: { total: number; reached: () => void }[] = [];
  #total = 0;
  #stoppedAt: number | undefined;

  /** Starts writing at once. */
  constructor(settings: TrafficSettings) {
    this.#writers = Array.from({ length: settings.writers }, (_, index) => new Writer(index, settings));
    this.#running = Promise.all(
      this.#writers.map((writer) => writer.run(this.#stop.signal, () => this.#acked())),
    );
  }

  /** Calls back when so many writes in all have been acknowledged. */
  whenAcked(total: number, reached: () => void): void {
    this.#waits.push({ total, reached });
    this.#notify();
  }

  /** Without `from`: since the first acknowledgement. Without `to`: until now, or the stop. */
  report(asked: Partial<Window>): TrafficReport {
    const times = this.#ackTimes();
    const now = monotonicMs();
    const window: Window = { from: times[0] ?? now, to: this.#stoppedAt ?? now, ...asked };
    const errors: Record<string, number> = {};
    for (const writer of this.#writers) {
      for (const [kind, count] of writer.errors) errors[kind] = (errors[kind] ?? 0) + count;
    }
    return {
      window,
      ackedWrites: times.filter((time) => time >= window.from && time <= window.to).length,
      unknownWrites: this.#writers.reduce((sum, writer) => sum + writer.unknownWrites, 0),
      gap: longestGap(times, window),
      slowestWriterGapMs: Math.max(
        ...this.#writers.map((writer) => longestGap(writer.log.times, window).gapMs),
      ),
      errors,
      acked: this.#writers.map((writer) => writer.acked(window)),
    };
  }

  /** Lets the writes in flight end, then no more. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
    this.#stoppedAt ??= monotonicMs();
  }

  /** Of all writers together, ascending. */
  #ackTimes(): Float64Array {
    const each = this.#writers.map((writer) => writer.log.times);
    const all = new Float64Array(each.reduce((sum, times) => sum + times.length, 0));
    let at = 0;
    for (const times of each) {
      all.set(times, at);
      at += times.length;
    }
    return all.sort();
  }

  #acked(): void {
    this.#total += 1;
    if (this.#waits.length > 0) this.#notify();
  }

  #notify(): void {
    for (let index = this.#waits.length - 1; index >= 0; index -= 1) {
      const wait = this.#waits[index];
      if (wait === undefined || wait.total > this.#total) continue;
      this.#waits.splice(index, 1);
      wait.reached();
    }
  }
}

/** Writes one key after the other, each once acknowledged, and remembers when. */
class Writer {
  readonly #writer: number;
  readonly #client: EndpointClient;
  readonly #settings: TrafficSettings;
  readonly log = new AckLog();
  readonly errors = new Map<string, number>();
  unknownWrites = 0;

  constructor(writer: number, settings: TrafficSettings) {
    this.#writer = writer;
    this.#client = new EndpointClient(settings.client);
    this.#settings = settings;
  }

  /** Writes until the signal is aborted; `onAck` is called after each acknowledgement. */
  async run(signal: AbortSignal, onAck: () => void): Promise<void> {
    let seq = 0;
    await this.#client.warmUp();
    while (!signal.aborted) {
      const outcome = await this.#client.set(keyOf(this.#writer, seq), String(seq));
      if (outcome.kind === 'acked') {
        this.log.add(seq, monotonicMs());
        seq += 1;
        onAck();
        if (this.#settings.restMs > 0) await delay(this.#settings.restMs);
      } else {
        this.errors.set(outcome.error, (this.errors.get(outcome.error) ?? 0) + 1);
        if (outcome.kind === 'unknown') {
          this.unknownWrites += 1;
          seq += 1;
        }
      }
    }
    this.#client.close();
  }

  /** The keys acknowledged inside the window. */
  acked(window: Window): AckedKeys {
    return { writer: this.#writer, ranges: toRanges(this.log.seqsBetween(window.from, window.to)) };
  }
}

const FIRST_CAPACITY = 1 << 18;

/** One writer's acknowledgements, in order. Typed arrays, so that garbage collection makes no gaps of its own. */
class AckLog {
  #times = new Float64Array(FIRST_CAPACITY);
  #seqs = new Uint32Array(FIRST_CAPACITY);
  #length = 0;

  add(seq: number, time: number): void {
    if (this.#length === this.#times.length) this.#grow();
    this.#times[this.#length] = time;
    this.#seqs[this.#length] = seq;
    this.#length += 1;
  }

  /** Ascending; a view that further acknowledgements do not change. */
  get times(): Float64Array {
    return this.#times.subarray(0, this.#length);
  }

  /** The sequence numbers acknowledged from `from` to `to`, both included. */
  seqsBetween(from: number, to: number): number[] {
    return [...this.#seqs.subarray(0, this.#length)].filter((_, index) => {
      const time = this.#times[index] ?? 0;
      return time >= from && time <= to;
    });
  }

  #grow(): void {
    const times = new Float64Array(this.#times.length * 2);
    const seqs = new Uint32Array(this.#seqs.length * 2);
    times.set(this.#times);
    seqs.set(this.#seqs);
    this.#times = times;
    this.#seqs = seqs;
  }
}
