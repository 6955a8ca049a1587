import type { CopiedFile, CopyOrder, HostPort, LeaseTerms } from '../../../controller/ports/host.ts';
import type { Reply } from '../../../controller/ports/redis-node.ts';
import type { HostOrder, Outcome } from '../../../reconcilers/action.ts';
import type { HostView } from '../../../reconcilers/facts/observation.ts';

/**
 * What every double of a host is made of. It passes all on to the host that it stands before; without one, an order that the
 * double does not play is refused by its name. A new method of HostPort is added here, and only to the doubles that play it. A
 * new one of `hostOrders` needs nothing here: the worlds in memory do it without a trace.
 * roleAtStart is left out: a host without it is one of an older version.
 */
export class HostDouble implements HostPort {
  readonly #inner: HostPort | undefined;

  constructor(inner?: HostPort) {
    this.#inner = inner;
  }

  async observe(lease?: LeaseTerms): Promise<HostView> {
    return this.#inner?.observe(lease) ?? { state: 'silent' };
  }

  async startUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#inner?.startUnits(units, epoch) ?? notPlayed('startUnits');
  }

  async stopUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#inner?.stopUnits(units, epoch) ?? notPlayed('stopUnits');
  }

  /** A world in memory stops a unit, or begins to, in no time. */
  async beginStop(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#inner?.beginStop(units, epoch) ?? this.stopUnits(units, epoch);
  }

  async warmUp(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#inner?.warmUp(units, epoch) ?? notPlayed('warmUp');
  }

  async shutOut(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#inner?.shutOut(units, epoch) ?? notPlayed('shutOut');
  }

  async kill(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#inner?.kill(units, epoch) ?? notPlayed('kill');
  }

  /** The worlds in memory have no checks to run. */
  async runChecks(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#inner?.runChecks(units, epoch) ?? { kind: 'done' };
  }

  async order(order: HostOrder, epoch: number): Promise<Outcome> {
    return this.#inner?.order(order, epoch) ?? notPlayed(order);
  }

  async copyAside(order: CopyOrder): Promise<Reply<CopiedFile | 'underway'>> {
    return this.#inner?.copyAside(order) ?? notPlayed('copyAside');
  }

  onChange(listener: () => void): void {
    this.#inner?.onChange(listener);
  }

  close(): void {
    this.#inner?.close();
  }
}

const notPlayed = (order: string): Exclude<Outcome, { kind: 'done' }> => ({
  kind: 'refused',
  reason: 'NotPlayed',
  message: `this double does not play ${order}`,
});
