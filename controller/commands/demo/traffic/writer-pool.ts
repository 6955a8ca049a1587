import { setTimeout as delay } from 'node:timers/promises';
import { keyOf, toRanges } from './acked-keys.ts';
import { EndpointClient } from './endpoint-client.ts';
import { longestGap, type Window } from './gap.ts';
import { monotonicMs } from './monotonic.ts';
import type { TrafficReport, TrafficSettings } from './traffic.ts';

/**
 * Runs concurrent writers against Redis, and records when each write was acknowledged, to measure downtime and loss.
 */
export class WriterPool {
  readonly #writerLogs: AckLog[];
  readonly #errors: Record<string, number> = {};
  readonly #stop = new AbortController();
  readonly #running: Promise<unknown>;
  readonly #waits = new Set<{ total: number; reached: () => void }>();
  #ackedCount = 0;
  #unknownWrites = 0;
  #stoppedAt: number | undefined;

  /** Starts writing at once. */
  constructor(settings: TrafficSettings) {
    this.#writerLogs = Array.from({ length: settings.writers }, () => new AckLog());
    this.#running = Promise.all(this.#writerLogs.map((log, writer) => this.#write(writer, log, settings)));
  }

  whenAcked(total: number, reached: () => void): void {
    this.#waits.add({ total, reached });
    this.#notify();
  }

  /** Reports on a time window. By default it runs from the first acknowledgement until now, or until `stop`. */
  report(range: Partial<Window>): TrafficReport {
    const times = this.#ackTimes();
    const now = monotonicMs();
    const window: Window = { from: times[0] ?? now, to: this.#stoppedAt ?? now, ...range };
    return {
      window,
      ackedWrites: times.filter((time) => time >= window.from && time <= window.to).length,
      unknownWrites: this.#unknownWrites,
      gap: longestGap(times, window),
      slowestWriterGapMs: Math.max(...this.#writerLogs.map((log) => longestGap(log.times, window).gapMs)),
      errors: { ...this.#errors },
      acked: this.#writerLogs.map((log, writer) => ({ writer, ranges: toRanges(log.seqsBetween(window)) })),
    };
  }

  /** Stops writing, and waits for the writes in flight. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
    this.#stoppedAt ??= monotonicMs();
  }

  #ackTimes(): Float64Array {
    const timesByWriter = this.#writerLogs.map((log) => log.times);
    const all = new Float64Array(timesByWriter.reduce((sum, times) => sum + times.length, 0));
    let at = 0;
    for (const times of timesByWriter) {
      all.set(times, at);
      at += times.length;
    }
    return all.sort();
  }

  #notify(): void {
    for (const wait of this.#waits) {
      if (wait.total > this.#ackedCount) continue;
      this.#waits.delete(wait);
      wait.reached();
    }
  }

  /** Writes one key at a time until stopped. A refused key is tried again, but not one whose outcome is unknown. */
  async #write(writer: number, log: AckLog, settings: TrafficSettings): Promise<void> {
    const client = new EndpointClient(settings.client);
    let seq = 0;
    await client.warmUp();
    while (!this.#stop.signal.aborted) {
      const outcome = await client.set(keyOf(writer, seq), String(seq));
      if (outcome.kind === 'acked') {
        log.add(seq, monotonicMs());
        seq += 1;
        this.#ackedCount += 1;
        this.#notify();
        if (settings.restMs > 0) await delay(settings.restMs);
      } else {
        this.#errors[outcome.error] = (this.#errors[outcome.error] ?? 0) + 1;
        if (outcome.kind === 'unknown') {
          this.#unknownWrites += 1;
          seq += 1;
        }
      }
    }
    client.close();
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
  seqsBetween({ from, to }: Window): number[] {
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
