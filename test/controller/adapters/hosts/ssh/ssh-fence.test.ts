import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { SshFence } from '../../../../../controller/adapters/hosts/ssh/ssh-fence.ts';
import { refused, unknown } from '../../../../../reconcilers/action.ts';
import { until } from '../../../../support/redis/until.ts';
import { type Arrival, newKey, type SshServer, say } from './ssh-server.ts';
import { startServer } from './ssh-stage.ts';

const stop = "'pct' 'stop' '100'";
const ask = "'pct' 'status' '100'";
const switchedOff = { kind: 'done', switchedOff: true };
const alreadyOff = { kind: 'done', switchedOff: false };
const start = "'pct' 'start' '100'";

function fenceAt(
  context: TestContext,
  server: SshServer,
  knownHosts = server.knownHosts,
  limitMs = 60_000,
  headStartMs = limitMs / 4,
): SshFence {
  const fence = new SshFence({
    login: server.login({ knownHosts }),
    command: ['pct', 'stop', '100'],
    confirm: { command: ['pct', 'status', '100'], stdout: 'status: stopped' },
    powerOn: ['pct', 'start', '100'],
    limitMs,
    headStartMs,
  });
  context.after(() => fence.close());
  return fence;
}

/** A hypervisor on which the node is off after so many questions, and what its stop command says. */
function hypervisor(questions: number, code = 0) {
  let left = questions;
  return async ({ command, channel }: Arrival) => {
    if (command === stop) return say(channel, '', code, code === 0 ? '' : 'CT 100 is locked\n');
    if (command !== ask) return say(channel, '', 127);
    left -= 1;
    say(channel, left < 0 ? 'status: stopped\n' : 'status: running\n');
  };
}

test('a command that fails is not the end: the node may be off already', async (context) => {
  const server = await startServer(context, { answer: hypervisor(0, 255) });
  assert.deepEqual(await fenceAt(context, server).powerOff(), alreadyOff);
});

test('whether the node is off is asked without switching anything', async (context) => {
  const server = await startServer(context, { answer: hypervisor(1) });
  const fence = fenceAt(context, server);
  assert.equal((await fence.isOff()).kind, 'refused');
  assert.deepEqual(await fence.isOff(), { kind: 'done' });
  assert.deepEqual(server.commands, [ask, ask]);
});

test('a node is switched on by its own command, and what that says when it fails is told', async (context) => {
  const server = await startServer(context, { answer: ({ channel }) => say(channel, '') });
  const fence = fenceAt(context, server);
  assert.deepEqual(await fence.powerOn(), { kind: 'done' });
  assert.deepEqual(server.commands, [start]);
  server.answer = ({ channel }) => say(channel, '', 255, 'CT 100 is locked\n');
  const outcome = await fence.powerOn();
  assert.ok(outcome.kind === 'refused', inspect(outcome));
  assert.match(outcome.message, /pct start 100: CT 100 is locked/);
});

test('a connection that is lost after the command is made again to ask', async (context) => {
  const server = await startServer(context);
  const device = hypervisor(1);
  server.answer = (arrival) => (arrival.command === stop ? server.cut() : device(arrival));
  assert.deepEqual(await fenceAt(context, server).powerOff(), switchedOff);
  assert.equal(server.logins, 2);
});

test('a machine whose key is another is told nothing', async (context) => {
  const server = await startServer(context);
  const knownHosts = `[127.0.0.1]:${server.port} ${newKey().public}\n`;
  const outcome = await fenceAt(context, server, knownHosts).powerOff();
  assert.ok(outcome.kind === 'refused', inspect(outcome));
  assert.match(outcome.message, /has another one/);
  assert.deepEqual(server.commands, []);
});

const name = (server: SshServer): string => `root@127.0.0.1:${server.port}`;
const running = 'pct status 100 says "status: running", not "status: stopped"';
const commandsAt = (server: SshServer): number => server.commands.filter((one) => one === stop).length;

test('the node counts as off when the confirmation says so, and not before', async (context) => {
  const server = await startServer(context, { answer: hypervisor(3) });
  assert.deepEqual(await fenceAt(context, server).powerOff(), switchedOff);
  assert.deepEqual(server.commands.slice(0, 5), [ask, stop, ask, ask, ask]);
  assert.equal(commandsAt(server), 1);
});

test('a machine that is off already is reported as such, and still gets the command', async (context) => {
  const server = await startServer(context, { answer: hypervisor(0) });
  assert.deepEqual(await fenceAt(context, server).powerOff(), alreadyOff);
  assert.deepEqual(server.commands.slice(0, 2), [ask, stop]);
});

