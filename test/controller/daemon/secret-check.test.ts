import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { secretMismatch, secretReport } from '../../../controller/daemon/database/secret-check.ts';
import type { FailoverGroup } from '../../../crd/failover-group.ts';

const usual = { key: 'private key', password: 'hunter2', hook: 'https://example.org' };

/** The report of a machine with these files. */
async function reportOf(t: TestContext, files: Readonly<Record<string, string>>) {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-secrets-'));
  t.after(() => rm(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  const from = (name: string) => ({ file: join(folder, name) });
  const spec = {
    ssh: { privateKeyFrom: from('key') },
    redis: { auth: { passwordFrom: from('password') } },
    notify: [{ webhook: { urlFrom: from('hook') } }],
  };
  return secretReport({ spec } as unknown as FailoverGroup);
}

const { hook: _, ...withoutHook } = usual;
for (const [what, files, expected] of [
  ['the same secrets is fit', { ...usual, password: 'hunter2\n' }, /^undefined$/],
  ['another Redis password is reported', { ...usual, password: 'hunter3' }, /another password/],
  ["a sink's secret missing is reported", withoutHook, /cannot read spec\.notify\[0\]\.webhook\.urlFrom/],
  ['an SSH key of its own raises no false alarm', { ...usual, key: 'another key' }, /^undefined$/],
] as const)
  test(`a peer with ${what}`, async (t) => {
    const peer = await reportOf(t, files);
    assert.match(String(secretMismatch(await reportOf(t, usual), peer)), expected);
    assert.doesNotMatch(JSON.stringify(peer), /hunter/);
  });
