import type { LeaseOptions } from '../../../controller/ports/host.ts';
import type { Outcome } from '../../../reconcilers/action.ts';
import type { HostView } from '../../../reconcilers/facts/observation.ts';
import { type HostCall, HostCalls } from '../../support/node/host-calls.ts';
import { lost } from '../../support/node/outcomes.ts';
import type { Network } from './network.ts';
import type { SimProcess } from './sim-process.ts';

/** Is notified of actions on machines. */
export interface MachineWatcher {
  effect(text: string): void;
  /** A node's Redis is about to be stopped, or its machine to be switched off. */
  ending(node: string, by: string): void;
  froze(by: string, thawsAt: number): void;
  began(by: string): void;
  died(by: string): void;
  /** Another one leads now: what only this one saw it can record no more. */
  deposed(by: string): void;
}

export interface HostOptions {
  readonly process: SimProcess;
  readonly network: Network;
  readonly node: string;
  readonly watcher: MachineWatcher;
  /** Those of the spec: the machine is asked about no others. */
  readonly units: readonly string[];
}

const probeMs = 1_400;
const commandLimitMs = 17_500;
/** A host that goes away before it replies misses its keepalives (controller/adapters/hosts/ssh/transport/open-session.ts). */
const keepaliveMs = 4_000;
/** A command that has not begun there after so long is refused by the node (controller/adapters/hosts/ssh/ssh-host.ts). */
const commandMs = 3_000;
/** A reading of the node's clock that is older than this is not relied on (controller/adapters/hosts/ssh/node-witness.ts). */
const readingMs = 5_000;

/** A machine by simulated messages. */
export class SimHostPort extends HostCalls {
  readonly #options: HostOptions;
  /** When the node's clock was last read. */
  #readAt = Number.NEGATIVE_INFINITY;
  #boot = 0;

  constructor(options: HostOptions) {
    super(options.network.stage, options.node);
    this.#options = options;
  }

  override observe(lease?: LeaseOptions): Promise<HostView> {
    const { process, network, units } = this.#options;
    const askedAt = network.time.now;
    return new Promise((resolve) => {
      let isOver = false;
      const settle = (view: HostView): void => {
        if (isOver) return;
        isOver = true;
        cancel();
        resolve(view);
      };
      const cancel = network.time.after(probeMs, () => process.run(() => settle({ state: 'silent' })));
      const held = lease === undefined ? 0 : process.leaving();
      network.time.after(held + network.wayMs(), () => {
        if (!this.isReachable() || (held > 0 && !process.isAlive)) return;
        const view = this.probe(lease, askedAt, units);
        network.time.after(network.wayMs(), () => {
          if (!this.isReachable()) return;
          process.run(() => {
            this.#readAt = network.time.now;
            this.#boot = this.machine.boots;
            settle(view);
          });
        });
      });
    });
  }

  protected override endingRedis(): void {
    const { watcher, node, process } = this.#options;
    watcher.ending(node, process.name);
  }

  protected isReachable(): boolean {
    const { network, process, node } = this.#options;
    const hasSession = this.#boot === this.machine.boots;
    if (this.machine.shutdown === 'services' && !hasSession) return false;
    return network.reaches(`${process.name}/host`, node);
  }

  /** The time after which the node refuses it; none without a fresh reading of its clock. */
  #validUntil(): number {
    const { now } = this.#options.network.time;
    return now - this.#readAt <= readingMs ? now + commandMs : Number.POSITIVE_INFINITY;
  }

  protected send(command: HostCall): Promise<Outcome> {
    const { process, network, node } = this.#options;
    const { time } = network;
    const validUntil = this.#validUntil();
    const boot = this.#boot;
    return new Promise((resolve) => {
      let isOver = false;
      const settle = (outcome: Outcome): void => {
        if (isOver) return;
        isOver = true;
        cancel();
        resolve(outcome);
      };
      const held = process.leaving();
      const fate = network.fate();
      const cancel = time.after(held + commandLimitMs, () => process.run(() => settle(lost)));
      const deliver = (): void => {
        if (held > 0 && !process.isAlive) return;
        if (!this.isReachable()) {
          network.hold(node, deliver);
          return;
        }
        if (fate === 'lost' && network.happens(0.5)) return;
        const outcome = this.#arrive(command, validUntil, boot);
        process.carriedOut();
        if (fate === 'lost') return;
        time.after(network.wayMs(), () => {
          if (this.isReachable()) process.run(() => settle(outcome));
          else time.after(keepaliveMs, () => process.run(() => settle(lost)));
        });
      };
      const late = fate === 'late' ? network.lateMs() : 0;
      time.after(held + network.wayMs() + late, deliver);
    });
  }

  #arrive(command: HostCall, validUntil: number, boot: number): Outcome {
    const { network, node, process, watcher } = this.#options;
    const bears = validUntil !== Number.POSITIVE_INFINITY;
    if (bears && (network.time.now > validUntil || this.machine.boots !== boot)) return lost;
    const { verb, units = [], epoch } = command;
    const apply = (): Outcome => {
      const outcome = command.apply();
      watcher.effect(
        `${process.name}: ${[node, verb, ...units].join(' ')} (epoch ${epoch}): ${outcome.kind}`,
      );
      return outcome;
    };
    return this.carryOut({ ...command, apply });
  }
}
