import { Deadline } from '../../../time/deadline.ts';

/**
 * By default, fail2ban bans an address for five refusals in ten minutes, which also cuts its open connections. It estimates
 * that count from a rate, and rounds. One refusal in this time (ms) keeps it at three, leaving room for an urgent login.
 */
const refusalCostMs = 375_000;
/** The first retry comes soon (ms), since the fault may be a passing one. OpenSSH's own penalty has run out by then. */
const firstRetryMs = 15_000;
/** The pause (ms) between urgent retries. fail2ban's count must have fallen from four again. */
const urgentRetryMs = 120_000;
/** How long (ms) a refused login reuses the result of a handshake. OpenSSH 9.8 and later add 1 s of penalty for each. */
const handshakeMs = 5_000;
/** How long (ms) a login waits to learn whether the same key is being refused on another connection. */
const sharingMs = { routine: 3_000, urgent: 500 };
/** A login that was not retried for this long (ms) is no longer in use. */
const forgetMs = 3_600_000;

export type Urgency = keyof typeof sharingMs;
export type AuthResult = 'accepted' | 'refused' | 'unknown';

interface Refusal<Failure> {
  readonly at: number;
  readonly wasUrgent: boolean;
  latest?: { readonly at: number; readonly failure: Promise<Failure | undefined> };
}

/**
 * Paces the refused logins to one host, over all connections of the process. Only the authentication is held back, and
 * handshakes go on: a refusal shows that the host is alive, so it must not outlast the host. `id` identifies user and keys.
 */
export class LoginBackoff<Failure> {
  readonly #now: () => number;
  readonly #refusals = new Map<string, Refusal<Failure>>();
  readonly #underway = new Map<string, Promise<void>>();
  /** When (ms) the cost of all refusals has run out. */
  #freeAt = Number.NEGATIVE_INFINITY;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /** The result of a recent connection, if a new one could not authenticate either. */
  recentFailure(id: string, urgency: Urgency): Promise<Failure | undefined> | undefined {
    const latest = this.#refusals.get(id)?.latest;
    if (latest === undefined || this.#now() - latest.at >= handshakeMs) return undefined;
    return urgency === 'urgent' && this.#isDue(id, urgency) ? undefined : latest.failure;
  }

  share(id: string, failure: Promise<Failure | undefined>): void {
    const refusal = this.#refusals.get(id);
    if (refusal !== undefined) refusal.latest = { at: this.#now(), failure };
  }

  /** Whether a connection may send its key now. If so, `result` is recorded, and a refusal's `failure` is shared. */
  async admit(
    id: string,
    urgency: Urgency,
    result: Promise<AuthResult>,
    failure?: Promise<Failure | undefined>,
  ): Promise<boolean> {
    const other = this.#underway.get(id);
    if (other !== undefined) await new Deadline(sharingMs[urgency]).race(other, undefined);
    if (!this.#isDue(id, urgency)) return false;
    // A retry counts from its start, so that others do not begin beside it.
    const isRetry = this.#refusals.has(id);
    if (isRetry) this.#noteRefusal(id, urgency === 'urgent');
    const recorded = result.then((outcome) => {
      if (outcome === 'refused' && !isRetry) this.#noteRefusal(id);
      if (outcome === 'refused' && failure !== undefined) this.share(id, failure);
      if (outcome !== 'refused' && isRetry) this.#freeAt -= refusalCostMs;
      if (outcome === 'accepted') this.#refusals.delete(id);
      this.#underway.delete(id);
    });
    this.#underway.set(id, recorded);
    return true;
  }

  #isDue(id: string, urgency: Urgency): boolean {
    const refusal = this.#refusals.get(id);
    if (refusal === undefined) return true;
    const owedMs = this.#freeAt - this.#now();
    const waitedMs = this.#now() - refusal.at;
    if (urgency === 'urgent')
      return owedMs <= 2 * refusalCostMs && (!refusal.wasUrgent || waitedMs >= urgentRetryMs);
    // Of several refused logins, the one that has waited longest is due first.
    return waitedMs >= firstRetryMs && owedMs <= refusalCostMs + waitedMs / 50;
  }

  #noteRefusal(id: string, wasUrgent = false): void {
    const now = this.#now();
    for (const [other, { at }] of this.#refusals) if (now - at > forgetMs) this.#refusals.delete(other);
    this.#refusals.set(id, { ...this.#refusals.get(id), at: now, wasUrgent });
    this.#freeAt = Math.max(this.#freeAt, now) + refusalCostMs;
  }
}
