/** docs/kubernetes.md, as far as it can be tried without a cluster. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseFailoverGroup } from '../../crd/parse.ts';
import { root } from './manifests.ts';

const page = readFileSync(join(root, 'docs/kubernetes.md'), 'utf8');
const scripts = [...page.matchAll(/```sh\n([\s\S]*?)```/g)].map(([, script = '']) => script);

test('every block says where it is run, and a shell can read it', () => {
  assert.ok(scripts.length > 10);
  for (const script of scripts) {
    assert.match(script, /^# on (your machine|ct100)/);
    execFileSync('sh', ['-n'], { input: script });
  }
});

test('its sed makes of the example the same group with files in place of Secrets', () => {
  const line =
    scripts.flatMap((script) => script.split('\n')).find((text) => text.startsWith('sed -E')) ?? '';
  const [command = ''] = line.split(' > ');
  const text = execFileSync('sh', ['-c', command], {
    cwd: root,
    env: { ...process.env, PWD: '/x' },
    encoding: 'utf8',
  });
  const parsed = parseFailoverGroup(text, 'quantshift.yaml');
  assert.ok(parsed.ok, JSON.stringify(parsed));
  const { redis, ssh } = parsed.group.spec;
  const sources = [redis.auth?.passwordFrom, ssh?.privateKeyFrom, ssh?.knownHostsFrom];
  const files = ['password', 'ssh-key', 'known-hosts'].map((name) => join(root, 'secrets', name));
  assert.deepEqual(
    sources.map((source) => source?.file),
    files,
  );
});
