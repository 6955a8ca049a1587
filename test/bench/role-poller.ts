import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { reapOnExit } from '../../controller/commands/demo/reap-on-exit.ts';
import type { RedisServer } from '../support/redis/redis-server.ts';

type PollerMessage = { kind: 'watching' } | { kind: 'promoted'; at: number };

/** Notices from outside, in its own process, when a replica becomes a primary. So no contender has to be believed. */
export class RolePoller {
  readonly #child: ChildProcess;
  /** Resolves with the monotonic time, in ms, at which the server first said that it is a primary. */
  readonly promotedAt: Promise<number>;

  private constructor(child: ChildProcess, promotedAt: Promise<number>) {
    this.#child = child;
    this.promotedAt = promotedAt;
  }

  /** Resolves once polling has started. */
  static async start(server: RedisServer): Promise<RolePoller> {
    const child = fork(join(import.meta.dirname, 'role-poller-process.ts'));
    reapOnExit(child);
    const seen = (kind: PollerMessage['kind']) =>
      new Promise<PollerMessage>((resolve, reject) => {
        child.on('message', (message: PollerMessage) => message.kind === kind && resolve(message));
        child.once('exit', () => reject(new Error('the role watch ended early')));
      });
    const promotedAt = seen('promoted').then((message) =>
      message.kind === 'promoted' ? message.at : Number.NaN,
    );
    // There may be no waiter if the poller is closed before any promotion.
    promotedAt.catch(() => {});
    const polling = seen('watching');
    child.send(server.address);
    await polling;
    return new RolePoller(child, promotedAt);
  }

  async close(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const exited = new Promise((resolve) => this.#child.once('exit', resolve));
    this.#child.kill('SIGKILL');
    await exited;
  }
}
