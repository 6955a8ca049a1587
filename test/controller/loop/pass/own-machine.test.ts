import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { hostname, networkInterfaces } from 'node:os';
import { test } from 'node:test';
import { isOwnMachine } from '../../../../controller/loop/pass/own-machine.ts';

test('loopback and addresses of other machines are not this machine', async () => {
  for (const host of ['127.0.0.1', '::1', 'localhost', '192.0.2.1', 'no-such-host.invalid'])
    assert.equal(await isOwnMachine(host), false, host);
});

test('its own name and its own addresses are', async () => {
  assert.equal(await isOwnMachine(hostname()), true);
  const own = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  // A link-local address is none without the name of its interface.
  for (const { address, internal, family } of own)
    if (!internal && family === 'IPv4') assert.equal(await isOwnMachine(address), true, address);
});

test('where every address can be listened on (ip_nonlocal_bind), those of others are still theirs', () => {
  const module = JSON.stringify(new URL('../../../../controller/loop/pass/own-machine.ts', import.meta.url));
  const program = `import { isOwnMachine } from ${module}; console.log(await isOwnMachine('192.0.2.1'));`;
  const inside = 'echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind && exec "$0" --input-type=module -e "$1"';
  // A network of its own, so that no setting of this machine changes.
  const own = process.getuid?.() === 0 ? [] : ['--map-root-user'];
  const args = [...own, '--net', 'sh', '-c', inside, process.execPath, program];
  assert.equal(execFileSync('unshare', args, { encoding: 'utf8' }), 'false\n');
});
