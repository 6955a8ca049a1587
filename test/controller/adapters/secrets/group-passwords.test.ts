import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { FileSecrets } from '../../../../controller/adapters/secrets/file-secrets.ts';
import { readRedisSecrets } from '../../../../controller/adapters/secrets/redis-secrets.ts';
import type { SecretSource } from '../../../../crd/failover-group.ts';
import { parseFailoverGroup } from '../../../../crd/parse.ts';

function staged(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'understudy-passwords-'));
  context.after(() => rmSync(folder, { recursive: true }));
  const file = (name: string, password: string): SecretSource => {
    writeFileSync(join(folder, name), password);
    return { file: join(folder, name) };
  };
  /** A new process. The function that it returns reports what a group's servers are offered. */
  const start = (env: Record<string, string> = {}) => {
    const secrets = new FileSecrets({ folder, env }, folder);
    context.after(() => secrets.close());
    return async (passwordFrom: SecretSource, name = 'one', ports = [1, 2]): Promise<unknown> => {
      const nodes = ports.map((port, at) => ({ name: `n${at}`, redis: { host: '127.0.0.1', port } }));
      const spec = { primary: 'n0', nodes, redis: { auth: { passwordFrom } } };
      const document = {
        apiVersion: 'understudy.dev/v1alpha1',
        kind: 'FailoverGroup',
        metadata: { name },
        spec,
      };
      const parsed = parseFailoverGroup(JSON.stringify(document), 'group.yaml');
      assert.ok(parsed.ok);
      const { password, formerPasswords } = await readRedisSecrets(parsed.group, secrets);
      return [password, ...formerPasswords].map((one) => one?.reveal());
    };
  };
  return { file, start };
}

test('a group keeps its passwords through files, variables and restarts', async (context) => {
  const { file, start } = staged(context);
  const offered = start({ PASSWORD: 'two' });
  await offered(file('first', 'one'));
  assert.deepEqual(await offered({ env: 'PASSWORD' }), ['two', 'one']);
  assert.deepEqual(await start({ PASSWORD: 'three' })({ env: 'PASSWORD' }), ['three', 'two', 'one']);
  assert.deepEqual(await start()(file('second', 'four')), ['four', 'three', 'two', 'one']);
});

test('four previous passwords are kept, and the current one is none of them', async (context) => {
  const { file, start } = staged(context);
  const offered = start();
  for (const password of ['1', '2', '3', '2', '4', '5']) await offered(file('first', password));
  assert.deepEqual(await offered(file('first', '6')), ['6', '5', '4', '2', '3']);
});

test('white space alone is no new password, in another file or process either', async (context) => {
  const { file, start } = staged(context);
  await start()(file('first', 'one'));
  assert.deepEqual(await start()(file('second', 'one ')), ['one']);
});

test('groups that share a source get only the passwords that it had while they named it', async (context) => {
  const { file, start } = staged(context);
  const offered = start();
  await offered(file('shared', 'one'), 'moves');
  await offered(file('shared', 'one'), 'stays', [3, 4]);
  assert.deepEqual(await offered(file('own', 'two'), 'moves'), ['two', 'one']);
  assert.deepEqual(await offered(file('shared', 'three'), 'stays', [3, 4]), ['three', 'one']);
  assert.deepEqual(await offered(file('own', 'two'), 'moves'), ['two', 'one']);
  assert.deepEqual(await offered(file('shared', 'three'), 'joins', [5, 6]), ['three']);
});

test('a replaced node keeps the passwords, and other servers under the same name get none', async (context) => {
  const { file, start } = staged(context);
  await start()(file('first', 'one'));
  assert.deepEqual(await start()(file('second', 'two'), 'one', [1, 3]), ['two', 'one']);
  assert.deepEqual(await start()(file('third', 'three'), 'one', [4, 5]), ['three']);
});
