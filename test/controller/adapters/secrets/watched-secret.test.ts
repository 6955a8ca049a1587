import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WatchedSecret } from '../../../../controller/adapters/secrets/watched-secret.ts';
import { Secret } from '../../../../controller/ports/secret.ts';

test('a text that cannot be the secret counts as a change, and replaces no value', () => {
  const secret = new WatchedSecret('one', true);
  assert.equal(secret.note('one'), false);
  assert.equal(secret.note('ENC[AES256_GCM,data:Zm9v]'), true);
  assert.equal(secret.note('{{ .password }}'), false);
  assert.equal(secret.note('one '), true);
  assert.equal(secret.valueFor(new Secret('one ')).current.reveal(), 'one');
  secret.note('');
  secret.note('two');
  assert.equal(secret.changes, 4);
});

test('a key has several lines, and a password has not', () => {
  const key = '-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNzaC1rZXk\n-----END OPENSSH PRIVATE KEY-----';
  assert.equal(new WatchedSecret(undefined, false).note(key), true);
  assert.equal(new WatchedSecret(undefined, true).note(key), false);
});
