/** Checks two fences as a controller at rest does, until it is killed. It runs in the lab's controller namespace. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SshFence } from '../../../controller/adapters/hosts/ssh/ssh-fence.ts';
import type { Secret } from '../../../controller/ports/secret.ts';

const [root = '', host = '', keyFile = '', knownHostsFile = ''] = process.argv.slice(2);
const code: { SshFence: typeof SshFence; Secret: typeof Secret } = {
  ...(await import(join(root, 'controller/adapters/hosts/ssh/ssh-fence.ts'))),
  ...(await import(join(root, 'controller/ports/secret.ts'))),
};
const read = async () => ({
  privateKey: new code.Secret(readFileSync(keyFile, 'utf8')),
  knownHosts: readFileSync(knownHostsFile, 'utf8'),
});

for (const id of ['100', '101']) {
  const fence = new code.SshFence({
    login: {
      host,
      port: 22,
      user: 'root',
      read,
      places: { privateKey: keyFile, knownHosts: knownHostsFile },
    },
    command: ['pct', 'stop', id],
    confirm: { command: ['pct', 'status', id], stdout: 'status: stopped' },
    limitMs: 15_000,
  });
  const check = async (): Promise<void> => console.log(JSON.stringify(await fence.isOff('routine')));
  void check();
  setInterval(check, 30_000);
}
