import type { Clock, Timers } from '../../../controller/ports/clock.ts';
import type { SimTime } from './sim-time.ts';

/**
 * A controller's process. What it waits for reaches it only while it runs: frozen, all of it waits; dead, it
 * never comes.
 */
export class SimProcess {
  readonly name: string;
  readonly time: SimTime;
  #alive = true;
  #frozen = false;
  readonly #waiting: (() => void)[] = [];
  /** Freezes the process for so long (ms) just before its next command leaves it. */
  freezeAtSend: { commands: number; readonly forMs: number } | undefined;
  /** Kills the process when this many more of its commands have been carried out. */
  killAfter: number | undefined;
  /** How far (ms) the wall clock of its machine is ahead of the true time. */
  clockErrorMs: () => number = () => 0;
  onKilled: () => void = () => undefined;
  onFrozen: (thawsAt: number) => void = () => undefined;

  constructor(name: string, time: SimTime) {
    this.name = name;
    this.time = time;
  }

  get isAlive(): boolean {
    return this.#alive;
  }

  get isFrozen(): boolean {
    return this.#frozen;
  }

  readonly clock: Clock = {
    now: () => this.time.now,
    wallAheadMs: () => this.clockErrorMs(),
    sleep: (milliseconds) =>
      new Promise((resolve) => {
        this.time.after(milliseconds, () => this.run(resolve));
      }),
  };

  readonly timers: Timers = {
    now: () => this.time.now,
    after: (milliseconds, call) => {
      let calledOff = false;
      const cancel = this.time.after(
        milliseconds,
        () =>
          this.run(() => {
            if (!calledOff) call();
          }),
        true,
      );
      return () => {
        calledOff = true;
        cancel();
      };
    },
  };

  /** Runs it in this process: now, after the thaw, or never. */
  run(call: () => void): void {
    if (!this.#alive) return;
    if (this.#frozen) this.#waiting.push(call);
    else call();
  }

  freeze(forMs: number): void {
    if (!this.#alive || this.#frozen) return;
    this.#frozen = true;
    const thawsAt = this.time.now + forMs;
    this.onFrozen(thawsAt);
    this.time.at(thawsAt, () => this.thaw());
  }

  thaw(): void {
    if (!this.#frozen) return;
    this.#frozen = false;
    // One after the other, each with what follows from it, as an event loop would.
    for (const call of this.#waiting.splice(0)) this.time.after(0, () => this.run(call));
  }

  kill(): void {
    if (!this.#alive) return;
    this.#alive = false;
    this.onKilled();
  }

  /** Called before a command is sent. Returns the delay (ms) until it really leaves. */
  leaving(): number {
    const trap = this.freezeAtSend;
    if (trap === undefined) return 0;
    trap.commands -= 1;
    if (trap.commands > 0) return 0;
    this.freezeAtSend = undefined;
    this.freeze(trap.forMs);
    this.time.underWay(trap.forMs);
    return trap.forMs;
  }

  /** One of its commands has been carried out. */
  carriedOut(): void {
    if (this.killAfter === undefined) return;
    this.killAfter -= 1;
    if (this.killAfter > 0) return;
    this.killAfter = undefined;
    this.kill();
  }
}
