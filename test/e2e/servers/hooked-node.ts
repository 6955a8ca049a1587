/** A real server under the node script's hooks, which are called as systemd calls them. */
import assert from 'node:assert/strict';
import { mkdir, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type NodeProbe, parseProbe } from '../../../controller/adapters/hosts/ssh/node-probe.ts';
import { group, NodeStage } from '../../deploy/node-script/node-stage.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';

export const userOf = (node: string): string => `understudy-replica-${node}`;
const exitedCleanly = { SERVICE_RESULT: 'success', EXIT_CODE: 'exited', EXIT_STATUS: '0' };
const killed = { SERVICE_RESULT: 'signal', EXIT_CODE: 'killed', EXIT_STATUS: 'KILL' };

/** A pause of 1 s only moves the uptime and runs the file `at-UPTIME`, and the one to `end` stops the loop. One of 4 s lasts until `hold` is gone. */
const sleep = `#!/bin/sh
cd \${0%/*}/../state
case $1 in
  4) while [ -e hold ]; do /bin/sleep 0.05; done ;;
  1)
    IFS=. read -r up _ <../root/proc/uptime
    echo $((up += 1)).00 >../root/proc/uptime
    [ ! -e at-$up ] || . ./at-$up
    [ $up -lt "$(cat end)" ] || kill $PPID ;;
  *) /bin/sleep $1 ;;
esac
`;

export class HookedNode {
  readonly redis: RedisServer;
  readonly host: NodeStage;

  constructor(redis: RedisServer, host: NodeStage) {
    this.redis = redis;
    this.host = host;
  }

  static async around(
    t: { after(end: () => Promise<void>): void },
    redis: RedisServer,
    shell = ['dash'],
  ): Promise<HookedNode> {
    const host = await NodeStage.set(shell);
    t.after(() => host.strike());
    await host.useReal('redis-cli');
    await host.command('sleep', sleep);
    await host.put(`root/run/systemd/generator/understudy-redis-${group}.service`, '');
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
    await this.hook('after-redis-stop', how === 'clean' ? exitedCleanly : killed);
  }

  async start(more: readonly string[] = []): Promise<void> {
    const options = `root/run/understudy/${group}/redis-options`;
    await this.host.put(options, '');
    await this.hook('before-redis-start', {
      UNDERSTUDY_REDIS_OPENER: 'yes',
      UNDERSTUDY_REDIS_SERVER: this.redis.binary,
    });
    const [added = '', root = ''] = (await this.host.get(options))?.match(/(?<==).*/g) ?? [];
    this.redis.configRoot = root;
    await this.redis.start([...more, ...(added.match(/\S+/g) ?? [])]);
  }

  /** Runs what follows a start, from uptime 1000. */
  async runFor(seconds: number): Promise<void> {
    await this.host.uptime(1000);
    await this.host.put('state/end', String(1001 + seconds));
    await this.hook('after-redis-start');
  }

  async fenceAfter(seconds: number): Promise<unknown> {
    await this.runFor(seconds);
    return Object.values((await this.redis.call('CONFIG', 'GET', 'min-replicas-to-write')) as object).at(-1);
  }

  async probe(): Promise<NodeProbe> {
    const { stdout } = await this.host.run(['observe', group, 'redis.service']);
    return parseProbe(stdout.split('\n'), ['redis.service']) ?? assert.fail(stdout);
  }

  async admits(node: string): Promise<boolean> {
    await this.runFor(1);
    return String(await this.redis.call('ACL', 'LIST')).includes(`user ${userOf(node)} on `);
  }
}
