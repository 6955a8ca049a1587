import { isWorthWriting } from '../../../reconcilers/report/is-worth-writing.ts';
import { type Leadership, writeMs } from '../../adapters/leadership/leadership.ts';
import type { KubernetesStore } from '../../adapters/stores/kubernetes/kubernetes-store.ts';
import { leaseRefusal } from '../../loop/guarded/guarded-nodes.ts';
import type { ControllerEvent } from '../../loop/pass/controller.ts';

/** `status.lastCheckTime` is refreshed once it is this old (ms). */
export const checkPeriodMs = 300_000;
/** The pause (ms) after each refresh, so that many groups take turns. */
export const refreshPauseMs = 100;
const retryMs = 30_000;

type Store = Pick<KubernetesStore, 'lastCheckOf' | 'refreshCheck'>;

/**
 * Refreshes `status.lastCheckTime` of groups whose status does not change, one at a time, while this controller leads.
 */
export class CheckTimes {
  readonly #store: Store;
  readonly #leadership: Leadership;
  readonly #onWritten: (() => void) | undefined;
  /** The groups that wait for their turn, each with the time of the pass that last confirmed its status. */
  readonly #waiting = new Map<string, number>();
  /** Delays a group's next refresh after one that failed, or that left no trace because an old CRD drops the field. */
  readonly #pauses = new Map<string, { readonly from: number; readonly ms: number }>();
  #isBusy = false;

  constructor(store: Store, leadership: Leadership, onWritten?: () => void) {
    this.#store = store;
    this.#onWritten = onWritten;
    this.#leadership = leadership;
  }

  note(event: ControllerEvent): void {
    const { key } = event;
    if (event.kind === 'decided') {
      // Skip a group whose status is about to be written: it is not confirmed, and the two writes would conflict.
      if (
        this.#isDue(key) &&
        !isWorthWriting(event.situation.status, event.decision.status, event.situation.wall)
      )
        this.#waiting.set(key, Date.now());
      else this.#waiting.delete(key);
      if (this.#waiting.size > 0 && !this.#isBusy) void this.#refreshAll();
    } else if (event.kind === 'lost') this.#waiting.delete(key);
    else if (event.kind === 'gone' || event.kind === 'retired') {
      this.#waiting.delete(key);
      this.#pauses.delete(key);
    }
  }

  #isDue(key: string): boolean {
    const pause = this.#pauses.get(key);
    const isPaused = pause !== undefined && isWithin(pause.from, pause.ms);
    return !isPaused && !isWithin(this.#store.lastCheckOf(key) ?? 0, checkPeriodMs);
  }

  async #refreshAll(): Promise<void> {
    this.#isBusy = true;
    for (const [key, checkedAt] of this.#waiting) {
      if (leaseRefusal(this.#leadership, writeMs) !== undefined) break;
      this.#waiting.delete(key);
      this.#pauses.set(key, { from: checkedAt, ms: retryMs });
      const { kind } = await this.#store.refreshCheck(key, checkedAt);
      if (kind === 'done') this.#onWritten?.();
      if (this.#store.lastCheckOf(key) === checkedAt) this.#pauses.delete(key);
      else if (kind === 'done' && this.#pauses.has(key))
        this.#pauses.set(key, { from: checkedAt, ms: checkPeriodMs });
      await new Promise((resolve) => setTimeout(resolve, refreshPauseMs).unref());
    }
    this.#isBusy = false;
  }
}

/**
 * Whether `time` is within `ms` of now, either way: a clock may have been set back, and another leader's may be ahead.
 */
const isWithin = (time: number, ms: number): boolean => Math.abs(Date.now() - time) < ms;
