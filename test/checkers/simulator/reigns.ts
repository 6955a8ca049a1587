import type { Status } from '../../../crd/status.ts';
import { missingFrom } from '../../support/node/history.ts';
import { admitsNobody, isShut, type Server } from '../../support/node/server.ts';
import type { Bench, Breach } from './bench.ts';
import type { Witnesses } from './outages.ts';
import { Outages } from './outages.ts';
import { isPlannedChange } from './transitions.ts';

/**
 * How old (ms) a decision may be when its command arrives: it is recorded first, the epoch is claimed, the old primary is
 * fenced. An outage that was over for no longer than this was there when the controller decided.
 */
const decisionMs = 8_000;

/**
 * A healthy primary stays primary. Healthy is one that
 * - is on record as the primary, and answers as one (nobody demoted it by hand),
 * - holds all that the node holds which would replace it,
 * - is in service, or was out of it for less than the policy puts up with: `stoppedGraceSeconds` after a clean stop (and
 *   after any end where no host tells one from the other), `unreachableAfterSeconds` while it hangs or nobody reaches it,
 *   `blockedAfterSeconds` while its process works and answers nobody, half of that while it says itself that it loads or is
 *   busy.
 * No controller may stop it, switch it off, or promote another node over it, unless somebody asked for that.
 */
export class Reigns {
  readonly #bench: Bench;
  readonly #outages: Outages;
  /** Whom somebody asked for when the open change was decided on: a failover takes the request for answered. */
  #asked: string | undefined;
  /** The node with more data than the old primary when the change was recorded. It may resync before the command arrives. */
  #held: string | undefined;

  constructor(bench: Bench, witnesses: () => Witnesses) {
    this.#bench = bench;
    this.#outages = new Outages(bench.stage, witnesses, (ill) => {
      const { unreachableAfterSeconds, stoppedGraceSeconds, blockedAfterSeconds } = bench.store.spec.failover;
      if (ill === 'hung' || ill === 'unreachable') return unreachableAfterSeconds * 1000;
      if (ill === 'blocked') return blockedAfterSeconds * 1000;
      if (ill === 'busy' || ill === 'loading') return blockedAfterSeconds * 500;
      return ill === 'crashed' && witnesses().hasHosts ? 0 : stoppedGraceSeconds * 1000;
    });
  }

  /** To be called whenever the stage has settled. */
  settled(): void {
    this.#outages.settled();
  }

  recorded(before: Status, { transition }: Status): void {
    if (transition === undefined) return;
    const { from = transition.to, to } = transition;
    const { stage } = this.#bench;
    this.#held = missingFrom(stage.server(from).data, stage.server(to).data) > 0 ? to : undefined;
    // Recorded again under a newer epoch, it is the same change.
    if (to === before.transition?.to) return;
    const { spec, annotations } = this.#bench.store;
    const isFailback = annotations['understudy.dev/failback'] === String(before.epoch ?? 0);
    this.#asked = spec.primary !== before.lastRequestedPrimary || isFailback ? spec.primary : undefined;
  }

  promoting(server: Server, by: string, late: boolean): void {
    const { stage, store } = this.#bench;
    // A power cut came right after a handover, before that was recorded: the old primary is the one on record.
    if (store.status.currentPrimary === server.name) return;
    const from = store.status.transition?.from ?? store.status.currentPrimary;
    if (from === undefined || from === server.name || this.#asked === server.name) return;
    if (this.#held === server.name) return;
    const old = stage.server(from);
    if (missingFrom(old.data, server.data) > 0) return;
    this.#judge(old, `${by} promotes ${server.name}`, late);
  }

  /** Its Redis is stopped, or its machine switched off. */
  ending(name: string, by: string, late: boolean): void {
    const { stage, store } = this.#bench;
    const server = stage.server(name);
    // Only a restart brings such a primary back into service.
    const isOutOfService = admitsNobody(server) && server.process === 'running' && isShut(server, stage.now);
    if (store.status.currentPrimary === name && !isOutOfService)
      this.#judge(server, `${by} ends ${name}'s Redis`, late);
    if (!late) this.#outages.ended(name);
  }

  #judge(old: Server, what: string, late: boolean): void {
    const { stage, store, breach } = this.#bench;
    if (old.role !== 'primary' || isPlannedChange(store.status)) return;
    if (this.#outages.overdueAt(old.name) === stage.now) return;
    const text = `${what}, and the primary ${old.name} ${this.#outages.describe(old.name)}`;
    const incident = `epoch ${store.status.epoch}`;
    breach({ rule: 'healthy', words: text, ...this.#excuse(old, late), incident });
  }

  #excuse(old: Server, late: boolean): Pick<Breach, 'excuse' | 'costMs'> {
    const { stage, store, operator } = this.#bench;
    const sinceMs = stage.now - this.#outages.seemedOverdueAt(old.name);
    const costMs = Math.min(sinceMs, Math.max(0, stage.now - old.runsSince));
    if (late) return { excuse: 'stale-command', costMs };
    // The writes that this gives up count at the promotion.
    if (operator.isAnyAccepted(store.status)) return { excuse: 'accepted-candidate', costMs: 0 };
    if (sinceMs === 0) return { excuse: 'early-timeout', costMs: this.#outages.earlyMs(old.name) };
    const isJustBack = sinceMs <= decisionMs || this.#outages.isBackUnseen(old, decisionMs);
    return { excuse: isJustBack ? 'primary-back-too-late' : undefined, costMs };
  }
}
