import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { group, type NodeStage, verdict } from '../../deploy/node-script/node-stage.ts';
import { Machine } from '../machine.ts';
import { releaseFile } from '../releases.ts';

export const startFolder = `var/lib/understudy/${group}/start`;
export const startRecords = {
  primary: 'understudy-replica-a - 1 6379 b=192.0.2.2:6379',
  standby: 'understudy-replica-b 192.0.2.1:6379 0 6379 a=192.0.2.1:6379',
} as const;

const configFile = '/etc/redis/redis.conf';
/** Its role and its password are outdated. */
const config = 'replicaof 192.0.2.9 6379\nrequirepass PREVIOUS-PASSWORD\nmasterauth PREVIOUS-PASSWORD\n';

/** Runs the start hook, and returns the options and directives that it hands to Redis. */
export async function hookOutput(stage: NodeStage): Promise<string> {
  await stage.put(`root${configFile}`, config);
  const { code, stderr } = await stage.run(['before-redis-start', group, configFile]);
  assert.deepEqual([code, stderr], [0, '']);
  const options = await stage.get(`root/run/understudy/${group}/redis-options`);
  const directives = await stage.get(`root/run/understudy-redis/${group}/own.conf`);
  assert.ok(options && directives, 'the hook has ignored the start record');
  return (options + directives).replaceAll(stage.root, '');
}

/** Has the script of the recorded node store each role across a password change, and saves how it then starts Redis. */
export async function recordStart(_root: string, release: string): Promise<void> {
  for (const [role, line] of Object.entries(startRecords)) {
    await using machine = await Machine.create();
    const { stage } = machine;
    machine.unpack(releaseFile(release, 'node.tar.gz'));
    await cp(join(stage.root, 'usr/local/lib/understudy/understudy-node'), stage.script);
    await stage.put(`root${configFile}`, config);
    for (const password of ['PREVIOUS-PASSWORD', 'REDIS-PASSWORD']) {
      const user = `user default on #${hash('sha256', password)} ~* &* +@all`;
      const stdin = `# ${configFile}\nmaxmemory "1048576"\n${user}\n\n\n${password}\n`;
      assert.equal(
        verdict(await stage.run(['save-start', group, '4', ...line.split(' ')], { stdin })),
        'done',
      );
    }
    await cp(join(stage.root, startFolder), releaseFile(release, 'start', role), { recursive: true });
    await writeFile(releaseFile(release, 'start', `${role}.txt`), await hookOutput(stage));
  }
}
