import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Status } from '../../../crd/status.ts';
import { ControllerProcess, compileCache } from '../../support/controller/controller-process.ts';
import type { ChildOptions, Report } from './reports.ts';
import { RestDetector } from './rest-detector.ts';

/** One effect as it took place; `looks`: what the controller had seen when it decided on it. */
export type Effect = Omit<Extract<Report, { kind: 'effect' }>, 'kind'>;

/** The real controller in a process that reports every effect, and can be killed after any of them. */
export class TracedController {
  readonly #effects: Effect[] = [];
  readonly #process: ControllerProcess;
  readonly #rest = new RestDetector();
  #held: () => void = () => undefined;

  /** It loads at once, and begins on a call of `begin`. */
  constructor(folder: string) {
    const command = [process.execPath, join(import.meta.dirname, 'controller-child.ts')];
    this.#process = new ControllerProcess([folder], { command, env: compileCache, spawn: { stdio: 'pipe' } });
    const { stdin, stdout } = this.#process.child;
    // A process that was killed reads no more commands.
    stdin?.on('error', () => undefined);
    if (stdout !== null) createInterface(stdout).on('line', (line) => this.#note(JSON.parse(line) as Report));
  }

  /** In the order in which they were begun. */
  get effects(): readonly Effect[] {
    return this.#effects.toSorted((one, other) => one.turn - other.turn);
  }

  /** The one that was completed last. */
  get lastEffect(): Effect | undefined {
    return this.#effects.at(-1);
  }

  begin(message: ChildOptions = {}): void {
    this.#send({ run: 'start', ...message });
  }

  /**
   * Whether it came to rest, after `arrived`; false: it was killed first, as requested. Throws when it ended
   * otherwise.
   */
  async atRest(goal: (status: Status) => boolean, arrived: Promise<void>): Promise<boolean> {
    const rest = arrived.then(() => this.#rest.atRest(goal));
    rest.catch(() => undefined);
    const killed = this.#process.ended.then(({ signal, err }) => {
      if (signal !== 'SIGKILL') throw new Error(`the controller ended by itself:\n${err}`);
      return false;
    });
    return Promise.race([rest.then(() => true), killed]);
  }

  /** Resolves when no pass begins any more; one that is under way is finished by then. */
  async hold(): Promise<void> {
    const held = new Promise<void>((resolve) => {
      this.#held = resolve;
    });
    this.#send({ run: 'hold' });
    await held;
  }

  goOn(): void {
    this.#send({ run: 'goOn' });
  }

  async end(): Promise<void> {
    this.#send({ run: 'stop' });
    await this.#process.ended;
  }

  /** Ends it without ceremony, whatever it does. */
  async reap(): Promise<void> {
    await this.#process.kill();
    this.#rest.close();
  }

  #send(message: object): void {
    this.#process.child.stdin?.write(`${JSON.stringify(message)}\n`);
  }

  #note(report: Report): void {
    if (report.kind === 'pass') this.#rest.note(report.pass);
    else if (report.kind === 'held') this.#held();
    else this.#effects.push(report);
  }
}
