import { fork } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import { ControllerProcess } from '../../support/controller/controller-process.ts';
import type { FromWorld, ToController, ToWorld } from './world-messages.ts';

/** The process that plays the nodes. */
export class WorldProcess {
  readonly #child = fork(join(import.meta.dirname, 'world-process.ts'));
  readonly news = new EventEmitter<{ message: [FromWorld] }>();

  constructor() {
    reapOnExit(this.#child);
    this.#child.on('message', (message: FromWorld) => this.news.emit('message', message));
  }

  send(message: ToWorld): void {
    this.#child.send(message);
  }

  /** Sends a message, and waits for the first reply of that kind. */
  async ask<K extends FromWorld['kind']>(
    message: ToWorld,
    kind: K,
  ): Promise<Extract<FromWorld, { kind: K }>> {
    const answer = this.next(kind);
    this.send(message);
    return answer;
  }

  next<K extends FromWorld['kind']>(kind: K): Promise<Extract<FromWorld, { kind: K }>> {
    return new Promise((resolve, reject) => {
      const take = (message: FromWorld): void => {
        if (message.kind !== kind) return;
        this.news.off('message', take);
        resolve(message as Extract<FromWorld, { kind: K }>);
      };
      this.news.on('message', take);
      this.#child.once('exit', () => reject(new Error('the process that plays the nodes has ended')));
    });
  }

  async stop(): Promise<void> {
    if (this.#child.kill('SIGTERM')) await once(this.#child, 'exit');
  }
}

/** The controller under measurement: a process of its own, so that what it costs is its own. */
export class ControllerUnderLoad extends ControllerProcess {
  constructor(logFile: string) {
    const flags = ['--max-semi-space-size=16', '--import', join(import.meta.dirname, 'heap-flags.ts')];
    const command = [process.execPath, ...flags, join(import.meta.dirname, 'controller-process.ts')];
    super([], { command, logFile, spawn: { stdio: ['ignore', 'pipe', 'pipe', 'ipc'] } });
  }

  send(message: ToController): void {
    this.child.send(message);
  }
}
