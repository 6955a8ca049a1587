import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { freePort } from '../../support/redis/free-port.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RealGroup } from './real-group.ts';

/** Sends one command and collects the raw replies. */
function send(t: TestContext, port: number, command: string): { text: string; isClosed: boolean } {
  const client = { text: '', isClosed: false };
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  socket.on('data', (data) => {
    client.text += data;
  });
  socket.on('close', () => {
    client.isClosed = true;
  });
  socket.write(`${command}\r\n`);
  t.after(() => socket.destroy());
  return client;
}

async function repliesToBlocked(t: TestContext, group: RealGroup, node: RedisServer, demote: () => unknown) {
  const clients = ['BRPOP jobs 0', 'XREAD BLOCK 0 STREAMS events $'].map((line) => send(t, node.port, line));
  await group.until('both clients to block', async () => (await node.info('blocked_clients')) === '2');
  await demote();
  await group.until('both to be disconnected', () => clients.every(({ isClosed }) => isClosed));
  return clients.map(({ text }) => text);
}

test('a switchover disconnects blocked clients without an error', async (t) => {
  const group = await RealGroup.start(t);
  assert.deepEqual(await repliesToBlocked(t, group, group.a, () => group.command('switchover', 'b')), [
    '',
    '',
  ]);
});

test('the demotion of a second primary disconnects blocked clients without an error', async (t) => {
  const group = await RealGroup.start(t, { hosts: true });
  await group.killController();
  await group.b.call('REPLICAOF', 'NO', 'ONE');
  await group.a.fill(1, { replicas: 0 });
  assert.deepEqual(await repliesToBlocked(t, group, group.b, () => group.startController()), ['', '']);
});

test('a restarted controller publishes +switch-master, then +sdown and -sdown for the old primary', async (t) => {
  const group = await RealGroup.start(t, { hosts: true, spec: { failover: { mode: 'Manual' } } });
  const { a, b } = group;
  await group.killController();
  await a.kill();
  const port = await freePort();
  group.log = '';
  group.startController('--sentinel', `127.0.0.1:${port}`);
  await group.until('the controller to start', () => group.log.includes('started'));
  const client = send(t, port, 'PSUBSCRIBE *');
  const hears = (event: string) =>
    group.until(event, () => client.text.replace(/\r\n\$\d+\r\n/g, ' ').includes(event));
  await hears('psubscribe');
  await writeFile(group.file, (await readFile(group.file, 'utf8')).replace('primary: a', 'primary: b'));
  await hears(`+switch-master real 127.0.0.1 ${a.port} 127.0.0.1 ${b.port}`);
  const replica = `slave 127.0.0.1:${a.port} 127.0.0.1 ${a.port} @ real 127.0.0.1 ${b.port}`;
  await hears(`+sdown ${replica}`);
  await a.start();
  await hears(`-sdown ${replica}`);
  assert.deepEqual(client.text.match(/.sdown|.switch-master/g), ['+switch-master', '+sdown', '-sdown']);
});
