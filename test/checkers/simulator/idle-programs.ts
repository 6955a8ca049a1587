import { drainAnnotation, holdAnnotation } from '../../../crd/annotations.ts';
import { startsUnits } from '../../support/node/machine.ts';
import { isPastGate } from '../../support/node/unit.ts';
import type { Bench } from './bench.ts';
import type { KeptWrites } from './kept-writes.ts';
import type { Witnesses } from './outages.ts';
import { conditionOf } from './rest.ts';

/** Above the 90 s for which a restarted primary may wait for its standby, and below the operator's reaction time (ms). */
const longestIdleMs = 150_000;

/**
 * The rule `programs`: a program that is not held runs without a person, also while another node is off. It applies
 * while a controller leads, the group is not paused, and a node that is not drained runs Redis with every acknowledged write.
 */
export class IdlePrograms {
  readonly #bench: Bench;
  readonly #witnesses: () => Witnesses;
  readonly #kept: KeptWrites;
  /** By program: since when (ms) it could have run. */
  #idleSince = new Map<string, number>();
  /** The standbys that were connected when the primary last ran, and have been fit ever since. */
  #successors: readonly string[] = [];

  constructor(bench: Bench, witnesses: () => Witnesses, kept: KeptWrites) {
    this.#bench = bench;
    this.#witnesses = witnesses;
    this.#kept = kept;
  }

  /** To be called whenever the stage has settled. */
  settled(): void {
    const { stage, store, accuse } = this.#bench;
    const idle = stage.options.units.filter((unit) => this.#isIdle(unit));
    const candidates = this.#updateCandidates();
    const node = idle.length === 0 ? undefined : candidates.find((name) => this.#kept.areAllOn(name));
    const due = node === undefined ? [] : idle;
    this.#idleSince = new Map(due.map((unit) => [unit, this.#idleSince.get(unit) ?? stage.now]));
    for (const [unit, since] of this.#idleSince) {
      if (stage.now - since <= longestIdleMs) continue;
      const { reason, message } = conditionOf(store, 'Ready') ?? {};
      accuse(
        'programs',
        `${unit} could have run on ${node} for ${longestIdleMs / 1000} s. ${reason}: ${message}`,
      );
    }
  }

  #isIdle(unit: string): boolean {
    const { stage, store } = this.#bench;
    const runs = [...stage.machines.values()].some(({ units }) => isPastGate(units.get(unit)));
    return !runs && store.annotations[holdAnnotation] !== unit;
  }

  #isFit(name: string): boolean {
    const { stage, store } = this.#bench;
    const { process } = stage.server(name);
    if (store.spec.paused || this.#witnesses().leaders.length === 0 || process !== 'running') return false;
    return store.annotations[drainAnnotation] !== name && startsUnits(stage.machine(name));
  }

  /** The group may wait for a primary that is down, once its standby has been unable to take over (docs/what-happens-when.md). */
  #updateCandidates(): readonly string[] {
    const { stage, store } = this.#bench;
    const fit = stage.options.names.filter((name) => this.#isFit(name));
    const hasPrimary = stage.servers.get(store.status.currentPrimary ?? '')?.process === 'running';
    this.#successors = fit.filter((name) =>
      hasPrimary ? stage.server(name).link === 'up' : this.#successors.includes(name),
    );
    return hasPrimary ? fit : this.#successors;
  }
}
