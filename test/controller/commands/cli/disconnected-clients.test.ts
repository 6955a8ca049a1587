import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, test } from 'node:test';
import type { Redis } from 'ioredis';
import type { RedisServer } from '../../../support/redis/redis-server.ts';
import { GroupStage } from './group-stage.ts';

const patienceMs = 60_000;
/** Redis does not disconnect the clients of a primary that becomes a replica: idle ones would stay there for ever. */
let stage: GroupStage;

before(async () => {
  stage = await GroupStage.start({
    spec: '  failover: { unreachableAfterSeconds: 2, cooldownSeconds: 0 }\n',
  });
  await stage.runController();
});
after(() => stage.stop());

/** Resolves to the end of both: a program between two commands, and a subscriber. */
async function idleClients(server: RedisServer): Promise<{ readonly ended: Promise<unknown> }> {
  const clients: readonly Redis[] = [await server.admin(), await server.admin()];
  await clients[1]?.subscribe('orders');
  const signal = AbortSignal.timeout(patienceMs);
  return { ended: Promise.all(clients.map((client) => once(client, 'end', { signal }))) };
}

const untilSettled = (primary: string) =>
  stage.untilStatus(
    `the group to be ready with ${primary} as primary`,
    ({ currentPrimary, conditions }) =>
      currentPrimary === primary &&
      conditions?.some(({ type, status }) => type === 'Ready' && status === 'True'),
  );

test('a switchover disconnects the clients of the old primary', async () => {
  const { ended } = await idleClients(stage.pair.primary);
  assert.equal((await stage.command('switchover', 'b')).code, 0);
  await ended;
});

test('roles that are swapped by hand leave no client at the old primary', async () => {
  await untilSettled('b');
  const { primary: a, replica: b } = stage.pair;
  const { ended } = await idleClients(b);
  const [one, other] = [await a.admin(), await b.admin()];
  await one.replicaof('NO', 'ONE');
  await other.replicaof('127.0.0.1', a.port);
  await ended;
  await untilSettled('a');
  assert.equal((await stage.command('switchover', 'b')).code, 0);
});

test('an old primary that was only silent is demoted after the failover, and its clients are disconnected', async () => {
  await untilSettled('b');
  const { ended } = await idleClients(stage.pair.replica);
  await stage.pair.replica.kill('SIGSTOP');
  await stage.untilStatus('b to be missed', ({ conditions }) =>
    conditions?.some(({ type, reason }) => type === 'Ready' && reason === 'FencingMissing'),
  );
  assert.equal((await stage.command('confirm-off', 'b')).code, 0);
  await stage.untilStatus('a to take over', ({ currentPrimary }) => currentPrimary === 'a');
  await stage.pair.replica.kill('SIGCONT');
  await ended;
  await untilSettled('a');
});

test('an old primary that restarts as a primary is demoted, and the clients that came back to it are disconnected', async () => {
  await stage.pair.primary.kill('SIGKILL');
  await stage.untilStatus('b to take over', ({ currentPrimary }) => currentPrimary === 'b');
  stage.signalController('SIGSTOP');
  await stage.pair.primary.restart();
  const { ended } = await idleClients(stage.pair.primary);
  stage.signalController('SIGCONT');
  await ended;
  await untilSettled('b');
});
