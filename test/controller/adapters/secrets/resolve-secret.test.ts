import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  resolveSecret,
  validated,
  withoutNewline,
} from '../../../../controller/adapters/secrets/resolve-secret.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const file = '/run/credentials/other.service/redis-password';
const place = { field: 'spec.redis.auth.passwordFrom', isPassword: true };

test('a secret that systemd copies for the service is missing because that does not run', async () => {
  await assert.rejects(resolveSecret({ file }, place, { folder: '/', env: {} }), {
    message:
      /cannot be read \(ENOENT\)\. It exists only while .* runs\. To start that, run: systemctl start other\.service$/,
  });
});

test('a bad copy of a secret is corrected where systemd copied it from', () => {
  assert.throws(() => validated('', file, place), {
    message: /is empty: it is a copy\..*LoadCredential=.* run: systemctl restart other\.service$/,
  });
});

test('a command of a person reads it where systemd copies it from, while the service is stopped', async (t) => {
  const folder = temporaryFolder(t);
  const origin = join(folder, 'password');
  await writeFile(origin, 'geheim\n');
  const unit = `# /etc/systemd/system/understudy.service
[Service]
LoadCredential=ssh-key:/etc/understudy/ssh-key
LoadCredential=redis-password:/etc/old
# /etc/systemd/system/understudy.service.d/override.conf
LoadCredential=redis-password:${origin}
`;
  const asked: string[] = [];
  const unitText = async (service: string) => {
    asked.push(service);
    return unit;
  };
  const secret = await resolveSecret({ file }, place, { folder: '/', env: {}, unitText });
  assert.deepEqual([secret.reveal(), asked], ['geheim', ['other.service']]);
  const none = async () => Promise.reject(new Error('no systemd here'));
  await assert.rejects(resolveSecret({ file }, place, { folder: '/', env: {}, unitText: none }), {
    message: /exists only while other\.service runs/,
  });
});

test('blank lines around a secret are no part of it, but spaces on its line and further lines are', () => {
  for (const saved of [' a \n\n', ' a \r\n\r\n', ' a \n \t\n', ' a \r', '\r\n a '])
    assert.equal(withoutNewline(saved), ' a ');
  assert.equal(withoutNewline('\ufeffa\n\nb\n'), '\ufeffa\n\nb');
});
