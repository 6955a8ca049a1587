import type { CopiedFile, CopyOrder, HostPort, LeaseOptions } from '../../../controller/ports/host.ts';
import type { Reply } from '../../../controller/ports/redis-node.ts';
import type { HostOrder, Outcome } from '../../../reconcilers/action.ts';
import type { HostView } from '../../../reconcilers/facts/observation.ts';

/**
 * The base of every double of a host. A command that the double does not play is refused by its name, and optional methods are
 * absent. A new one of `hostOrders` needs nothing here: the worlds in memory do it without a trace.
 */
export class HostDouble implements HostPort {
  async observe(_lease?: LeaseOptions): Promise<HostView> {
    return { state: 'silent' };
  }

  async startUnits(_units: readonly string[], _epoch: number): Promise<Outcome> {
    return notPlayed('startUnits');
  }

  async stopUnits(_units: readonly string[], _epoch: number): Promise<Outcome> {
    return notPlayed('stopUnits');
  }

  /** A world in memory stops a unit, or begins to, in no time. */
  async beginStop(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.stopUnits(units, epoch);
  }

  async warmUp(_units: readonly string[], _epoch: number): Promise<Outcome> {
    return notPlayed('warmUp');
  }

  async shutOut(_units: readonly string[], _epoch: number): Promise<Outcome> {
    return notPlayed('shutOut');
  }

  async kill(_units: readonly string[], _epoch: number): Promise<Outcome> {
    return notPlayed('kill');
  }

  /** The worlds in memory have no checks to run. */
  async runChecks(_units: readonly string[], _epoch: number): Promise<Outcome> {
    return { kind: 'done' };
  }

  async order(order: HostOrder, _epoch: number): Promise<Outcome> {
    return notPlayed(order);
  }

  async copyAside(_order: CopyOrder): Promise<Reply<CopiedFile | 'underway'>> {
    return notPlayed('copyAside');
  }

  onChange(_listener: () => void): void {}

  close(): void {}
}

const notPlayed = (order: string): Exclude<Outcome, { kind: 'done' }> => ({
  kind: 'refused',
  reason: 'NotPlayed',
  message: `this double does not play ${order}`,
});
