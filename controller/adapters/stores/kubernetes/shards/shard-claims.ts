import { randomUUID } from 'node:crypto';
import { agreedWall } from '../../../../../reconcilers/facts/time/wall-clock.ts';
import { worded } from '../../../../../reconcilers/facts/wording.ts';
import { Reason } from '../../../../../reconcilers/reasons.ts';
import { unconnectedStatus } from '../../../../../reconcilers/report/unconnected.ts';
import { type Leadership, Stopwatch, writeMs } from '../../../leadership/leadership.ts';
import type { Log } from '../../../log/log.ts';
import { ApiFault } from '../api-fault.ts';
import type { KubernetesStore } from '../kubernetes-store.ts';
import {
  type Claim,
  Contest,
  challengedWith,
  claimedBy,
  holdMs,
  isUncontested,
  released,
  takeoverMs,
} from './claim.ts';
import type { ClaimApi } from './claim-api.ts';
import type { Shard } from './shard.ts';

export interface ClaimsOptions {
  readonly shard: Shard;
  /** Mirrors the groups that match the selector. */
  readonly store: KubernetesStore;
  readonly api: Pick<ClaimApi, 'matching' | 'claimed' | 'release'>;
  readonly term: Leadership;
  readonly log: Log;
  readonly onFault: (fault: ApiFault) => void;
}

const reviewMs = 1_000;
const renewMs = 5_000;

/**
 * Lets only one shard (the controllers with one label selector) manage a group. While this controller leads its shard
 * (`term`), it takes, renews and releases claims, which are annotations on the groups. Each write is conditional on the
 * resourceVersion. A confirmed claim gives a `Hold` (unrelated to a program's): the right to act for `holdMs`. To get a
 * claimed group, a shard adds a challenge annotation, and wins unless the holder removes it (claim.ts).
 */
export class ShardClaims {
  readonly #options: ClaimsOptions;
  /** By group. An expired hold stays here until `handOver`, so that no new one begins while a pass is still running. */
  readonly #holds = new Map<string, Hold>();
  readonly #contests = new Map<string, Contest>();
  readonly #reviewing = new Set<string>();
  readonly #releases = new Set<Promise<void>>();
  readonly #uids = new WeakMap<Hold, string>();
  #onChange: (key: string) => void = () => undefined;
  #timers: readonly NodeJS.Timeout[] = [];
  #isStopped = false;

  constructor(options: ClaimsOptions) {
    this.#options = options;
  }

