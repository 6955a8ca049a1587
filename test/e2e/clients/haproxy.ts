import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import type { Lab } from '../lab/lab.ts';

const page = join(import.meta.dirname, '../../../docs/clients.md');

/** The configuration that docs/clients.md has a reader use. */
function configuration(): string {
  const [, block] = /```haproxy\n([\s\S]*?)```/.exec(readFileSync(page, 'utf8')) ?? [];
  if (block === undefined) throw new Error('docs/clients.md has no configuration of HAProxy');
  return block;
}

/** Debian's HAProxy, where the controller is. */
export class HaProxy {
  readonly #lab: Lab;
  readonly #folder: string;
  #child: ChildProcess | undefined;

  constructor(lab: Lab, folder: string) {
    this.#lab = lab;
    this.#folder = folder;
  }

  start(): void {
    const file = join(this.#folder, 'haproxy.cfg');
    writeFileSync(file, configuration());
    const [command = '', ...args] = this.#lab.enter(['haproxy', '-db', '-f', file]);
    this.#child = spawn(command, args, { stdio: ['ignore', 'ignore', 'inherit'] });
    reapOnExit(this.#child);
  }

  end(): void {
    this.#child?.kill('SIGTERM');
  }
}