test('a machine that goes off although the command fails is not reported as switched off', async (context) => {
  const server = await startServer(context, { answer: hypervisor(1, 255) });
  assert.deepEqual(await fenceAt(context, server).powerOff(), { kind: 'done' });
});

test('a first question that hangs or fails holds up no order, and claims no power-off', {
  timeout: 30_000,
}, async (context) => {
  for (const first of [() => undefined, ({ channel }: Arrival) => say(channel, '', 2, 'try again\n')]) {
    const server = await startServer(context);
    server.answer = (arrival) => (server.commands.length === 1 ? first : hypervisor(0))(arrival);
    const fence = fenceAt(context, server, server.knownHosts, 60_000, 100);
    assert.deepEqual([await fence.powerOff(), commandsAt(server)], [{ kind: 'done' }, 1]);
  }
});

test('no order is sent after the term has ended during the first question', async (context) => {
  const server = await startServer(context, { answer: hypervisor(1) });
  const outcome = await fenceAt(context, server).powerOff(() => (server.commands.length === 0 ? 5_000 : 0));
  assert.deepEqual([outcome.kind, server.commands], ['refused', [ask]]);
});

test('an order that the device turns down is refused in its words, without waiting', {
  timeout: 30_000,
}, async (context) => {
  const server = await startServer(context, { answer: hypervisor(1e9, 1) });
  const message = `${name(server)}: pct stop 100: CT 100 is locked; ${running}.`;
  assert.deepEqual(await fenceAt(context, server).powerOff(), refused('FenceNotConfirmed', message));
});

test('an order that succeeded without a confirmation may yet act', async (context) => {
  const server = await startServer(context, { answer: hypervisor(1e9) });
  const message = `${name(server)}: pct stop 100 succeeded, but was not confirmed within 2 s; ${running}.`;
  assert.deepEqual(await fenceAt(context, server, server.knownHosts, 2_000).powerOff(), unknown(message));
});

test('a command that never ends leaves it unknown, and has no exit code', async (context) => {
  const server = await startServer(context, { answer: () => undefined });
  const outcome = await fenceAt(context, server, server.knownHosts, 2_000).powerOff();
  assert.ok(outcome.kind === 'unknown', inspect(outcome));
  assert.doesNotMatch(outcome.message, /exit code/);
});

test('a slow command does not delay a confirmation', { timeout: 30_000 }, async (context) => {
  const server = await startServer(context, {
    answer: (arrival) => (arrival.command === stop ? undefined : hypervisor(0)(arrival)),
  });
  assert.deepEqual(await fenceAt(context, server).powerOff(), alreadyOff);
});

test('more than what was to be said is not off', async (context) => {
  const server = await startServer(context, {
    answer: ({ channel }) => say(channel, 'status: stopped\nstatus: running\n'),
  });
  assert.equal((await fenceAt(context, server).isOff()).kind, 'refused');
});

test('an error of the confirming command is neither on nor off, and no other command is quoted', async (context) => {
  const server = await startServer(context, {
    answer: ({ channel }) => say(channel, '', 2, 'no container 100\n'),
  });
  const fence = fenceAt(context, server);
  assert.deepEqual(
    await fence.isOff(),
    refused('FenceUnusable', `${name(server)}: pct status 100: no container 100.`),
  );
  server.answer = ({ channel }) => say(channel, 'status: running\n', 3);
  assert.deepEqual(await fence.isOff(), refused('FenceNotConfirmed', `${name(server)}: ${running}.`));
});

test('an order that could not be sent is refused, and is not sent later', async (context) => {
  const server = await startServer(context, { answer: hypervisor(0), turnedAway: 1 });
  const fence = fenceAt(context, server);
  assert.equal((await fence.powerOff()).kind, 'refused');
  await fence.isOff();
  assert.deepEqual(server.commands, [ask]);
});

test('a connection that died silently after a check does not fail the order', async (context) => {
  const server = await startServer(context, { answer: hypervisor(1) });
  const fence = fenceAt(context, server);
  await fence.isOff();
  server.freeze();
  assert.deepEqual(await fence.powerOff(), alreadyOff);
  assert.deepEqual([commandsAt(server), server.logins], [1, 2]);
});

