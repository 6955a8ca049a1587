import type { Action, Outcome } from '../../../reconcilers/action.ts';
import { type Attempts, backoffMs } from '../../../reconcilers/backoff.ts';
import { hasTrait } from '../../../reconcilers/plan/action-order.ts';
import { identityOf } from '../../../reconcilers/plan/repeated-actions.ts';

export const firstBackoffMs = 20;
export const maxBackoffMs = 5_000;

/**
 * Backs off each failing action alone. Up to a probe interval the whole loop waits; beyond that, the action is skipped.
 */
export class FailingActions {
  readonly #probeMs: number;
  #failures = new Map<string, Attempts>();

  constructor(probeMs: number) {
    this.#probeMs = probeMs;
  }

  note(action: Action, outcome: Outcome, now: number): void {
    const id = identityOf(action);
    if (outcome.kind === 'done') this.#failures.delete(id);
    else this.#failures.set(id, { count: (this.#failures.get(id)?.count ?? 0) + 1, at: now });
  }

  /**
   * Returns the planned actions to skip because they are still in backoff. Forgets actions that are no longer planned.
   */
  backedOff(planned: readonly Action[], now: number): readonly Action[] {
    if (this.#failures.size === 0) return [];
    const ids = planned.map(identityOf);
    this.#failures = new Map([...this.#failures].filter(([id]) => ids.includes(id)));
    return planned.filter((action) => {
      const attempts = this.#failures.get(identityOf(action));
      // Never skip an action that can stop harm (`urgent`), or that the rest of the plan waits for (`barrier`).
      if (attempts === undefined || hasTrait(action, 'urgent') || hasTrait(action, 'barrier')) return false;
      const waitMs = backoffMs(attempts.count, firstBackoffMs, maxBackoffMs);
      return waitMs > this.#probeMs && now < attempts.at + waitMs;
    });
  }
}
