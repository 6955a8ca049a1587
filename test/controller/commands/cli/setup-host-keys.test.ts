import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { test } from 'node:test';
import { KnownHosts } from '../../../../controller/adapters/hosts/ssh/transport/known-hosts.ts';
import { withoutHost } from '../../../../controller/commands/cli/setup/secret-changes.ts';

const key = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'B'.repeat(43)}`;
const salt = Buffer.alloc(20);
const hashed = `|1|${salt.toString('base64')}|${createHmac('sha1', salt).update('ct100').digest('base64')}`;

test('a rebuilt host loses its old key in every form, and other hosts keep theirs', () => {
  for (const names of [['ct100', 'ct101'], [hashed, 'ct101'], ['ct100,ct101'], ['ct10?']]) {
    const text = names.map((name) => `${name} ${key}\n`).join('');
    const counts = (known: string) =>
      ['ct100', 'ct101'].map((host) => new KnownHosts(known).keysOf(host, 22).accepted.length);
    assert.deepEqual(counts(text), [1, 1], text);
    assert.deepEqual(counts(withoutHost(text, { host: 'ct100', port: 22 })), [0, 1], text);
  }
});