test('no order is sent after the term has ended during the login', async (context) => {
  const server = await startServer(context, { answer: hypervisor(0) });
  const outcome = await fenceAt(context, server).powerOff(() => (server.attempts === 0 ? 5_000 : 0));
  assert.equal(outcome.kind, 'refused');
  assert.deepEqual(server.commands, []);
});

test('the end of the term does not end the wait for a confirmation', async (context) => {
  const server = await startServer(context, { answer: hypervisor(3) });
  const outcome = await fenceAt(context, server).powerOff(() => (server.commands.length < 3 ? 5_000 : 0));
  assert.deepEqual(outcome, switchedOff);
});

test('closing the fence ends an order that waits', { timeout: 30_000 }, async (context) => {
  const server = await startServer(context);
  const fence = fenceAt(context, server);
  server.answer = (arrival) => (arrival.command === stop ? fence.close() : hypervisor(1)(arrival));
  assert.equal((await fence.powerOff()).kind, 'unknown');
});

/** After its first routine check, a fence logs in once more, and keeps that connection. */
async function untilKept(fence: SshFence, server: SshServer): Promise<void> {
  await until('a check without a login', async () => {
    const { logins } = server;
    await fence.isOff('routine');
    return server.logins === logins;
  });
}

test('routine checks share a login, and each asks the device', async (context) => {
  const server = await startServer(context, { answer: hypervisor(1e9) });
  const fence = fenceAt(context, server);
  await untilKept(fence, server);
  const { logins } = server;
  for (let check = 0; check < 20; check += 1) assert.equal((await fence.isOff('routine')).kind, 'refused');
  server.answer = hypervisor(0);
  assert.deepEqual([await fence.isOff('routine'), server.logins], [{ kind: 'done' }, logins]);
});

test('a kept connection that has died carries no order, and fails no check', async (context) => {
  const server = await startServer(context, { answer: hypervisor(0) });
  const fence = fenceAt(context, server);
  await untilKept(fence, server);
  const { logins } = server;
  server.freeze();
  assert.deepEqual([await fence.powerOff(), await fence.isOff()], [alreadyOff, { kind: 'done' }]);
  assert.deepEqual([commandsAt(server), server.logins], [1, logins + 2]);
  assert.deepEqual(await fence.isOff('routine'), { kind: 'done' });
  await untilKept(fence, server);
  server.cut();
  assert.deepEqual(await fence.isOff('routine'), { kind: 'done' });
});

test('routine checks find a key that no longer works, and go on failing', async (context) => {
  const server = await startServer(context, { answer: hypervisor(0) });
  let login = server.login();
  const fence = new SshFence({
    login: { ...login, read: () => login.read() },
    command: ['pct', 'stop', '100'],
    confirm: { command: ['pct', 'status', '100'], stdout: 'status: stopped' },
    limitMs: 60_000,
    keepMs: 3_000,
  });
  context.after(() => fence.close());
  await untilKept(fence, server);
  login = server.login({ privateKey: newKey().private });
  await until('a check to fail', async () => (await fence.isOff('routine')).kind !== 'done', {
    everyMs: 200,
  });
  assert.match(inspect(await fence.isOff('routine')), /does not take the key/);
});

test('no connection is kept to a host that allows only one', async (context) => {
  const server = await startServer(context, { answer: hypervisor(0) });
  let [open, turnedAway] = [0, 0];
  const gate = createServer((socket) => {
    socket.on('error', () => undefined);
    if (open > 0) {
      turnedAway += 1;
      return void socket.destroy();
    }
    open += 1;
    const inner = connect(server.port, '127.0.0.1').on('error', () => undefined);
    socket.pipe(inner).pipe(socket);
    socket.on('close', () => {
      open -= 1;
      inner.destroy();
    });
  }).listen(0, '127.0.0.1');
  context.after(() => void gate.close());
  await once(gate, 'listening');
  const { port } = gate.address() as AddressInfo;
  const knownHosts = server.knownHosts.replace(String(server.port), String(port));
  const fence = new SshFence({
    login: { ...server.login({ knownHosts }), port },
    command: ['pct', 'stop', '100'],
    confirm: { command: ['pct', 'status', '100'], stdout: 'status: stopped' },
    limitMs: 60_000,
  });
  context.after(() => fence.close());
  for (let check = 0; check < 2; check += 1) {
    assert.deepEqual(await fence.isOff('routine'), { kind: 'done' });
    await until('the connection to close', async () => open === 0);
  }
  assert.deepEqual([(await fence.powerOff()).kind, turnedAway], ['done', 1]);
});
