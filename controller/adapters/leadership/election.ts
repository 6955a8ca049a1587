import { setTimeout as delay } from 'node:timers/promises';
import type { Log } from '../log/log.ts';
import { firstSettled } from '../time/first-settled.ts';
import { type Leadership, Stopwatch } from './leadership.ts';
import type { LeasePort, LeaseRecord, SeenLease } from './lease-port.ts';

export interface ElectionTimes {
  readonly leaseMs: number;
  /** A term ends when its lease has not been renewed for this long. */
  readonly renewDeadlineMs: number;
  readonly retryMs: number;
  /** Timeout of one request: short enough that a renewal on a dead connection can be tried again in time. */
  readonly attemptMs: number;
}

export interface ElectionOptions<Fault> {
  /** Unique to this process: after a restart the process is another contender. */
  readonly identity: string;
  readonly times: ElectionTimes;
  readonly emit: (event: ElectionEvent<Fault>) => void;
}

export type ElectionEvent<Fault> =
  | { readonly kind: 'leading' }
  | { readonly kind: 'lost'; readonly why: string }
  | { readonly kind: 'following'; readonly leader: string }
  | { readonly kind: 'fault'; readonly fault: Fault };

/** One uninterrupted period as leader. At its end `signal` is aborted, and `leftMs` is 0 from then on. */
export interface Term extends Leadership {
  readonly signal: AbortSignal;
  /** True if this process is shutting down, as on SIGTERM, and will not run for leader again. */
  isLast(): boolean;
  /** Aborts `signal`. Once the term's work has ended, the lease passes to that contender without an election. */
  handOver(identity: string): void;
}

/** How long (ms) a release may delay a shutdown. */
const maxReleaseMs = 2_000;

type TermWork = (term: Term) => Promise<void>;

/** Formats the current time as metav1.MicroTime, which has six fractional digits. */
const microTime = (): string => new Date().toISOString().replace('Z', '000Z');

/**
 * Elects a leader among controllers by a shared lease, as client-go does. Another holder's lease has expired
 * once it has not changed for its duration, by this process's clock: the times written in the lease do not
 * count. Our own lease counts from just before the renewing request was sent. A clean shutdown releases it.
 */
export class Election<Fault> {
  readonly #lease: LeasePort<Fault>;
  readonly #options: ElectionOptions<Fault>;
  readonly #times: ElectionTimes;
  #lastSeen: SeenLease | undefined;
  #changedAt = 0;
  #reportedLeader = '';
  /** Resolved, and replaced, whenever the watch reports a change to the lease. */
  #changed = Promise.withResolvers<void>();

  constructor(lease: LeasePort<Fault>, options: ElectionOptions<Fault>) {
    this.#lease = lease;
    this.#options = options;
    this.#times = options.times;
  }

