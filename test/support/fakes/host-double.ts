import type { CopiedFile, CopyCommand, HostPort, LeaseOptions } from '../../../controller/ports/host.ts';
import type { Reply } from '../../../controller/ports/redis-node.ts';
import type { HostCommand, Outcome } from '../../../reconcilers/action.ts';
import type { HostView } from '../../../reconcilers/facts/observation.ts';

/**
 * The base of every double of a host. A command that the double does not play is refused by its name, and optional methods are
 * absent. A new one of `hostCommands` needs nothing here: the worlds in memory do it without a trace.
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

  async watchGate(_units: readonly string[], _epoch: number): Promise<Outcome> {
    return notPlayed('watchGate');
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

  async runCommand(command: HostCommand, _epoch: number): Promise<Outcome> {
    return notPlayed(command);
  }

  async copyAside(_command: CopyCommand): Promise<Reply<CopiedFile | 'underway'>> {
    return notPlayed('copyAside');
  }

  onChange(_listener: () => void): void {}

  close(): void {}
}

const notPlayed = (command: string): Exclude<Outcome, { kind: 'done' }> => ({
  kind: 'refused',
  reason: 'NotPlayed',
  message: `this double does not play ${command}`,
});
