import type { Stage } from '../../support/node/stage.ts';
import type { Chance } from './chance.ts';
import type { ControllerSeat } from './controller-seat.ts';
import type { Judge } from './judge.ts';
import type { Network } from './network.ts';
import type { NodeControllers } from './node-controllers.ts';
import type { SimStore } from './sim-store.ts';

export interface FaultOptions {
  readonly chance: Chance;
  /** Drawn apart: the other draws of a seed stay what they were. */
  readonly mistakes: Chance;
  /** The same for the faults of the write fence. */
  readonly leaks: Chance;
  readonly network: Network;
  readonly store: SimStore;
  readonly judge: Judge;
  readonly seats: readonly ControllerSeat[];
  /** Set if the controllers run on the nodes. */
  readonly onNodes?: NodeControllers | undefined;
  /** The group is one of the shipped set-ups. */
  readonly isShipped?: boolean;
  readonly hasPods?: boolean;
  readonly note: (text: string) => void;
}

/** One kind of fault. Most kinds hit the node of that name. */
export type Fault = (name: string) => void;

/** The repairs that are still due, and whether all faults have stopped. */
interface Repairs {
  readonly due: Set<() => void>;
  areOver: boolean;
}

/** The parts that all faults use, and the repairs that are due. */
export class FaultContext {
  readonly chance: Chance;
  readonly network: Network;
  readonly store: SimStore;
  readonly judge: Judge;
  readonly seats: readonly ControllerSeat[];
  readonly stage: Stage;
  readonly #note: (text: string) => void;
  readonly #options: FaultOptions;
  readonly #repairs: Repairs;
  /** How long a fault lasts (ms); undefined: chance decides. */
  readonly #lasts: (() => number) | undefined;

  constructor(
    options: FaultOptions,
    repairs: Repairs = { due: new Set(), areOver: false },
    lasts?: () => number,
  ) {
    this.#options = options;
    this.#repairs = repairs;
    this.#lasts = lasts;
    this.chance = options.chance;
    this.network = options.network;
    this.store = options.store;
    this.judge = options.judge;
    this.seats = options.seats;
    this.stage = options.network.stage;
    this.#note = options.note;
  }

  /** A scenario says what happens: nothing is left to chance. */
  get isPlayed(): boolean {
    return this.#lasts !== undefined;
  }

  /** How long (ms) the scenario's fault lasts. */
  get playedMs(): number | undefined {
    return this.#lasts?.();
  }

  get onNodes(): NodeControllers | undefined {
    return this.#options.onNodes;
  }

  get isShipped(): boolean {
    return this.#options.isShipped === true;
  }

  get hasPods(): boolean {
    return this.#options.hasPods === true;
  }

  get isMended(): boolean {
    return this.#repairs.due.size === 0;
  }

  note(text: string): void {
    this.#note(`* ${text}`);
    this.onNodes?.rules.disturbed();
    this.judge.primaryChanges.disturbed();
  }

  /** The same context, but every fault lasts that long (ms). */
  lasting(milliseconds: number): FaultContext {
    return new FaultContext(this.#options, this.#repairs, () => milliseconds);
  }

  /** The same context with another length of faults, unless a scenario has set one. */
  lastingAbout(milliseconds: () => number): FaultContext {
    return new FaultContext(this.#options, this.#repairs, this.#lasts ?? milliseconds);
  }

  /** Repairs mostly within seconds or minutes, seldom at once or after a long time. */
  mendLater(repair: () => void): void {
    if (this.#lasts !== undefined) {
      this.mendAfter(this.#lasts(), repair);
      return;
    }
    const { chance } = this;
    const lot = chance.unit();
    if (lot < 0.15) this.mendAfter(chance.scaled(1, 1_000), repair);
    else if (lot < 0.55) this.mendAfter(chance.scaled(1_000, 10_000), repair);
    else if (lot < 0.93) this.mendAfter(chance.scaled(10_000, 120_000), repair);
    else this.mendAfter(chance.scaled(120_000, 1_200_000), repair);
  }

  mendAfter(milliseconds: number, repair: () => void): void {
    const once = (): void => {
      if (this.#repairs.due.delete(once)) repair();
    };
    this.#repairs.due.add(once);
    this.network.time.after(milliseconds, once);
  }

  /** Waits for something that a fault depends on, for 10 s at most. */
  onceSo(isSo: () => boolean, then: () => void, leftMs = 10_000): void {
    if (this.#repairs.areOver || leftMs <= 0) return;
    if (isSo()) then();
    else this.network.time.after(10, () => this.onceSo(isSo, then, leftMs - 10));
  }

  mendAll(): void {
    this.#repairs.areOver = true;
    for (const repair of [...this.#repairs.due]) repair();
  }
}
