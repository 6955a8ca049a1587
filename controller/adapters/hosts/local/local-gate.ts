import { execFileSync } from 'node:child_process';
import {
  closeSync,
  constants,
  existsSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import type { UnitView } from '../../../../reconcilers/facts/observation.ts';
import { attempt } from '../../../ports/error-code.ts';

/** For how long (ms), and how often, readers are woken: a program may have been just about to open the old FIFO. */
const wakeForMs = 10_000;
const wakeEveryMs = 50;

/**
 * Lets a standby's program start early and wait. The program reads its gate, a file, before it begins work. A
 * shut gate is a FIFO, so the read blocks. Call `shut` only while the unit is down. deploy/understudy-node
 * does the same on SSH hosts.
 */
export class LocalGate {
  readonly #file: string;

  constructor(file: string) {
    this.#file = file;
  }

  get isShut(): boolean {
    return statSync(this.#file, { throwIfNoEntry: false })?.isFIFO() === true;
  }

  shut(): void {
    mkdirSync(dirname(this.#file), { recursive: true });
    const newFifo = `${this.#file}.new`;
    rmSync(newFifo, { force: true });
    execFileSync('mkfifo', ['-m', '600', newFifo]);
    renameSync(newFifo, this.#file);
  }

  /**
   * Atomically replaces the FIFO with a plain file. Then wakes the FIFO's blocked readers, repeatedly for `wakeForMs`.
   */
  open(epoch: number): void {
    if (this.#isOpenFor(epoch)) return;
    const oldFifo = `${this.#file}.was`;
    mkdirSync(dirname(this.#file), { recursive: true });
    rmSync(oldFifo, { force: true });
    const wasShut = this.isShut;
    if (wasShut) linkSync(this.#file, oldFifo);
    writeFileSync(`${this.#file}.new`, `${epoch}\n`);
    renameSync(`${this.#file}.new`, this.#file);
    if (!wasShut) return;
    wake(oldFifo);
    const wakeTimer = setInterval(() => {
      if (!wake(oldFifo)) clearInterval(wakeTimer);
    }, wakeEveryMs).unref();
    setTimeout(() => rmSync(oldFifo, { force: true }), wakeForMs).unref();
  }

  #isOpenFor(epoch: number): boolean {
    return !this.isShut && existsSync(this.#file) && readFileSync(this.#file, 'utf8') === `${epoch}\n`;
  }

  /** The gate's state, including whether the program waits at it. `someProcess` applies a check to its processes. */
  async probe(
    someProcess: (passes: (pid: number) => boolean) => Promise<boolean>,
  ): Promise<NonNullable<UnitView['gate']>> {
    if (!this.isShut) {
      // The controller that opened the gate may have been killed before it had woken every reader.
      wake(`${this.#file}.was`);
      return 'open';
    }
    return (await someProcess(isWaiting)) ? 'waiting' : 'closed';
  }
}

/** Unblocks the FIFO's readers. Opening it for both reading and writing never blocks. false: the FIFO is gone. */
function wake(fifo: string): boolean {
  try {
    const end = openSync(fifo, constants.O_RDWR | constants.O_NONBLOCK);
    writeSync(end, 'open\n');
    closeSync(end);
    return true;
  } catch {
    return false;
  }
}

/** Whether a thread of the process waits for the other end of a FIFO. */
function isWaiting(pid: number): boolean {
  const tasks = `/proc/${pid}/task`;
  const waits = (task: string): boolean =>
    readFileSync(`${tasks}/${task}/wchan`, 'utf8').includes('wait_for_partner');
  return attempt(() => readdirSync(tasks).some(waits)) ?? false;
}
