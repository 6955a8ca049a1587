/** A real server under the node script's hooks, which are called as systemd calls them. */
import assert from 'node:assert/strict';
import { mkdir, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { group, NodeStage } from '../../deploy/node-script/node-stage.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';

export const userOf = (node: string): string => `understudy-replica-${node}`;
const exitedInOrder = { SERVICE_RESULT: 'success', EXIT_CODE: 'exited', EXIT_STATUS: '0' };
const killed = { SERVICE_RESULT: 'signal', EXIT_CODE: 'killed', EXIT_STATUS: 'KILL' };

/** A loop's second pause ends it, so it runs one round. Longer pauses last until the file `hold` is gone. */
const sleep = `#!/bin/sh
state=\${0%/*}/../state
if [ "$1" != 1 ]; then while [ -e "$state/hold" ]; do /bin/sleep 0.05; done
elif rm "$state/paused" 2>/dev/null; then kill $PPID
else : >"$state/paused"; fi
`;

export class HookedNode {
  readonly redis: RedisServer;
  readonly host: NodeStage;

  constructor(redis: RedisServer, host: NodeStage) {
    this.redis = redis;
    this.host = host;
  }

  static async around(t: TestContext, redis: RedisServer, shell = ['dash']): Promise<HookedNode> {
    const host = await NodeStage.set(shell);
    t.after(() => host.strike());
    await host.useReal('redis-cli');
    await host.command('sleep', sleep);
    const inside = join(host.root, redis.directory);
    await mkdir(dirname(inside), { recursive: true });
    await symlink(redis.directory, inside);
    return new HookedNode(redis, host);
  }

  async hook(verb: string, env: Readonly<Record<string, string>> = {}): Promise<void> {
    // The script's limit of 1 s for a command is too short on a busy machine.
    const patient = { ...env, redis_seconds: '30' };
    const { stderr } = await this.host.run([verb, group, this.redis.configFile], { env: patient });
    assert.equal(stderr, '');
  }

  async stop(how: 'clean' | 'killed' = 'clean'): Promise<void> {
    await this.hook('before-redis-stop');
    await this.redis.kill(how === 'clean' ? 'SIGTERM' : 'SIGKILL');
    await this.hook('after-redis-stop', how === 'clean' ? exitedInOrder : killed);
  }

  async start(more: readonly string[] = []): Promise<void> {
    const options = `root/run/understudy/${group}/redis-options`;
    await this.host.put(options, '');
    await this.hook('before-redis-start', { UNDERSTUDY_REDIS_SERVER: this.redis.binary });
    const [added = '', root = ''] = (await this.host.get(options))?.match(/(?<==).*/g) ?? [];
    this.redis.configRoot = root;
    await this.redis.start([...more, ...(added.match(/\S+/g) ?? [])]);
  }

  async admits(node: string): Promise<boolean> {
    await this.hook('after-redis-start');
    return String(await this.redis.call('ACL', 'LIST')).includes(`user ${userOf(node)} on `);
  }
}
