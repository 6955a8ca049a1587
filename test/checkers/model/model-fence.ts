import type { FencePort } from '../../../controller/ports/fence.ts';
import type { Outcome } from '../../../reconcilers/action.ts';
import type { FenceAnswer } from '../../../reconcilers/facts/observation.ts';
import { done, lost, stillPowered } from '../../support/node/outcomes.ts';
import type { Between } from './model-ports.ts';
import type { ModelHost, ModelWorld } from './model-world.ts';

const refused: Outcome = { kind: 'refused', reason: 'FenceRefused', message: 'it says no' };

/** The machine that a node's fence really switches. */
function targetOf(world: ModelWorld, name: string): ModelHost {
  const own = world.host(name);
  return own.fence === 'swapped' ? (world.hosts.find((host) => host !== own) ?? own) : own;
}

/** What a node's fence answers when it is asked whether the node is off. */
function askFence(world: ModelWorld, name: string): Outcome {
  const { fence } = world.host(name);
  if (fence === 'unsure') return lost;
  return fence !== 'copy' && targetOf(world, name).powered ? stillPowered : done;
}

export function answersOfFences(world: ModelWorld): Record<string, FenceAnswer> {
  const { hosts, now } = world;
  return Object.fromEntries(
    hosts.map(({ name }) => [name, { outcome: askFence(world, name), askedAt: now, answeredAt: now }]),
  );
}

export class ModelFencePort implements FencePort {
  readonly #between: Between;
  readonly #name: string;

  constructor(between: Between, name: string) {
    this.#between = between;
    this.#name = name;
  }

  async powerOff(): Promise<Outcome> {
    const fate = await this.#between.effect('powerOff', this.#name);
    const { world } = this.#between;
    const host = world.host(this.#name);
    if (host.fence === 'unsure' || fate === 'lostBefore') return lost;
    if (host.fence === 'refuses') return refused;
    this.#between.judge('powerOff', this.#name);
    if (host.fence === 'late' && host.powered) {
      host.isPowerOffDue = true;
      return lost;
    }
    const target = targetOf(world, this.#name);
    const switchedOff = host.fence !== 'copy' && target.powered;
    if (switchedOff) world.power(target.name, false);
    return fate === 'lostAfter' ? lost : { kind: 'done', switchedOff };
  }

  async isOff(): Promise<Outcome> {
    return askFence(this.#between.world, this.#name);
  }

  async powerOn(): Promise<Outcome> {
    return { kind: 'refused', reason: 'NotSupported', message: 'it cannot' };
  }

  close(): void {}
}
