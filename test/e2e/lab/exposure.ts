/** What an installation must not give away. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Lab } from './lab.ts';
import { shell } from './shell.ts';

/** The controller's key runs no shell command on that node, and starts no unit outside the group. */
export async function checkKeyIsConfined(lab: Lab, controller: string, node: string): Promise<void> {
  const ssh = 'ssh -i /etc/understudy/ssh-key -o UserKnownHostsFile=/etc/understudy/known-hosts';
  for (const args of ['id', 'understudy-node start quantshift 1 ssh.service'])
    assert.match(await shell(lab, controller, `${ssh} understudy@${lab.address(node)} ${args}`), /refused/);
}

const everythingShown = `cat /proc/[0-9]*/cmdline | tr '\\0' ' '
  journalctl --no-pager
  systemctl show '*.service' --no-pager
  cat /var/lib/understudy-controller/*.json 2>/dev/null || :`;

/** No command line, journal, unit or status has the password of Redis, the controller's key or one of `others`. */
export async function checkSecretsAreHidden(
  lab: Lab,
  controller: string,
  others: Readonly<Record<string, string>>,
): Promise<void> {
  const secrets = {
    'the password': readFileSync(lab.passwordFile, 'utf8').trim(),
    'the key': (await shell(lab, controller, 'sed -n 3p /etc/understudy/ssh-key')).slice(0, 40),
    ...others,
  };
  for (const node of [controller, 'n27', 'n28']) {
    const seen = await shell(lab, node, everythingShown);
    assert.ok(seen.length > 1_000);
    for (const [name, secret] of Object.entries(secrets))
      assert.ok(!seen.includes(secret), `${name} is to be seen on ${node}`);
  }
}
