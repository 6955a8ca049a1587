import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { FileSecrets } from '../../../../controller/adapters/secrets/file-secrets.ts';
import { readRedisSecrets } from '../../../../controller/adapters/secrets/redis-secrets.ts';
import { Masker, Secret } from '../../../../controller/ports/secret.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';

const dayMs = 86_400_000;

test('the secrets of a deleted group are forgotten, and the previous password of another is not', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-secrets-'));
  t.after(() => rm(folder, { recursive: true }));
  let now = 0;
  const masker = new Masker(() => now);
  const secrets = new FileSecrets({ folder, env: {}, masker });
  t.after(() => secrets.close());
  const read = async (name: string, password: string): Promise<FailoverGroup> => {
    const spec = { redis: { auth: { passwordFrom: { file: name } } } };
    const group = { metadata: { name, uid: name }, spec } as FailoverGroup;
    await writeFile(join(folder, name), password);
    await readRedisSecrets(group, secrets);
    return group;
  };
  await read('gone', 'Zq9-first1');
  await read('kept', 'Zq9-former');
  const [gone, kept] = [await read('gone', 'Zq9-second'), await read('kept', 'Zq9-present')];
  for (; now <= 2 * dayMs; now += dayMs) secrets.keepOnly([kept]);
  assert.equal(
    masker.mask('Zq9-first1 Zq9-second Zq9-former Zq9-present'),
    'Zq9-first1 Zq9-second [redacted] [redacted]',
  );
  assert.deepEqual([secrets.version(gone), secrets.version(kept)], ['0', '1']);
});

test('a secret stays masked while another holder has it, and while it still turns up', () => {
  let now = 0;
  const [masker, one, other] = [new Masker(() => now), {}, {}];
  for (const holder of [one, other]) masker.add(new Secret('Zq9-shared'), holder);
  masker.add(new Secret('Zq9-repeated'), one);
  masker.add(new Secret('Zq9-for-good'));
  for (; now < 3 * dayMs; now += dayMs / 2) {
    masker.keepOnly(one, []);
    assert.equal(masker.mask('Zq9-repeated'), '[redacted]');
  }
  assert.equal(masker.mask('Zq9-shared Zq9-for-good'), '[redacted] [redacted]');
});
