import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sshLogins } from '../../../../../controller/adapters/hosts/ssh/transport/connect-ssh.ts';
import { openSession } from '../../../../../controller/adapters/hosts/ssh/transport/open-session.ts';
import type { FailoverGroup } from '../../../../../crd/failover-group.ts';
import { newKey } from './ssh-server.ts';
import { startServer } from './ssh-stage.ts';

const setup = /run: understudy setup --group shop$/;
const keyscan = /: ssh-keyscan -p \d+ 127\.0\.0\.1$/;

for (const [key, of, folder, advice] of [
  ['an unknown', 'node', '/etc/understudy', setup],
  ['an unknown', 'fence', '/etc/understudy', setup],
  ['a changed', 'node', '/etc/understudy', setup],
  ['a changed', 'fence', '/etc/understudy', keyscan],
  ['an unknown', 'node', '/home/anna', keyscan],
  ['a changed', 'node', '/home/anna', keyscan],
] as const)
  test(`${key} host key of a ${of}, with the keys in ${folder}, leads to ${advice === setup ? 'setup' : 'ssh-keyscan'}`, async (context) => {
    const server = await startServer(context);
    const knownHosts = key === 'an unknown' ? '' : `[127.0.0.1]:${server.port} ${newKey().public}\n`;
    const { read, host, port, user } = server.login({ knownHosts });
    const ssh = {
      privateKeyFrom: { file: `${folder}/key` },
      knownHostsFrom: { file: `${folder}/known-hosts` },
    };
    const nodes = [{ name: 'a', ssh: { host: of === 'node' ? host : 'a', port, user } }];
    const group = { metadata: { name: 'shop' }, spec: { ssh, nodes } } as FailoverGroup;
    const login = sshLogins(group, { read: () => assert.fail('no file is read') })({ host, port, user });
    const opened = await openSession({ ...login, read });
    assert.ok('detail' in opened);
    assert.match(opened.detail, advice);
  });
