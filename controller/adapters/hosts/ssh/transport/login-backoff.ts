import { Deadline } from '../../../time/deadline.ts';

/**
 * By default, fail2ban bans an address for five refusals in ten minutes, which also cuts its open
 * connections. It estimates that count from a rate, and rounds. One refusal in this time (ms) keeps it at
 * three, leaving room for an urgent login.
 */
const refusalCostMs = 375_000;
/** The first retry comes soon, since the fault may be transient. OpenSSH's own penalty has expired by then. */
const firstRetryMs = 15_000;
/** The pause between urgent retries (for a power-off), in which fail2ban's count falls below four again. */
const urgentRetryMs = 120_000;
/**
 * How long (ms) a refused login reuses the result of a handshake. OpenSSH 9.8 and later add 1 s of penalty for each.
 */
const handshakeCacheMs = 5_000;
/** How long (ms) a login waits to learn whether the same key is being refused on another connection. */
const concurrentWaitMs = { routine: 3_000, urgent: 500 };
/** OpenSSH 9.8 and later add this penalty (ms) for a login that they end, and block an address that owes 15 s. */
const dropPenaltyMs = 5_000;
/** A login that was not retried for this long (ms) is no longer in use. */
const forgetMs = 3_600_000;

export type Urgency = keyof typeof concurrentWaitMs;
export type AuthResult = 'accepted' | 'refused' | 'unknown';

interface Refusal<Failure> {
  readonly at: number;
  readonly wasUrgent: boolean;
  /** Its next attempt does not wait for the bucket. */
  readonly isDue?: boolean;
  latest?: { readonly at: number; readonly failure: Promise<Failure | undefined> };
}

/**
 * Rate-limits refused SSH logins to one host, so that fail2ban does not ban the controller. A waiting login still
 * connects, but sends no key: a refusal proves the host alive, so a stale one would mislead. `id` names user and keys.
 */
export class LoginBackoff<Failure> {
  readonly #now: () => number;
  readonly #refusals = new Map<string, Refusal<Failure>>();
  readonly #pendingLogins = new Map<string, Promise<void>>();
  /**
   * A leaky bucket: each refusal moves this time `refusalCostMs` further ahead, and retries wait while it is far off.
   */
  #drainedAt = Number.NEGATIVE_INFINITY;
  /** The last login that ended without a verdict, as during /run/nologin, and when its penalty is over. */
  #dropped:
    | { readonly id: string; readonly until: number; readonly failure: Promise<Failure | undefined> }
    | undefined;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /** Gives one attempt to each login whose last refusal is at least `minAgeMs` old. */
  allowRetry(minAgeMs: number): void {
    for (const [id, { at, wasUrgent }] of this.#refusals)
      if (this.#now() - at >= minAgeMs) this.#refusals.set(id, { at, wasUrgent, isDue: true });
  }

  /** Returns the result of a recent connection, to use instead of a new one that could not authenticate either. */
  recentFailure(id: string, urgency: Urgency): Promise<Failure | undefined> | undefined {
    // One dropped login causes no pause, so that a host that boots is reached as soon as it can be.
    const dropped = urgency === 'routine' && this.#dropped?.id === id ? this.#dropped : undefined;
    if (dropped !== undefined && dropped.until - this.#now() > dropPenaltyMs) return dropped.failure;
    const latest = this.#refusals.get(id)?.latest;
    if (latest === undefined || this.#now() - latest.at >= handshakeCacheMs) return undefined;
    return urgency === 'urgent' && this.#mayTry(id, urgency) ? undefined : latest.failure;
  }

  cacheFailure(id: string, failure: Promise<Failure | undefined>): void {
    const refusal = this.#refusals.get(id);
    if (refusal !== undefined) refusal.latest = { at: this.#now(), failure };
  }

  /** True if a connection may send its key now. If so, records `result`, and caches `failure` for `recentFailure`. */
  async admit(
    id: string,
    urgency: Urgency,
    result: Promise<AuthResult>,
    failure?: Promise<Failure | undefined>,
  ): Promise<boolean> {
    const other = this.#pendingLogins.get(id);
    if (other !== undefined) await new Deadline(concurrentWaitMs[urgency]).race(other, undefined);
    if (!this.#mayTry(id, urgency)) return false;
    // Count a retry as refused up front, so that no other starts concurrently. The cost is refunded if it is not.
    const isRetry = this.#refusals.has(id);
    if (isRetry) this.#noteRefusal(id, urgency === 'urgent');
    const recorded = result.then((outcome) => {
      if (outcome === 'refused' && !isRetry) this.#noteRefusal(id);
      if (outcome === 'refused' && failure !== undefined) this.cacheFailure(id, failure);
      if (outcome !== 'refused' && isRetry) this.#drainedAt -= refusalCostMs;
      if (outcome === 'unknown' && failure !== undefined) {
        // All groups on a host log in at once when it boots. Their sum must not keep them out after that.
        const owedMs = Math.min(Math.max((this.#dropped?.until ?? 0) - this.#now(), 0), dropPenaltyMs);
        this.#dropped = { id, failure, until: this.#now() + owedMs + dropPenaltyMs };
      }
      if (outcome === 'accepted') this.#refusals.delete(id);
      this.#pendingLogins.delete(id);
    });
    this.#pendingLogins.set(id, recorded);
    return true;
  }

  /** A refused login is retried once the bucket has drained to the cost of one refusal, or of two if it is urgent. */
  #mayTry(id: string, urgency: Urgency): boolean {
    const refusal = this.#refusals.get(id);
    if (refusal === undefined || refusal.isDue === true) return true;
    const owedMs = this.#drainedAt - this.#now();
    const waitedMs = this.#now() - refusal.at;
    if (urgency === 'urgent')
      return owedMs <= 2 * refusalCostMs && (!refusal.wasUrgent || waitedMs >= urgentRetryMs);
    // `waitedMs / 50` is a small bonus, so that of several refused logins the one that has waited longest is due first.
    return waitedMs >= firstRetryMs && owedMs <= refusalCostMs + waitedMs / 50;
  }

  #noteRefusal(id: string, wasUrgent = false): void {
    const now = this.#now();
    for (const [other, { at }] of this.#refusals) if (now - at > forgetMs) this.#refusals.delete(other);
    const known = this.#refusals.get(id);
    this.#refusals.set(id, { ...known, at: now, wasUrgent, isDue: false });
    // Extra attempts must neither put off the next routine one for long, nor use up that of a power-off.
    const limit = known?.isDue === true ? Math.max(this.#drainedAt, now + 2 * refusalCostMs) : Infinity;
    this.#drainedAt = Math.min(Math.max(this.#drainedAt, now) + refusalCostMs, limit);
  }
}
