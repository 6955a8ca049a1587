import { setTimeout as delay } from 'node:timers/promises';
import PQueue from 'p-queue';
import { Deadline } from '../../../time/deadline.ts';
import { ApiFault } from '../api-fault.ts';
import { type KubeAccess, PatchType } from '../kube-access.ts';
import { type EventOptions, eventName, eventObject, type KubeEvent, type ObjectRef } from './event-object.ts';

interface RecorderOptions {
  /** The reporting component: the same in every replica. */
  readonly component: string;
  /** Which of the replicas reports. */
  readonly instance: string;
  /** Wall clock in ms; absent: the machine's. */
  readonly now?: () => number;
}

/** One message about one object, repeated: a single Event with a count. */
interface Series extends EventOptions {
  readonly key: string;
  lastAt: number;
  count: number;
  created: boolean;
  queued: boolean;
}

/**
 * An event that repeats within this time (ms) is counted, not sent again (k8s.io/client-go/tools/record,
 * events_cache.go).
 */
const dedupWindowMs = 600_000;
const maxQueued = 200;
const maxSeries = 2_000;
/** Retry backoff after a lost answer or a short outage. Sending a request twice does no harm. */
const retryMs: readonly number[] = [200, 1_000, 3_000];

/** Writes core/v1 Events as client-go does, with a rate limit. Callers never wait, and rejected Events are dropped. */
export class EventRecorder {
  readonly #access: Pick<KubeAccess, 'call'>;
  readonly #options: Required<RecorderOptions>;
  readonly #series = new Map<string, Series>();
  readonly #queue = new PQueue({ concurrency: 1 });
  /** A token bucket for each object. */
  readonly #buckets = new Map<string, Bucket>();
  #lastStamp = 0n;
  readonly #stopping = new AbortController();

  constructor(access: Pick<KubeAccess, 'call'>, options: RecorderOptions) {
    this.#access = access;
    this.#options = { now: () => Date.now(), ...options };
  }

  /** Queues an Event without waiting. It holds no secret, since its text comes from conditions and outcomes. */
  record(ref: ObjectRef, news: KubeEvent): void {
    const now = this.#options.now();
    const key = JSON.stringify([ref.uid, ref.namespace, ref.name, news.type, news.reason, news.message]);
    const known = this.#series.get(key);
    const series = known !== undefined && now - known.lastAt <= dedupWindowMs ? known : undefined;
    // An Event that still waits to be sent will include the new count.
    if (series?.queued !== true && !this.#mayQueue(ref, now)) return;
    if (series === undefined) this.#startSeries({ key, ref, news }, now);
    else {
      series.count += 1;
      series.lastAt = now;
      this.#enqueue(series);
    }
  }

  /** Waits at most that long (ms) until all events are sent; the rest is dropped. */
  async flush(milliseconds: number): Promise<void> {
    await new Deadline(milliseconds).race(this.#queue.onIdle(), undefined);
    this.#queue.clear();
    this.#stopping.abort();
  }

  /** Takes a token from the object's bucket, unless that is empty or the queue takes no more. */
  #mayQueue({ namespace, name }: ObjectRef, now: number): boolean {
    const key = `${namespace}/${name}`;
    const tokens = tokensIn(this.#buckets.get(key), now);
    if (tokens < 1 || this.#stopping.signal.aborted || this.#queue.size >= maxQueued) return false;
    this.#buckets.set(key, { tokens: tokens - 1, at: now });
    if (this.#buckets.size > maxBuckets)
      for (const [other, bucket] of this.#buckets)
        if (tokensIn(bucket, now) >= burst) this.#buckets.delete(other);
    return true;
  }

  #startSeries({ key, ref, news }: Pick<Series, 'key' | 'ref' | 'news'>, now: number): void {
    if (this.#series.size >= maxSeries) this.#forgetOld(now);
    // Nanoseconds, as in client-go. Each stamp is higher than the last, so names are unique and in order.
    const stamp = BigInt(Math.round(now)) * 1_000_000n;
    this.#lastStamp = stamp > this.#lastStamp ? stamp : this.#lastStamp + 1n;
    const name = eventName(ref.name, this.#lastStamp);
    const times = { firstAt: now, lastAt: now, count: 1 };
    const series: Series = { key, name, ref, news, ...times, created: false, queued: false };
    this.#series.set(key, series);
    this.#enqueue(series);
  }

  #forgetOld(now: number): void {
    for (const [key, { lastAt }] of this.#series)
      if (now - lastAt > dedupWindowMs || this.#series.size >= maxSeries) this.#series.delete(key);
  }

  #enqueue(series: Series): void {
    if (series.queued) return;
    series.queued = true;
    void this.#queue.add(async () => {
      series.queued = false;
      await this.#deliver(series);
      // The server may or may not have this Event, so the next message starts a new one.
      if (!series.created) this.#series.delete(series.key);
    });
  }

  async #deliver(series: Series): Promise<void> {
    for (let attempt = 0; ; attempt += 1) {
      try {
        return await this.#write(series);
      } catch (cause) {
        const pause = retryMs[attempt];
        if (!(cause instanceof ApiFault) || pause === undefined || this.#stopping.signal.aborted) return;
        if (cause.code === 'NotFound' && series.created) {
          // Events live for an hour; the server has forgotten this one.
          series.created = false;
          continue;
        }
        // Each name is used once, so an earlier attempt of ours must have created this Event.
        if (cause.code === 'Conflict' && !series.created) {
          series.created = true;
          continue;
        }
        if (cause.code !== 'Unknown' && cause.code !== 'Unavailable') return;
        await delay(pause, undefined, { signal: this.#stopping.signal }).catch(() => undefined);
      }
    }
  }

  async #write(series: Series): Promise<void> {
    const { ref, name, count, created } = series;
    const collection = `/api/v1/namespaces/${ref.namespace}/events`;
    if (!created) {
      const body = eventObject(series, this.#options);
      await this.#access.call({ method: 'POST', path: collection, body });
      series.created = true;
      return;
    }
    const body = { count, lastTimestamp: new Date(series.lastAt).toISOString() };
    await this.#access.call({ method: 'PATCH', path: `${collection}/${name}`, patch: PatchType.Merge, body });
  }
}

interface Bucket {
  tokens: number;
  at: number;
}

const maxBuckets = 5_000;
/** Per object, 75 Events at once, then one every 10 s. A failover and rejoin take about 20, as each finding is one. */
const burst = 75;
const refillMs = 10_000;

const tokensIn = (bucket: Bucket | undefined, now: number): number =>
  bucket === undefined ? burst : Math.min(burst, bucket.tokens + Math.max(0, now - bucket.at) / refillMs);
