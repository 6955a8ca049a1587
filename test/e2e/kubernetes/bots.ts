import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { LocalHost } from '../../../controller/adapters/hosts/local/local-host.ts';
import type { RedisStage } from '../../support/redis/redis-stage.ts';

export const botUnit = 'bot.service';

/** A unit on each host of a stage; a lock shows whether two ever ran at once. */
export class Bots {
  readonly #stage: RedisStage;
  readonly #twoFile: string;

  constructor(stage: RedisStage) {
    this.#stage = stage;
    this.#twoFile = join(stage.folder, 'two-at-once');
    // The kernel gives the lock to one at a time, and takes it back when its holder ends.
    const run = `flock -n ${join(stage.folder, 'bot.lock')} sleep 1000 || touch ${this.#twoFile}; exec sleep 1000`;
    stage.addUnit(botUnit, () => `/bin/sh -c "${run}"`, ['Restart=no']);
  }

  directory(node: string): string {
    return this.#stage.hostDirectory(node);
  }

  async probe(): Promise<{ readonly on: readonly string[]; readonly everTwo: boolean }> {
    const on: string[] = [];
    for (const { name } of this.#stage.nodes) {
      const host = new LocalHost({
        directory: this.directory(name),
        units: [botUnit],
        redisUnit: 'redis-server.service',
      });
      const view = await host.observe();
      host.close();
      const unit = view.state === 'answers' ? view.units[0] : undefined;
      if (unit?.state === 'running') on.push(name);
    }
    return { on, everTwo: existsSync(this.#twoFile) };
  }
}
