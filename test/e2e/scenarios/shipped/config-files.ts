import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../../lab/lab.ts';
import { redisHosts } from '../../lab/lab-nodes.ts';
import { shell } from '../../lab/shell.ts';

const file = '/etc/redis/redis.conf';

/** The nodes' redis.conf as their administrator left it. The notes are files, so that they outlast a run with --keep. */
export class ConfigFiles {
  readonly #lab: Lab;

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  async watch(node: string): Promise<void> {
    writeFileSync(this.#note(node), await this.#describe(node));
  }

  async checkUntouched(): Promise<void> {
    for (const { alias: node } of redisHosts)
      if (existsSync(this.#note(node)) && this.#lab.isOn(node))
        assert.equal(
          await this.#describe(node),
          readFileSync(this.#note(node), 'utf8'),
          `${file} has changed on ${node}`,
        );
  }

  /** After an uninstallation, which may change the content only. */
  async release(node: string): Promise<void> {
    const [before] = readFileSync(this.#note(node), 'utf8').split('\n');
    assert.equal((await this.#describe(node)).split('\n')[0], before);
    rmSync(this.#note(node));
  }

  #note(node: string): string {
    return join(this.#lab.folder, `redis.conf of ${node}`);
  }

  #describe(node: string): Promise<string> {
    return shell(this.#lab, node, `stat -c '%F %a %U:%G' ${file}; sha256sum ${file}`);
  }
}
