import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { digestOf } from '../../../../../controller/adapters/hosts/local/local-rehearsal.ts';

test('a Git ref has the same hash after Git has packed it', async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-ref-'));
  context.after(() => rm(folder, { recursive: true }));
  const ref = join(folder, '.git/refs/heads/main');
  await mkdir(join(ref, '..'), { recursive: true });
  assert.equal(await digestOf(ref), null);
  await writeFile(ref, 'c0ffee\n');
  const loose = await digestOf(ref);
  await writeFile(join(folder, '.git/packed-refs'), 'bad refs/heads/main2\nc0ffee refs/heads/main\n');
  await rm(ref);
  assert.deepEqual([await digestOf(ref), await digestOf(`${ref}3`)], [loose, null]);
});
