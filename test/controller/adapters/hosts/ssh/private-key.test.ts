import assert from 'node:assert/strict';
import { test } from 'node:test';
import ssh2 from 'ssh2';
import { publicKeyOf } from '../../../../../controller/adapters/hosts/ssh/transport/private-key.ts';
import { Secret } from '../../../../../controller/ports/secret.ts';
import { newKey } from './ssh-server.ts';

const read = (text: string) => publicKeyOf(new Secret(text), '/etc/understudy/ssh-key');

test('a private key gives its public half, and what is none says what to give', () => {
  const pair = newKey();
  assert.equal(read(pair.private), pair.public.trim());
  const locked = ssh2.utils.generateKeyPairSync('ecdsa', {
    bits: 256,
    passphrase: 'open',
    cipher: 'aes256-cbc',
    rounds: 1,
  });
  for (const [text, advice] of [
    [pair.public, /public key\. Use the private key/],
    [locked.private, /passphrase\. .*a copy without one/],
    ['nothing of the kind', /no private key.*OpenSSH or PEM/],
  ] as const)
    assert.throws(() => read(text), { code: 'SecretUnavailable', message: advice });
});
