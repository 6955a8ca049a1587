import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { LoginBackoff } from '../../../../../controller/adapters/hosts/ssh/login-backoff.ts';
import { SshFence } from '../../../../../controller/adapters/hosts/ssh/ssh-fence.ts';
import { newKey, say } from './ssh-server.ts';
import { startServer } from './ssh-stage.ts';

/** Three fences on one hypervisor, which refuses their key until `authorize`. */
async function refusedFences(context: TestContext) {
  const server = await startServer(context, { answer: ({ channel }) => say(channel, 'stopped\n') });
  const time = { now: 0 };
  const backoff = new LoginBackoff(() => time.now);
  let login = server.login({ privateKey: newKey().private });
  const fenceOf = (id: string): SshFence => {
    const fence = new SshFence({
      login: { ...login, read: () => login.read() },
      command: ['stop', id],
      confirm: { command: ['status', id], stdout: 'stopped' },
      limitMs: 60_000,
      backoff,
    });
    context.after(() => fence.close());
    return fence;
  };
  const authorize = (): void => {
    login = server.login();
  };
  return { server, time, authorize, fences: [fenceOf('100'), fenceOf('101'), fenceOf('102')] as const };
}

test("checks and orders with a refused key stay below OpenSSH's lockout, and leave room for an operator", async (context) => {
  const { server, time, fences } = await refusedFences(context);
  await fences[0].isOff('routine');
  let [owedSeconds, mostSeconds] = [5, 5];
  for (time.now = 0; time.now < 60_000; time.now += 1_000) {
    const { attempts } = server;
    const orders = time.now < 20_000 ? [] : [fences[0].powerOff(), fences[1].isOff()];
    for (const outcome of await Promise.all([...orders, ...fences.map((fence) => fence.isOff('routine'))]))
      assert.match(outcome.kind === 'refused' ? outcome.message : '', /does not take the key/);
    owedSeconds += 5 * (server.attempts - attempts);
    mostSeconds = Math.max(mostSeconds, owedSeconds);
    owedSeconds = Math.max(0, owedSeconds - 1);
  }
  assert.ok(mostSeconds <= 10, `${mostSeconds} s of penalty`);
});

test('an order logs in at once after a refused check, and ends the backoff of all', async (context) => {
  const { server, authorize, fences } = await refusedFences(context);
  await fences[0].isOff('routine');
  authorize();
  assert.deepEqual([(await fences[1].isOff('routine')).kind, server.attempts], ['refused', 1]);
  assert.equal((await fences[0].powerOff()).kind, 'done');
  assert.deepEqual(await fences[1].isOff('routine'), { kind: 'done' });
});

test('routine checks find a key that was authorized meanwhile', async (context) => {
  const { time, authorize, fences } = await refusedFences(context);
  await fences[0].isOff('routine');
  authorize();
  time.now += 20_000;
  const outcomes = await Promise.all(fences.map((fence) => fence.isOff('routine')));
  assert.deepEqual(outcomes[0], { kind: 'done' });
  assert.deepEqual(await fences[2].isOff('routine'), { kind: 'done' });
});
