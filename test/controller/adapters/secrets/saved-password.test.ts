import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { FileSecrets } from '../../../../controller/adapters/secrets/file-secrets.ts';
import { passwordFindings, readRedisSecrets } from '../../../../controller/adapters/secrets/redis-secrets.ts';
import { closeNodes, connectNodes } from '../../../../controller/commands/operations/connect-nodes.ts';
import { parseFailoverGroup } from '../../../../crd/parse.ts';
import { freePort } from '../../../support/redis/free-port.ts';
import { RedisServer } from '../../../support/redis/redis-server.ts';

async function staged(t: TestContext, content: string, ports: readonly number[] = [1, 2]) {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-password-'));
  const secrets = new FileSecrets({ folder, env: {} });
  t.after(() => {
    secrets.close();
    return rm(folder, { recursive: true });
  });
  const file = join(folder, 'password');
  await writeFile(file, content);
  const nodes = ports.map((port, at) => ({ name: `n${at}`, redis: { host: '127.0.0.1', port } }));
  const spec = { primary: 'n0', nodes, redis: { auth: { passwordFrom: { file } } } };
  const document = {
    apiVersion: 'understudy.dev/v1alpha1',
    kind: 'FailoverGroup',
    metadata: { name: 'g' },
    spec,
  };
  const parsed = parseFailoverGroup(JSON.stringify(document), 'group.yaml');
  assert.ok(parsed.ok);
  return { file, secrets, group: parsed.group };
}

const utf16 = (): Buffer => Buffer.from('\ufeffgrün-42\r\n', 'utf16le');

for (const [how, content, warnings] of [
  ['with a byte order mark', '\ufeffgrün-42\r\n', 0],
  ['as UTF-16LE', utf16(), 0],
  ['as UTF-16BE', utf16().swap16(), 0],
  ['with a trailing space', 'grün-42 \n', 1],
  ['with a leading no-break space', '\u00a0grün-42', 1],
] as const)
  test(`a password saved again ${how} is not rotated`, async (t) => {
    const { file, secrets, group } = await staged(t, 'grün-42\n');
    const state = async (): Promise<unknown> => {
      const { password, formerPasswords } = await readRedisSecrets(group, secrets);
      return [password?.reveal(), formerPasswords.length, passwordFindings(group, secrets).length];
    };
    assert.deepEqual(await state(), ['grün-42', 0, 0]);
    await writeFile(file, content);
    assert.deepEqual(await state(), ['grün-42', 0, warnings]);
    await writeFile(file, 'blau-43');
    assert.deepEqual(await state(), ['blau-43', 1, 0]);
  });

test('a new process logs in with the spelling that the servers know', async (t) => {
  const server = await RedisServer.start();
  const admin = await server.admin();
  t.after(() => {
    admin.disconnect();
    return server.stop();
  });
  for (const [saved, real] of [
    ['pw-42 ', 'pw-42'],
    ['pw-42 ', 'pw-42 '],
    ['\ufeffpw-42', 'pw-42'],
    ['\ufeffpw-42', '\ufeffpw-42'],
  ] as const) {
    await admin.config('SET', 'requirepass', real);
    const nodes = await connectNodes(await staged(t, saved, [server.port, await freePort()]), {
      commandTimeoutMs: 30_000,
    });
    const client = nodes[0]?.direct?.();
    const answer = await client?.callBuffer('PING').catch(String);
    client?.disconnect();
    closeNodes(nodes);
    assert.equal(String(answer), 'PONG');
  }
});
