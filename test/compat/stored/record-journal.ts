import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { group, verdict } from '../../deploy/node-script/node-stage.ts';
import { importFrom } from '../../docs/reference/extract/source-tree.ts';
import { HookedNode, userOf } from '../../e2e/servers/hooked-node.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { releaseFile } from '../releases.ts';
import { startFolder } from './record-start.ts';

export const journalServer = {
  password: 'REDIS-PASSWORD',
  save: '3600 1',
  settings: { 'repl-diskless-sync-delay': '0' },
};

/** Has the node script of the release in `root` see a replica promoted, restarted and replaced, and saves how the release read that. */
export async function recordJournal(root: string, release: string): Promise<void> {
  const { NodeScript } = await importFrom<
    typeof import('../../../controller/adapters/hosts/ssh/node-script.ts')
  >(root, 'controller/adapters/hosts/ssh/node-script.ts');
  type Parse = typeof import('../../../controller/adapters/hosts/ssh/node-probe.ts').parseProbe;
  const ssh = 'controller/adapters/hosts/ssh';
  // Until 0.5.0, the file and its function had other names.
  const parseProbe = existsSync(join(root, ssh, 'node-look.ts'))
    ? (await importFrom<{ nodeLook: Parse }>(root, `${ssh}/node-look.ts`)).nodeLook
    : (await importFrom<{ parseProbe: Parse }>(root, `${ssh}/node-probe.ts`)).parseProbe;
  await using cleanup = new AsyncDisposableStack();
  const a = cleanup.adopt(await RedisServer.start(journalServer), (server) => server.stop());
  const b = cleanup.adopt(await RedisServer.start({ ...journalServer, replicaOf: a.endpoint }), (server) =>
    server.stop(),
  );
  await b.untilLinked();
  await a.fill(10);
  const node = await HookedNode.around({ after: (end) => cleanup.defer(end) }, b);
  const { host } = node;
  await writeFile(host.script, (await NodeScript.read()).text);

  const mark = `understudy-group-${'1'.repeat(16)}-${'b'.repeat(8)}:`;
  await b.call('CONFIG', 'SET', 'masteruser', userOf('b'), 'masterauth', mark + b.password);
  const user = `user default on #${hash('sha256', b.password)} ~* &* +@all`;
  const stdin = `#\n# mark ${userOf('b')} ${mark}\n${user}\n\n\n${b.password}\n`;
  const primary = `${a.host}:${a.port}`;
  const record = [userOf('b'), primary, '0', String(b.port), `a=${primary}`];
  assert.equal(verdict(await host.run(['save-start', group, '4', ...record], { stdin })), 'done');
  await b.call('REPLICAOF', 'NO', 'ONE');
  await node.stop();
  await node.start();
  await node.runFor(1);
  assert.equal(verdict(await host.run(['assign-standby', group, '5', 'redis.service'])), 'done');

  const { stdout } = await host.run(['observe', group, 'redis.service']);
  const { assignment, journal } = parseProbe(stdout.split('\n'), ['redis.service']) ?? assert.fail(stdout);
  assert.deepEqual(
    journal?.map(({ event }) => event),
    ['promotion', 'stop', 'start'],
  );
  await cp(join(host.root, startFolder), releaseFile(release, 'journal', 'start'), { recursive: true });
  const probe = JSON.stringify({ assignment, journal }, undefined, 2);
  await writeFile(releaseFile(release, 'journal', 'probe.json'), `${probe}\n`);
}