  /** Starts claiming groups. `onChange` gets the keys of groups that this shard holds, or has just lost. */
  async start(onChange: (key: string) => void): Promise<void> {
    const { store, shard } = this.#options;
    const since = new Stopwatch();
    this.#onChange = onChange;
    await store.start((key) => {
      if (this.#holds.has(key)) onChange(key);
      void this.#review(key);
    });
    if (this.#isStopped) return;
    // The store has just listed the groups. That read confirms the claims that this shard's previous leader has left.
    for (const key of store.keys()) {
      const claim = store.claimOn(key);
      if (claim !== undefined && isUncontested(claim, shard.id)) this.#beginHold(key, claim, since);
    }
    const reviewAll = (): void => {
      for (const key of store.keys()) void this.#review(key);
    };
    this.#timers = [setInterval(reviewAll, reviewMs), setInterval(() => void this.#renew(), renewMs)];
    reviewAll();
    this.#inBackground(this.#releaseStrays());
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const timer of this.#timers) clearInterval(timer);
    await this.#options.store.stop();
    while (this.#releases.size > 0) await Promise.all(this.#releases);
  }

  /** Undefined unless the shard may act on the group. */
  holdOn(key: string): Hold | undefined {
    const hold = this.#holds.get(key);
    return hold?.isExpired === false ? hold : undefined;
  }

  /**
   * Releases the claim if its hold is over. Call it once the group's last pass has ended and its connections
   * are closed.
   */
  handOver(key: string): void {
    const { api, term } = this.#options;
    const hold = this.#holds.get(key);
    if (hold === undefined) return;
    if (!hold.isExpired) {
      this.#onChange(key);
      return;
    }
    this.#holds.delete(key);
    // If the release fails, the next shard still gets the group, because nobody removes its challenge.
    this.#inBackground(api.release(key, term));
  }

  /** Releases the groups that were relabelled while the shard had no leader. The mirror never shows them. */
  async #releaseStrays(): Promise<void> {
    const { api, store, term } = this.#options;
    const strays = (await api.claimed()).filter(
      (key) => store.claimOn(key) === undefined && !this.#holds.has(key),
    );
    for (const key of strays) this.#inBackground(api.release(key, term));
  }

  #inBackground(work: Promise<void>): void {
    const release: Promise<void> = work
      .catch((cause: unknown) => this.#reportFault(cause))
      .finally(() => this.#releases.delete(release));
    this.#releases.add(release);
  }

  #beginHold(key: string, { uid }: Claim, since: Stopwatch): void {
    const { store, shard, term } = this.#options;
    if (this.#holds.has(key)) return;
    const hold = new Hold(term, since, () => {
      const claim = store.claimOn(key);
      return claim?.uid === uid && (claim.holder ?? shard.id) === shard.id;
    });
    this.#holds.set(key, hold);
    this.#uids.set(hold, uid);
    this.#contests.delete(key);
  }

  async #renew(): Promise<void> {
    const { api, shard } = this.#options;
    // A read renews the holds whose claim is unchallenged. Its answer says nothing about holds that begin after it.
    const holds = [...this.#holds];
    if (holds.length === 0) return;
    const since = new Stopwatch();
    const claims = await api.matching().catch((cause: unknown) => this.#reportFault(cause));
    for (const [key, hold] of holds) {
      const claim = claims?.get(this.#uids.get(hold) ?? '');
      if (claim !== undefined && isUncontested(claim, shard.id)) hold.renew(since);
      else if (claims !== undefined && claim === undefined) hold.end();
      if (hold.isExpired) this.#onChange(key);
    }
  }

  async #review(key: string): Promise<void> {
    const { store, term } = this.#options;
    const claim = store.claimOn(key);
    if (claim === undefined) this.#contests.delete(key);
    if (claim === undefined || this.#isStopped || this.#reviewing.has(key) || term.leftMs() < writeMs) return;
    const hold = this.#holds.get(key);
    this.#reviewing.add(key);
    try {
      if (hold !== undefined) await this.#answerChallenge(key, claim, hold);
      else if (this.#isFree(key, claim)) await this.#acquire(key, claim);
      else await this.#contend(key, claim);
    } finally {
      this.#reviewing.delete(key);
    }
    if (store.claimOn(key)?.version !== claim.version) await this.#review(key);
  }

  /**
   * Whether the claim needs no challenge. Status is recorded before any action, so a group without it was
   * never managed.
   */
  #isFree(key: string, { holder }: Claim): boolean {
    const { store, shard } = this.#options;
    if (holder !== undefined) return holder === released || holder === shard.id;
    return Object.keys((store.get(key) ?? store.rejected(key))?.status ?? {}).length === 0;
  }

  async #answerChallenge(key: string, claim: Claim, hold: Hold): Promise<void> {
    const { store, shard } = this.#options;
    if (hold.isExpired || isUncontested(claim, shard.id)) return;
    const since = new Stopwatch();
    if ((await store.annotate(key, claimedBy(shard.id), claim.version)).kind === 'done') hold.renew(since);
  }

  async #acquire(key: string, claim: Claim): Promise<void> {
    const { store, shard } = this.#options;
    const since = new Stopwatch();
    if ((await store.annotate(key, claimedBy(shard.id), claim.version)).kind !== 'done') return;
    this.#beginHold(key, claim, since);
    this.#onChange(key);
  }

  async #contend(key: string, claim: Claim): Promise<void> {
    const { store, shard, log } = this.#options;
    const contest = this.#contests.getOrInsertComputed(key, () => new Contest());
    const step = contest.next(claim, performance.now());
    if (step === 'take') await this.#acquire(key, claim);
    if (step === 'report') await this.#reportHandover(key, claim);
    if (step === 'challenge')
      await store.annotate(key, challengedWith(`${shard.id} ${randomUUID()}`), claim.version);
    if (step === 'overlap')
      log.write('warn', 'selectors overlap', {
        group: key,
        detail: `The shard with the Lease ${claim.holder} also selects this group, and keeps it. Make the selectors disjoint.`,
      });
  }

  async #reportHandover(key: string, { holder, version }: Claim): Promise<void> {
    const { store } = this.#options;
    const stored = store.get(key);
    const reason = Reason.ShardHandover;
    if (stored === undefined || stored.status.conditions?.some((one) => one.reason === reason)) return;
    const previous = holder === undefined ? 'The previous controller' : `The shard with the Lease ${holder}`;
    const fact = `${previous} has not released this group.`;
    const why = `There is no failover until its new shard takes over, after ${takeoverMs / 1000} s.`;
    const at = { generation: stored.group.metadata.generation ?? 0, now: Date.now(), wall: agreedWall };
    await store.writeStatus(
      key,
      unconnectedStatus(stored.status, worded({ reason, fact, why }), at),
      version,
    );
  }

  #reportFault(cause: unknown): undefined {
    if (!(cause instanceof ApiFault)) throw cause;
    this.#options.onFault(cause);
    return undefined;
  }
}

type Elapsed = Pick<Stopwatch, 'elapsedMs'>;

/** A shard's right to act on one group. Expiry is final: a pass that was frozen must not resume under a later claim. */
class Hold implements Leadership {
  readonly #term: Leadership;
  readonly #isClaimed: () => boolean;
  #since: Elapsed;
  #isExpired = false;

  /**
   * `since` starts before the request that confirmed the claim. `isClaimed` asks the cache, and can only end a hold.
   */
  constructor(term: Leadership, since: Elapsed, isClaimed: () => boolean) {
    this.#term = term;
    this.#since = since;
    this.#isClaimed = isClaimed;
  }

  get isExpired(): boolean {
    this.#isExpired ||= this.#since.elapsedMs >= holdMs || !this.#isClaimed();
    return this.#isExpired;
  }

  leftMs(): number {
    return this.isExpired ? 0 : Math.min(this.#term.leftMs(), holdMs - this.#since.elapsedMs);
  }

  renew(since: Elapsed): void {
    if (!this.isExpired && since.elapsedMs < this.#since.elapsedMs) this.#since = since;
  }

  end(): void {
    this.#isExpired = true;
  }
}
