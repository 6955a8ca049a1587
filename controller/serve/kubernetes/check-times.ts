import { isWorthWriting } from '../../../reconcilers/report/is-worth-writing.ts';
import { type Leadership, writeMs } from '../../adapters/leadership/leadership.ts';
import type { KubernetesStore } from '../../adapters/stores/kubernetes/kubernetes-store.ts';
import { leaseRefusal } from '../../loop/guarded/guarded-nodes.ts';
import type { ControllerEvent } from '../../loop/pass/controller.ts';

/** `status.lastCheckTime` is refreshed once it is this old (ms). */
export const checkPeriodMs = 300_000;
/** The pause (ms) after each refresh, so that many groups take turns. */
export const refreshPauseMs = 100;
/** The wait (ms) after a refresh that failed. */
const retryMs = 30_000;

type Store = Pick<KubernetesStore, 'lastCheckOf' | 'refreshCheck'>;
type Decided = Extract<ControllerEvent, { kind: 'decided' }>;

/** A refresh that the store does not show. */
interface UnconfirmedRefresh {
  /** `failed` also covers one that is in flight. `dropped`: the write succeeded, but an old CRD drops the field. */
  readonly state: 'failed' | 'dropped';
  readonly checkedAt: number;
}

const backoffMs: Readonly<Record<UnconfirmedRefresh['state'], number>> = {
  failed: retryMs,
  dropped: checkPeriodMs,
};

/**
 * Refreshes `status.lastCheckTime` of groups whose status does not change, one at a time, while this controller leads.
 */
export class CheckTimes {
  readonly #store: Store;
  readonly #leadership: Leadership;
  readonly #onWritten: (() => void) | undefined;
  /** The groups that wait for their turn, each with the time of the pass that last confirmed its status. */
  readonly #waiting = new Map<string, number>();
  /** By group: the last refresh, if it delays the next one. */
  readonly #unconfirmed = new Map<string, UnconfirmedRefresh>();
  #isRefreshing = false;

  constructor(store: Store, leadership: Leadership, onWritten?: () => void) {
    this.#store = store;
    this.#onWritten = onWritten;
    this.#leadership = leadership;
  }

  note(event: ControllerEvent): void {
    switch (event.kind) {
      case 'decided':
        this.#notePass(event);
        break;
      case 'lost':
        this.#waiting.delete(event.key);
        break;
      case 'gone':
      case 'retired':
        this.#waiting.delete(event.key);
        this.#unconfirmed.delete(event.key);
        break;
    }
  }

  #notePass(pass: Decided): void {
    const { key } = pass;
    if (this.#isDue(key) && confirmsStatus(pass)) this.#waiting.set(key, Date.now());
    else this.#waiting.delete(key);
    if (this.#waiting.size > 0 && !this.#isRefreshing) void this.#refreshWaiting();
  }

  #isDue(key: string): boolean {
    const last = this.#unconfirmed.get(key);
    if (last !== undefined && isWithin(last.checkedAt, backoffMs[last.state])) return false;
    return !isWithin(this.#store.lastCheckOf(key) ?? 0, checkPeriodMs);
  }

  /** Works through the queue, including the groups that join it meanwhile. */
  async #refreshWaiting(): Promise<void> {
    this.#isRefreshing = true;
    for (const [key, checkedAt] of this.#waiting) {
      const mayWrite = leaseRefusal(this.#leadership, writeMs) === undefined;
      if (!mayWrite) break;
      this.#waiting.delete(key);
      await this.#refresh(key, checkedAt);
      await new Promise((resolve) => setTimeout(resolve, refreshPauseMs).unref());
    }
    this.#isRefreshing = false;
  }

  async #refresh(key: string, checkedAt: number): Promise<void> {
    this.#unconfirmed.set(key, { state: 'failed', checkedAt });
    const outcome = await this.#store.refreshCheck(key, checkedAt);
    const isWritten = outcome.kind === 'done';
    if (isWritten) this.#onWritten?.();
    const isStored = this.#store.lastCheckOf(key) === checkedAt;
    const isGroupGone = !this.#unconfirmed.has(key);
    if (isStored || isGroupGone) this.#unconfirmed.delete(key);
    else if (isWritten) this.#unconfirmed.set(key, { state: 'dropped', checkedAt });
  }
}

/** A pass that is about to write status does not confirm the stored one, and a refresh would conflict with its write. */
const confirmsStatus = ({ situation, decision }: Decided): boolean =>
  !isWorthWriting(situation.status, decision.status, situation.wall);

/**
 * Whether `time` is within `ms` of now, either way: a clock may have been set back, and another leader's may be ahead.
 */
const isWithin = (time: number, ms: number): boolean => Math.abs(Date.now() - time) < ms;
