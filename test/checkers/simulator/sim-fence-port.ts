import type { FencePort } from '../../../controller/ports/fence.ts';
import { type FenceSpec, fenceLimitMs } from '../../../crd/spec/fence-spec.ts';
import type { Outcome } from '../../../reconcilers/action.ts';
import { alreadyOff, done, lost, stillPowered, switchedOff } from '../../support/node/outcomes.ts';
import type { FenceProblem } from './hypervisor.ts';
import type { HostOptions } from './sim-host-port.ts';

/** Not drawn by chance, so that a fence leaves the other messages of a run as they are. */
const wayMs = 20;
const powerOffMs = 800;

const keyRefused: Outcome = { kind: 'refused', reason: 'NotConnected', message: 'Permission denied' };
const locked: Outcome = { kind: 'refused', reason: 'CommandRefused', message: 'CT is locked (backup)' };

/** The `spec.nodes[].fence` that switches this machine. */
export const fenceOf = (machine: string): FenceSpec =>
  ({
    ssh: { host: 'hypervisor', port: 22, user: 'root' },
    command: ['stop', machine],
    confirm: { command: ['status', machine], stdout: 'stopped' },
    powerOn: ['start', machine],
  }) as FenceSpec;

/** A node's fence. It switches the machine that the spec names, and is reached over a wire of its own. */
export class SimFencePort implements FencePort {
  readonly #options: HostOptions;
  readonly #machine: string;
  readonly #timeoutMs: number;

  constructor(options: HostOptions, fence: FenceSpec) {
    this.#options = options;
    this.#machine = fence.command?.at(-1) ?? options.node;
    this.#timeoutMs = fenceLimitMs(fence);
  }

  powerOff(): Promise<Outcome> {
    const { process, network, node, watcher } = this.#options;
    const machine = this.#machine;
    const switchOff = (isLate: boolean): void => {
      watcher.effect(`${process.name}: ${machine} is switched off`);
      network.hypervisor.switchOff({ machine, meant: node, isLate }, process.name);
    };
    return this.#send({ heldMs: process.leaving(), takesMs: powerOffMs }, (problem) => {
      if (problem === 'locked') return locked;
      if (problem === 'copy' || !network.hypervisor.isOn(machine)) return alreadyOff;
      watcher.ending(node, process.name);
      if (problem === 'late') network.hypervisor.stopLate(machine, () => switchOff(true));
      else switchOff(false);
      process.carriedOut();
      return problem === 'late' ? undefined : switchedOff;
    });
  }

  isOff(): Promise<Outcome> {
    const { hypervisor } = this.#options.network;
    return this.#send({ heldMs: 0, takesMs: wayMs }, (problem) =>
      problem !== 'copy' && hypervisor.isOn(this.#machine) ? stillPowered : done,
    );
  }

  powerOn(): Promise<Outcome> {
    const { process, network, watcher } = this.#options;
    const machine = this.#machine;
    return this.#send({ heldMs: process.leaving(), takesMs: wayMs }, (problem) => {
      if (problem === 'locked') return locked;
      if (problem === 'copy') return done;
      watcher.effect(`${process.name}: ${machine} is switched on`);
      network.hypervisor.switchOn(machine, () => {
        watcher.effect(`${machine} has booted`);
        network.release(machine);
      });
      process.carriedOut();
      return done;
    });
  }

  close(): void {}

  /** If `apply` returns no outcome, the call times out. */
  #send(
    { heldMs, takesMs }: Readonly<Record<'heldMs' | 'takesMs', number>>,
    apply: (problem: FenceProblem | undefined) => Outcome | undefined,
  ): Promise<Outcome> {
    const { process, network } = this.#options;
    const { time, stage, hypervisor } = network;
    const arrive = (): Outcome | undefined => {
      const problem = hypervisor.problems.get(this.#machine);
      const isSent = heldMs === 0 || process.isAlive;
      if (!isSent || problem === 'dead' || !stage.reaches(`${process.name}/fence`, this.#machine))
        return undefined;
      return problem === 'refused' ? keyRefused : apply(problem);
    };
    return new Promise((resolve) => {
      time.after(heldMs + wayMs, () => {
        const outcome = arrive();
        const afterMs = outcome === undefined ? this.#timeoutMs - wayMs : takesMs;
        time.after(afterMs, () => process.run(() => resolve(outcome ?? lost)));
      });
    });
  }
}