  /**
   * Contends until `signal` is aborted. `work` is called for each term and must end soon after the term's
   * signal. The lease is renewed until `work` ends. If `work` rejects, the election ends with that error.
   */
  async run(signal: AbortSignal, work: TermWork): Promise<void> {
    // The watch only wakes the contender. Every decision reads the lease itself.
    const stopWatching = this.#lease.watch((lease) => {
      if (lease !== undefined) this.#observe(lease);
      this.#changed.resolve();
      this.#changed = Promise.withResolvers();
    });
    try {
      while (!signal.aborted) {
        const changed = this.#changed.promise;
        const attempt = await this.#tryWrite(this.#times.attemptMs).catch((cause) => this.#failed(cause));
        if (typeof attempt === 'object') await this.#runTerm(attempt, signal, work);
        else await this.#pause(attempt, changed, signal);
      }
    } finally {
      await stopWatching();
    }
  }

  /** Waits until the other holder's lease changes or expires. After a fault it waits for a fixed time instead. */
  async #pause(attempt: 'taken' | 'failed', changed: Promise<void>, signal: AbortSignal): Promise<void> {
    const cancelPause = new AbortController();
    const failed = attempt === 'failed';
    // Add jitter, so that the contenders do not all retry at the same time.
    const ms = failed ? this.#times.retryMs * (0.5 + Math.random() / 2) : Math.max(this.#expiresInMs(), 20);
    const pause = delay(ms, undefined, { signal: AbortSignal.any([signal, cancelPause.signal]) }).catch(
      () => undefined,
    );
    await (failed ? pause : firstSettled([pause, changed]));
    cancelPause.abort();
  }

  /** Time until the lease expires, by our own clock, counted from the last change that was seen. */
  #expiresInMs(): number {
    const { holderIdentity = '', leaseDurationSeconds = 0 } = this.#lastSeen?.record ?? {};
    // The holder's term ends by the duration that it wrote. Ours counts only if it wrote none.
    const leaseMs = leaseDurationSeconds > 0 ? leaseDurationSeconds * 1000 : this.#times.leaseMs;
    return holderIdentity === '' ? 0 : Math.max(0, leaseMs - (performance.now() - this.#changedAt));
  }

  /**
   * Tries once to acquire the lease, or to renew `last`. 'taken': another holder or a write conflict.
   * Rejects with a fault.
   */
  async #tryWrite(timeoutMs: number, last?: SeenLease): Promise<OwnLease | 'taken'> {
    const before = last ?? (await this.#lease.read(timeoutMs));
    if (before !== undefined) this.#observe(before);
    // A deleted lease still counts until it expires: its holder may not know that it is gone.
    const holder = (before ?? this.#lastSeen)?.record.holderIdentity ?? '';
    const isOurs = holder === this.#options.identity;
    if (!isOurs && this.#expiresInMs() > 0) {
      this.#emitFollowing(holder);
      return 'taken';
    }
    // Counted from before the write is sent, so that our lease ends before the other contenders think so.
    const since = new Stopwatch();
    const written = await this.#lease.write(this.#nextRecord(before?.record, isOurs), before, timeoutMs);
    if (written === 'conflict') return 'taken';
    this.#observe(written);
    return { seen: written, since };
  }

  /** Reports a fault of the store, and rethrows any other error. */
  #failed(cause: unknown): 'failed' {
    if (!this.#lease.isFault(cause)) throw cause;
    this.#options.emit({ kind: 'fault', fault: cause });
    return 'failed';
  }

  #nextRecord(before: LeaseRecord | undefined, isOurs: boolean): LeaseRecord {
    const now = microTime();
    return {
      holderIdentity: this.#options.identity,
      leaseDurationSeconds: this.#times.leaseMs / 1000,
      renewTime: now,
      acquireTime: isOurs && before !== undefined ? before.acquireTime : now,
      leaseTransitions: before === undefined ? 0 : before.leaseTransitions + (isOurs ? 0 : 1),
    };
  }

  async #runTerm(ownLease: OwnLease, signal: AbortSignal, work: TermWork): Promise<void> {
    const { emit } = this.#options;
    const end = new AbortController();
    const resigned = new AbortController();
    let successor = '';
    const term: Term = {
      signal: AbortSignal.any([signal, end.signal, resigned.signal]),
      isLast: () => signal.aborted,
      handOver: (identity) => {
        successor = identity;
        resigned.abort();
      },
      leftMs: () => (end.signal.aborted ? 0 : Math.max(0, this.#times.leaseMs - ownLease.since.elapsedMs)),
    };
    this.#reportedLeader = '';
    emit({ kind: 'leading' });
    const leading = work(term).finally(() => end.abort());
    // `leading` is awaited below. Without this line, an earlier failure would be an unhandled rejection.
    leading.catch(() => undefined);
    const why = await this.#keepRenewing(end.signal, ownLease);
    end.abort();
    await leading;
    if (why === undefined) await this.#release(ownLease.seen, successor).catch(() => undefined);
    else emit({ kind: 'lost', why });
  }

  /**
   * Renews `ownLease` in place until `signal` is aborted or the lease is lost. Resolves with why it was lost, if so.
   */
  async #keepRenewing(signal: AbortSignal, ownLease: OwnLease): Promise<string | undefined> {
    const { retryMs, renewDeadlineMs } = this.#times;
    const untilDeadline = (): number => renewDeadlineMs - ownLease.since.elapsedMs;
    let mustReread = false;
    // The pause counts from the start of the last attempt, so that a slow one is retried at once, before the deadline.
    for (let attempt = ownLease.since; ;) {
      const pauseMs = Math.max(Math.min(retryMs - attempt.elapsedMs, untilDeadline()), 0);
      await delay(pauseMs, undefined, { signal }).catch(() => undefined);
      attempt = new Stopwatch();
      if (signal.aborted) return undefined;
      const leftMs = untilDeadline();
      if (leftMs <= 0) return `it could not be renewed for ${renewDeadlineMs / 1000} s`;
      const timeoutMs = Math.min(leftMs, this.#times.attemptMs);
      const renewal: Promise<OwnLease | 'taken' | 'lost'> = mustReread
        ? this.#readAndRenew(timeoutMs)
        : this.#tryWrite(timeoutMs, ownLease.seen);
      const next = await renewal.catch((cause) => this.#failed(cause));
      if (next === 'lost') return `${this.#lastSeen?.record.holderIdentity || 'nobody'} holds it`;
      // A failed write may have taken effect, so the lease is read before the next one.
      mustReread = typeof next === 'string';
      if (typeof next === 'object') Object.assign(ownLease, next);
    }
  }

  /** Reads the lease and renews it, if it is still ours or somebody deleted it. */
  async #readAndRenew(timeoutMs: number): Promise<OwnLease | 'taken' | 'lost'> {
    const last = await this.#lease.read(timeoutMs);
    if (last !== undefined) this.#observe(last);
    if (last !== undefined && last.record.holderIdentity !== this.#options.identity) return 'lost';
    return this.#tryWrite(timeoutMs, last);
  }

  /** Releases the lease so that the next leader need not wait. If that fails, the lease expires by itself. */
  async #release(last: SeenLease, successor: string): Promise<void> {
    const record = {
      ...last.record,
      holderIdentity: successor,
      ...(successor === '' ? { leaseDurationSeconds: 1 } : {}),
      renewTime: microTime(),
    };
    const timeoutMs = Math.min(this.#times.attemptMs, maxReleaseMs);
    if ((await this.#lease.write(record, last, timeoutMs)) !== 'conflict') return;
    // A renewal that timed out may have taken effect.
    const current = await this.#lease.read(timeoutMs);
    if (current?.record.holderIdentity === this.#options.identity)
      await this.#lease.write(record, current, timeoutMs);
  }

  #observe(lease: SeenLease): void {
    if (JSON.stringify(lease.record) !== JSON.stringify(this.#lastSeen?.record))
      this.#changedAt = performance.now();
    this.#lastSeen = lease;
  }

  #emitFollowing(leader: string): void {
    if (this.#reportedLeader === leader) return;
    this.#reportedLeader = leader;
    this.#options.emit({ kind: 'following', leader });
  }
}

/** The lease that we hold, as last written. `since` runs from just before that write was sent. */
interface OwnLease {
  seen: SeenLease;
  since: Stopwatch;
}

/** Logs every event except faults. The store logs those, since it knows their remedy. */
export function logElection(log: Log, event: ElectionEvent<unknown>, fields: { group?: string } = {}): void {
  if (event.kind === 'leading') log.write('info', 'leading', fields);
  if (event.kind === 'lost') log.write('warn', 'no longer leading', { ...fields, detail: event.why });
  if (event.kind === 'following') log.write('info', 'following', { ...fields, detail: event.leader });
}
