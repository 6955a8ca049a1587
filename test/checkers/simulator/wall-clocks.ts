import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { instantOf } from '../../../reconcilers/facts/time/wall-clock.ts';
import type { Decision } from '../../../reconcilers/reconcile.ts';
import type { Chance } from './chance.ts';
import type { SimTime } from './sim-time.ts';

const errorsMs = [0, 0, 3_000, 9 * 3_600_000, 365 * 86_400_000] as const;
/** A step follows an event within this time (ms), so that it falls into the waits that the event has begun. */
const withinMs = 20_000;

interface Machine {
  errorMs: number;
  stepsAt?: number | undefined;
}

/** The wall clocks of the controllers' machines. They take no appointment, so a step leaves the order of a run alone. */
export class WallClocks {
  readonly #time: SimTime;
  readonly #machines = new Map<string, Machine>();
  readonly #trueTimes = new Map<string, number>();
  #steps: { readonly chance: Chance; readonly remark: (text: string) => void } | undefined;

  constructor(time: SimTime) {
    this.#time = time;
  }

  stepBy(chance: Chance, remark: (text: string) => void): void {
    this.#steps = { chance, remark };
  }

  /** Something has happened, so a step may follow. */
  disturb(): void {
    const { chance } = this.#steps ?? {};
    for (const machine of this.#machines.values())
      if (chance?.happens(0.2)) machine.stepsAt ??= this.#time.now + chance.scaled(1, withinMs);
  }

  /** Sets every clock to this error (ms) now. */
  set(errorMs: number): void {
    for (const machine of this.#machines.values()) machine.errorMs = errorMs;
  }

  errorMs(name: string): number {
    const machine = this.#machines.get(name) ?? { errorMs: 0 };
    this.#machines.set(name, machine);
    if (this.#steps === undefined || this.#time.now < (machine.stepsAt ?? Number.POSITIVE_INFINITY))
      return machine.errorMs;
    const { chance, remark } = this.#steps;
    machine.errorMs =
      Math.round(chance.pick(errorsMs) * chance.pick([-1, 1]) * chance.between(0.9, 1.1)) || 0;
    machine.stepsAt = undefined;
    remark(`the wall clock of ${name} is ${machine.errorMs / 1000} s ahead`);
    return machine.errorMs;
  }

  /** Notes what the times that the checks read stood for when they were first written. */
  decided({ situation, decision }: { situation: Situation; decision: Decision }): void {
    if (this.#steps === undefined) return;
    const { transition, history = [], conditions = [] } = decision.status;
    const times = [
      ...(transition === undefined ? [] : [transition.startTime]),
      ...history.flatMap(({ startTime, completionTime }) => [startTime, completionTime]),
      ...conditions.map(({ lastTransitionTime }) => lastTransitionTime),
    ];
    for (const time of times)
      if (!this.#trueTimes.has(time)) this.#trueTimes.set(time, instantOf(situation.wall, time));
  }

  /** The simulated time (ms) of a time in status. */
  trueTime(time: string): number {
    return this.#trueTimes.get(time) ?? Date.parse(time);
  }
}
