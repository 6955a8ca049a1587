import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { containerScript } from '../../../controller/adapters/hosts/ssh/container-report.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const cases = [
  ['no other group', '6379', {}, '6379'],
  ['an installed group', '6379', { 'etc/understudy/cache.conf': 'unit a.service\nport 6380\n' }, '6379,6380'],
  ['a group with a lease', '6379', { 'run/understudy/cache/terms': '5 2 6381 - a.service\n' }, '6379,6381'],
  ['a node that does not know its own port', '-', { 'etc/understudy/cache.conf': 'port 6380\n' }, '-,6380'],
] as const;

for (const [what, own, files, expected] of cases)
  test(`with ${what}, a Redis on the ports ${expected} is not stopped with a program`, async (t) => {
    const root = temporaryFolder(t);
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, name)), { recursive: true });
      writeFileSync(join(root, name), text);
    }
    const input = await containerScript(`root=${root}; expect_redis '' ${own} network; echo "$group_redis"`);
    assert.equal(execFileSync('sh', { input, encoding: 'utf8' }), `${expected} network\n`);
  });
