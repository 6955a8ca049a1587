import assert from 'node:assert/strict';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { LocalHost } from '../../../../controller/adapters/hosts/local/local-host.ts';
import { RedisNode } from '../../../../controller/adapters/redis/redis-node.ts';
import { monotonicClock } from '../../../../controller/adapters/time/monotonic-clock.ts';
import { executeAction } from '../../../../controller/loop/execute/execute-action.ts';
import type { GroupNode, Reach } from '../../../../controller/ports/group-nodes.ts';
import { Secret } from '../../../../controller/ports/secret.ts';
import type { Outcome } from '../../../../reconcilers/action.ts';
import { includedDetail, unsavedDetail } from '../../../../reconcilers/plan/settings/config-files.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

async function folder(context: TestContext): Promise<string> {
  const made = temporaryFolder(context);
  return made;
}

/** The server as the node a, whose host is this machine. */
async function reachOf(context: TestContext, server: RedisServer): Promise<Reach> {
  const { host, port } = server;
  const redis = new RedisNode({
    host,
    port,
    password: new Secret(server.password),
    managedSettings: [],
    connectionName: 'understudy:test',
    // CONFIG REWRITE waits for the disk, which other tests keep busy.
    commandTimeoutMs: 10_000,
  });
  const machine = new LocalHost({ directory: await folder(context), units: [], redisUnit: 'none.service' });
  context.after(() => {
    redis.close();
    machine.close();
  });
  const node: GroupNode = { name: 'a', endpoint: { host, port }, redis, host: machine };
  return { nodes: new Map([['a', node]]), clock: monotonicClock(), commandTimeoutMs: 1_000 };
}

const persisted = (reach: Reach): Promise<Outcome> =>
  executeAction(reach, { kind: 'persistRole', node: 'a' }, { epoch: 1 });

test('a role that cannot be written to the config file is in force all the same, and the outcome says so', async (t) => {
  const server = await RedisServer.start();
  t.after(() => server.stop());
  const reach = await reachOf(t, server);
  // A folder that is not empty in the place of the file: not even root can write it.
  await rm(server.configFile);
  await mkdir(join(server.configFile, 'something'), { recursive: true });
  const view = await reach.nodes.get('a')?.redis.observe();
  assert.equal(view?.state === 'answers' ? view.configFile : undefined, server.configFile);
  const outcome = await persisted(reach);
  assert.equal(outcome.kind, 'done');
  assert.match(String(outcome.detail?.[unsavedDetail]), /Rewriting config file/);
  await rm(dirname(server.configFile), { recursive: true });
  const gone = await persisted(reach);
  assert.equal(gone.kind === 'done' && gone.detail?.errno, 'ENOENT');
});

test('a replicaof in an included file, which CONFIG REWRITE leaves there, is found where the node has a host', async (t) => {
  const included = join(await folder(t), 'role.conf');
  await writeFile(included, '# nothing yet\n');
  const server = await RedisServer.start({ settings: { include: included } });
  t.after(() => server.stop());
  const reach = await reachOf(t, server);
  assert.deepEqual(await persisted(reach), { kind: 'done' });
  await writeFile(included, 'replicaof 127.0.0.1 1\n');
  assert.deepEqual(await persisted(reach), {
    kind: 'done',
    detail: { [unsavedDetail]: 'replicaof 127.0.0.1 1', [includedDetail]: included },
  });
  await writeFile(included, 'replicaof no one\n');
  assert.deepEqual(await persisted(reach), { kind: 'done' });
});
