import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import type { Lab } from '../lab/lab.ts';
import { findNode } from '../lab/lab-nodes.ts';
import type { AddressRecord } from './address-verdict.ts';

/** Asks the network all the time which host has an address, as the machines of its clients do. */
export class WhoAnswers {
  readonly #child: ChildProcess;
  readonly #ip: string;
  readonly #answers: { atMs: number; node: string }[] = [];

  constructor(lab: Lab, ip: string) {
    this.#ip = ip;
    const program = join(import.meta.dirname, 'who-answers.pl');
    const [command = '', ...args] = lab.enter(['perl', program, 'br0', ip]);
    this.#child = spawn(command, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    reapOnExit(this.#child);
    if (this.#child.stdout !== null)
      createInterface({ input: this.#child.stdout }).on('line', (line) => {
        const [atMs, mac = ''] = line.split(' ');
        // The lab gives each host its number as the last part, in hex.
        const node = findNode(String(Number.parseInt(mac.slice(-2), 16))).alias;
        this.#answers.push({ atMs: Number(atMs), node });
      });
  }

  /** Everything until now. */
  get record(): AddressRecord {
    return { ip: this.#ip, answers: [...this.#answers], untilMs: Date.now() };
  }

  end(): void {
    this.#child.kill();
  }
}
