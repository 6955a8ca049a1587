import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import ssh2 from 'ssh2';
import { openSession } from '../../../../../controller/adapters/hosts/ssh/transport/open-session.ts';
import { publicKeyOf } from '../../../../../controller/adapters/hosts/ssh/transport/private-key.ts';
import { Secret } from '../../../../../controller/ports/secret.ts';

test('a PKCS#8 key is named as such, with the command that converts it', () => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  for (const encryption of [{}, { cipher: 'aes-256-cbc', passphrase: 'open' }]) {
    const pem = String(privateKey.export({ type: 'pkcs8', format: 'pem', ...encryption }));
    assert.throws(() => publicKeyOf(new Secret(pem), 'key'), /PKCS#8.*Convert a copy/);
  }
});

const servers: Readonly<Record<string, ssh2.Algorithms>> = {
  KexAlgorithms: { kex: ['diffie-hellman-group14-sha1'] },
  Ciphers: { cipher: ['aes256-cbc'] },
  MACs: { cipher: ['aes256-ctr'], hmac: ['hmac-md5'] },
};

for (const [setting, algorithms] of Object.entries(servers))
  test(`without common ${setting} the message names that setting, not the host key`, async (t) => {
    const pair = ssh2.utils.generateKeyPairSync('ecdsa', { bits: 256 });
    const server = new ssh2.Server({ hostKeys: [pair.private], algorithms }, (client) =>
      client.on('error', () => undefined),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    const { port } = server.address() as AddressInfo;
    const read = async () => ({
      privateKey: new Secret(pair.private),
      knownHosts: `[127.0.0.1]:${port} ${pair.public}`,
    });
    const places = { privateKey: 'key', knownHosts: 'known-hosts' };
    const result = await openSession({ host: '127.0.0.1', port, user: 'ops', read, places }, 30_000);
    assert.match(JSON.stringify(result), new RegExp(`unusable.*sshd_config, add \\S+ to ${setting}`));
  });
