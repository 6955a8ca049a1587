import type { Server } from '../../support/node/server.ts';
import type { Stage } from '../../support/node/stage.ts';
import { isPastGate } from '../../support/node/unit.ts';
import type { SimTime } from './sim-time.ts';

/**
 * What is wrong with the fence of a machine. refused: it rejects our key. locked: it answers, but a backup blocks the stop.
 * dead: nothing answers. late: a stop takes 30 s. copy: it knows only a stopped copy of the machine.
 */
export type FenceProblem = 'refused' | 'locked' | 'dead' | 'late' | 'copy';

const lateStopMs = 30_000;
const bootMs = 10_000;

/** A machine that a fence has switched off. */
export interface PowerOff {
  readonly machine: string;
  /** The node that the controller meant. */
  readonly meant: string;
  readonly isLate: boolean;
  /** Its Redis ran, and the controller could reach it. */
  readonly wasInService: boolean;
}

/** The memory of a saved VM. Any boot discards it. */
interface SavedState {
  readonly boots: number;
  readonly redis: Partial<Server>;
  readonly programs: readonly string[];
}

/** The device behind all fences. */
export class Hypervisor {
  /** By machine. */
  readonly problems = new Map<string, FenceProblem>();
  readonly powerOffs: PowerOff[] = [];
  readonly #time: SimTime;
  readonly #stage: Stage;
  /** By machine: cancels its boot. */
  readonly #booting = new Map<string, () => void>();
  readonly #stopping = new Set<string>();
  readonly #saved = new Map<string, SavedState>();

  constructor(time: SimTime, stage: Stage) {
    this.#time = time;
    this.#stage = stage;
  }

  isOn(machine: string): boolean {
    return this.#stage.machine(machine).powered || this.#booting.has(machine);
  }

  switchOff(command: Omit<PowerOff, 'wasInService'>, by: string): void {
    const { machine } = command;
    const stage = this.#stage;
    const wasInService = stage.server(machine).process === 'running' && stage.reaches(by, machine);
    if (this.isOn(machine)) this.powerOffs.push({ ...command, wasInService });
    this.#booting.get(machine)?.();
    this.#booting.delete(machine);
    stage.power(machine, false);
  }

  /** Hibernates a VM. It is off to everybody, until `switchOn` resumes it. */
  save(machine: string): void {
    const { boots, units } = this.#stage.machine(machine);
    const { process, role, of, data, config } = this.#stage.server(machine);
    const programs = [...units].filter(([, unit]) => isPastGate(unit)).map(([name]) => name);
    this.#saved.set(machine, { boots, redis: { process, role, of, data, config: { ...config } }, programs });
    this.#stage.power(machine, false);
  }

  /** Further commands join a stop that is under way. */
  stopLate(machine: string, stop: () => void): void {
    if (this.#stopping.has(machine)) return;
    this.#stopping.add(machine);
    this.#time.underWay(lateStopMs);
    this.#time.after(lateStopMs, () => {
      this.#stopping.delete(machine);
      stop();
    });
  }

  switchOn(machine: string, booted: () => void): void {
    if (this.isOn(machine)) return;
    this.#time.underWay(bootMs);
    const cancel = this.#time.after(bootMs, () => {
      this.#booting.delete(machine);
      this.#start(machine);
      booted();
    });
    this.#booting.set(machine, cancel);
  }

  #start(machine: string): void {
    const stage = this.#stage;
    const saved = this.#saved.get(machine);
    const resumes = saved?.boots === stage.machine(machine).boots;
    stage.power(machine, true);
    if (!resumes) return;
    Object.assign(stage.server(machine), saved.redis);
    for (const program of saved.programs) stage.startUnit(machine, program);
  }
}
