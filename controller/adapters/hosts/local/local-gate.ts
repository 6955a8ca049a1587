import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  constants,
  existsSync,
  linkSync,
  lstatSync,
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
import { basename, dirname, join } from 'node:path';
import type { UnitView } from '../../../../reconcilers/facts/observation.ts';
import { attempt } from '../../../ports/error-code.ts';
import { shippedFile } from '../../../ports/shipped-files.ts';
import { HostFault } from './host-fault.ts';
import type { UnitPaths } from './unit-folder.ts';

export type GateView = Pick<UnitView, 'gate' | 'isGateWatched' | 'gateReadId'>;
type GatePaths = Pick<UnitPaths, 'gate' | 'marker' | 'record'>;

const watchScript = shippedFile('deploy/local-gate.sh');

/** For how long (ms), and how often, readers are woken: a program may have been just about to open the old FIFO. */
const wakeForMs = 10_000;
const wakeEveryMs = 50;

/**
 * Lets a standby's program start early and wait. The program reads its gate, a file, before it begins work. A
 * shut gate is a FIFO, so the read blocks. Call `shut` only while the unit is down. A watched gate is a
 * symlink, and open. deploy/understudy-node does the same on SSH hosts.
 */
export class LocalGate {
  readonly #place: GatePaths;
  readonly #file: string;

  constructor(place: GatePaths) {
    this.#place = place;
    this.#file = place.gate;
  }

  get isShut(): boolean {
    return lstatSync(this.#file, { throwIfNoEntry: false })?.isFIFO() === true;
  }

  get #isLink(): boolean {
    return lstatSync(this.#file, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  }

  /** Opens the gate so that `probe` will show the program's next read. Throws HostUnusable. */
  async watch(): Promise<void> {
    if (!(await this.#runScript('watch')))
      throw new HostFault('HostUnusable', `${this.#file} cannot be watched. Check its folder and the disk.`);
  }

  /** The watcher gets a session of its own, because the program must pass even if the controller has gone. */
  async #runScript(verb: 'watch' | 'keep'): Promise<boolean> {
    const { gate, marker, record } = this.#place;
    const script = spawn('/bin/sh', [watchScript, verb, gate, marker, record], {
      cwd: '/',
      env: { PATH: '/usr/local/bin:/usr/bin:/bin' },
      detached: true,
      stdio: 'ignore',
    });
    const [code] = await once(script, 'exit').catch(() => []);
    return code === 0;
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
    if (this.#isLink || this.#isOpenFor(epoch)) return;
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
  async probe(someProcess: (passes: (pid: number) => boolean) => Promise<boolean>): Promise<GateView> {
    if (this.isShut)
      return { gate: (await someProcess(isWaiting)) ? 'waiting' : 'closed', isGateWatched: false };
    // The controller that opened the gate may have been killed before it had woken every reader.
    wake(`${this.#file}.was`);
    if (!this.#isLink) return { gate: 'open', isGateWatched: false };
    if (statSync(this.#file, { throwIfNoEntry: false })?.isFIFO() === true) {
      await this.#runScript('keep');
      return { gate: 'open', isGateWatched: true };
    }
    const readFile = join(dirname(this.#file), '.watched', `${basename(this.#file)}.read`);
    const gateReadId = attempt(() => readFileSync(readFile, 'utf8').trim());
    return { gate: 'open', isGateWatched: false, ...(gateReadId && { gateReadId }) };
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
