/** A start record that another kind or release of server has filled does not keep this one from starting. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { group, verdict } from '../../deploy/node-script/node-stage.ts';
import { RedisServer } from '../../support/redis/redis-server.ts';
import { HookedNode, userOf } from './hooked-node.ts';

async function recorded(t: TestContext, lines: readonly string[]) {
  const server = await RedisServer.prepare({ password: 'secret' });
  t.after(() => server.stop());
  const machine = await HookedNode.around(t, server);
  const { host } = machine;
  const stdin = [`# ${server.configFile}`, ...lines, '', '', 'secret', ''].join('\n');
  const record = ['-', '-', '0', String(server.port), '-'];
  assert.equal(verdict(await host.run(['save-start', group, '1', ...record], { stdin })), 'done');
  const prepare = async (binary = server.binary) => {
    const env = { UNDERSTUDY_REDIS_SERVER: binary };
    const { stdout: log } = await host.run(['before-redis-start', group, server.configFile], { env });
    return { log, staged: (await host.get(`root/run/understudy-redis/${group}/own.conf`)) ?? '' };
  };
  return { server, machine, prepare };
}

test('Redis starts without the settings, values and ACL rules that it rejects, and the log names them', async (t) => {
  const { server, machine, prepare } = await recorded(t, [
    'replica-ignore-disk-write-errors "yes"',
    'future-pass "hidden"',
    'maxmemory-policy "future"',
    'appendonly "yes"',
    `user ${userOf('b')} on nopass futuredbs -@all +future +psync +config -config|future (%R~a +get)`,
  ]);
  const { log } = await prepare();
  for (const name of ['future-pass', 'maxmemory-policy', 'futuredbs', '\\+future'])
    assert.match(log, new RegExp(`without .*${name} .*/${group}/start/directives`));
  assert.doesNotMatch(log, /hidden|appendonly/);
  await machine.start();
  assert.equal(await server.info('aof_enabled'), '1');
  const users = String(await server.call('ACL', 'LIST'));
  assert.match(users, /replica-b on .*\+psync/);
  assert.doesNotMatch(users, /\+config/);
});

test('an ACL command that the server lacks is found although its line parses', async (t) => {
  const { prepare } = await recorded(t, ['loglevel "warning"', `user ${userOf('b')} on +future +psync`]);
  assert.match((await prepare()).staged, /replica-b on \+psync$/m);
});

test('nothing is left out when the trial start fails for another reason', async (t) => {
  const { machine, prepare } = await recorded(t, ['appendonly "yes"']);
  for (const failure of ['exit 1', 'echo FATAL CONFIG FILE ERROR']) {
    await machine.host.command('broken-server', `#!/bin/sh\n${failure}\n`);
    assert.match((await prepare('broken-server')).staged, /^appendonly "yes"$/m);
  }
});
