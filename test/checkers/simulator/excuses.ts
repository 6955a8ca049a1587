import type { Status } from '../../../crd/status.ts';

/** Choices of an operator that break the rules. Each excuses the violations that follow from it, since the controller is not at fault. */
export class Excuses {
  #unfencedUntil = 0;
  /** When (ms) an operator last changed a role, or the record, by hand. */
  handsOnAt = 0;
  readonly #accepted = new Map<string, readonly number[]>();

  /** fencing: BestEffort, up to then (ms): a long silence counts as a proof, and two may run at once. */
  unfenced(until: number): void {
    this.#unfencedUntil = Math.max(this.#unfencedUntil, until);
  }

  isUnfenced(now: number): boolean {
    return now <= this.#unfencedUntil;
  }

  /** understudy.dev/accept-data-of: that node may lead with what it has, by the change that this epoch begins. */
  accepted(node: string, epoch: number): void {
    this.#accepted.set(node, [epoch]);
  }

  isAnyAccepted(status: Status): boolean {
    return [...this.#accepted.keys()].some((node) => this.isAccepted(node, status));
  }

  /** An answer goes for the epoch that it names, and for the change that was opened on it. */
  isAccepted(node: string, { epoch = 0, transition }: Status): boolean {
    const named = this.#accepted.get(node) ?? [];
    return named.some((one) => one <= epoch && one >= (transition?.fromEpoch ?? epoch));
  }

  /**
   * An open change may turn into a failover to the accepted node: the answer goes for that, too. It stays on the resource, and
   * goes for its own epoch again when an older record is restored (seed 410315).
   */
  recorded(before: Status, { transition: open }: Status): void {
    const isNew = open !== undefined && open.epoch !== before.transition?.epoch;
    if (isNew && this.isAccepted(open.to, before))
      this.#accepted.set(open.to, [...(this.#accepted.get(open.to) ?? []), open.fromEpoch]);
  }
}
