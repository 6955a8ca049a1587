import type { Status } from '../../../crd/status.ts';

/** accept-data-of, REPLICAOF by hand, or a status that is lost or restored. */
type Act = 'answer' | 'roleChange' | 'statusLoss';

/** What the operator has done and chosen. The checks decide which violations that excuses. */
export class OperatorActs {
  #unfencedUntil = 0;
  readonly #acts: { readonly act: Act; readonly at: number }[] = [];
  readonly #accepted = new Map<string, readonly number[]>();
  /** The nodes of which status says that their data cannot be copied. */
  #uncopied: readonly string[] = [];
  /** When an answer last gave up the data of a node. */
  readonly #givenUpAt = new Map<string, number>();

  did(act: Act, at: number): void {
    this.#acts.push({ act, at });
    if (act === 'answer') for (const node of this.#uncopied) this.#givenUpAt.set(node, at);
  }

  firstActSince(time: number, except?: Act): Act | undefined {
    return this.#acts.find(({ act, at }) => at >= time && act !== except)?.act;
  }

  /** Whether an answer since then (ms), by default the last one, was to a question that named the node's data. */
  hasGivenUp(node: string, since = this.#acts.findLast(({ act }) => act === 'answer')?.at ?? 0): boolean {
    return (this.#givenUpAt.get(node) ?? -1) >= since;
  }

  /** Until then (ms) fencing is BestEffort: being unreachable for long counts as proof, and two may run at once. */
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
   * goes for its own epoch again when an older record is restored.
   */
  recorded(before: Status, { transition: open, conditions = [], findings = [] }: Status): void {
    this.#uncopied = [...conditions, ...findings].flatMap(({ message }) =>
      [...message.matchAll(/(\S+) has data that \S+ does not have\. |and that of (\w+)/g)].map(
        ([, node, other]) => node ?? other ?? '',
      ),
    );
    const isNew = open !== undefined && open.epoch !== before.transition?.epoch;
    if (isNew && this.isAccepted(open.to, before))
      this.#accepted.set(open.to, [...(this.#accepted.get(open.to) ?? []), open.fromEpoch]);
  }
}
