import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import type { SshHost } from '../../../../../controller/adapters/hosts/ssh/ssh-host.ts';
import { group, NodeStage } from '../../../../deploy/node-script/node-stage.ts';
import { isRunning, killAndWait } from '../../../../support/kill.ts';
import { until } from '../../../../support/redis/until.ts';
import { forcedNode } from './forced-node.ts';
import { hostAt, startServer } from './ssh-stage.ts';

const units = ['bot.service', 'second.service'];
const redis = 'redis-server.service';

/** A host with the script installed. Each command that comes is one call of sudo. */
async function installedHost(context: TestContext) {
  const stage = await NodeStage.set(['sh']);
  context.after(() => stage.strike());
  await stage.command('sleep', '#!/bin/sh\nexec /bin/sleep "$@"\n');
  const allowed = [`redis-unit ${redis}`, ...units.map((unit) => `unit ${unit}`)];
  await stage.put(`root/etc/understudy/${group}.conf`, `${allowed.join('\n')}\n`);
  for (const unit of [...units, redis]) await stage.unit(unit);
  const script = await stage.installed();
  const server = await startServer(context);
  server.answer = (arrival) => {
    const command = `echo $$ >${stage.folder}/pid; SSH_ORIGINAL_COMMAND='${arrival.command}' exec sh ${script} --forced`;
    return server.shell({ ...arrival, command });
  };
  const verbs = () => server.commands.map((command) => command.split(' ')[1]);
  /** Of the command that came last. */
  const pid = async () => Number(await stage.get('pid'));
  return { stage, server, verbs, pid };
}

async function probe(host: SshHost) {
  const view = await host.observe();
  assert.ok(view.state === 'answers', inspect(view));
  return view;
}

test('looks and orders go over one channel', async (context) => {
  const { server, verbs } = await installedHost(context);
  const host = hostAt(context, server.login());
  for (let round = 0; round < 5; round += 1) await probe(host);
  assert.deepEqual(await host.startUnits(['bot.service'], 3), { kind: 'done' });
  const { epoch, units: seen } = await probe(host);
  assert.deepEqual([epoch, seen[0]?.state], [3, 'running']);
  assert.deepEqual(verbs(), ['hello', 'serve']);
});

test('two looks at once are both answered', async (context) => {
  const { server, verbs } = await installedHost(context);
  const host = hostAt(context, server.login());
  await probe(host);
  await Promise.all([probe(host), probe(host)]);
  await probe(host);
  assert.deepEqual(verbs(), ['hello', 'serve', 'observe']);
});

test('a script that was replaced in place answers the very next look', async (context) => {
  const { stage, server, verbs } = await installedHost(context);
  const host = hostAt(context, server.login());
  await probe(host);
  await stage.installed((text) => text.replace('disk $free', 'disk 4711'));
  assert.equal((await probe(host)).freeDiskBytes, 4711);
  await probe(host);
  assert.deepEqual(verbs(), ['hello', 'serve', 'serve']);
});

test('a script that serves nothing is asked by a command each time, until node install replaces it', async (context) => {
  const { server, verbs } = await installedHost(context);
  const { answer } = server;
  server.answer = forcedNode({ uptime: 1000, epoch: 3, lease: 'absent - -' });
  const host = hostAt(context, server.login());
  for (let round = 0; round < 3; round += 1) await probe(host);
  assert.deepEqual(verbs(), ['hello', 'observe', 'observe', 'observe']);
  server.answer = answer;
  const now = performance.now.bind(performance);
  context.mock.method(performance, 'now', () => now() + 600_000);
  for (let round = 0; round < 3; round += 1) await probe(host);
  assert.deepEqual(verbs().slice(4), ['hello', 'serve']);
});

test('a script that was replaced by one that serves nothing is asked by a command each time', async (context) => {
  const { stage, server, verbs } = await installedHost(context);
  const host = hostAt(context, server.login());
  await probe(host);
  await stage.installed((text) => text.replace(/^.* != serve \] \|\| serve\n/m, ''));
  for (let round = 0; round < 2; round += 1) await probe(host);
  assert.deepEqual(verbs(), ['hello', 'serve', 'serve', 'observe', 'observe']);
});

test('a channel whose script was killed is opened again', async (context) => {
  const { server, verbs, pid } = await installedHost(context);
  const host = hostAt(context, server.login());
  await probe(host);
  await killAndWait(await pid());
  await probe(host);
  assert.deepEqual(verbs(), ['hello', 'serve', 'serve']);
  assert.equal(server.logins, 1);
});

test('the script ends when the connection is cut, and the next look has a new one', async (context) => {
  const { server, pid } = await installedHost(context);
  const host = hostAt(context, server.login());
  await probe(host);
  const held = await pid();
  server.cut();
  await until('it has ended', async () => !isRunning(held));
  await until('it answers again', async () => (await host.observe()).state === 'answers');
});

test('a look that hangs delays no order, and the next look is answered', async (context) => {
  const { stage, server } = await installedHost(context);
  const usual = (await stage.get('stubs/systemctl')) ?? '';
  const hang =
    'case $* in show*NRestarts*) echo >>"$state/hangs"; while [ -e "$state/hang" ]; do /bin/sleep 0.01; done ;; esac';
  await stage.command(
    'systemctl',
    usual.replace('verb=$1', () => `${hang}\nverb=$1`),
  );
  const host = hostAt(context, server.login(), { probeMs: 3_000 });
  await until('it answers', async () => (await host.observe()).state === 'answers');
  await stage.put('state/hangs', '');
  await stage.put('state/hang', '');
  const hanging = host.observe();
  await until('the look hangs', async () => (await stage.get('state/hangs')) !== '');
  assert.deepEqual(await host.startUnits(['bot.service'], 3), { kind: 'done' });
  assert.deepEqual(await hanging, { state: 'silent' });
  await stage.command('systemctl', usual);
  await until('it answers again', async () => (await host.observe()).state === 'answers');
  assert.equal((await probe(host)).units[0]?.state, 'running');
});

/** A command to start a program there, which takes until the test releases it. */
async function longCommand(context: TestContext) {
  const installed = await installedHost(context);
  const { stage, server } = installed;
  const wait =
    'echo >>../../hangs; while [ -e ../../hang ]; do /bin/sleep 0.01; done; echo active >ActiveState';
  await stage.unit('bot.service', 'inactive', { 'on-start': wait });
  await stage.put('state/hang', '');
  const host = hostAt(context, server.login());
  await probe(host);
  const starting = host.startUnits(['bot.service'], 3);
  await until('it starts', async () => (await stage.get('state/hangs')) !== undefined);
  return { ...installed, host, starting, release: () => rm(join(stage.folder, 'state/hang')) };
}

test('an order that takes long delays no look', async (context) => {
  const { host, starting, release, verbs } = await longCommand(context);
  assert.equal((await probe(host)).epoch, 3);
  await release();
  assert.deepEqual(await starting, { kind: 'done' });
  assert.deepEqual(verbs(), ['hello', 'serve', 'observe']);
});

test('an order whose script was killed is not sent again: it may have been carried out', async (context) => {
  const { stage, host, starting, release, verbs, pid } = await longCommand(context);
  await killAndWait(await pid());
  await release();
  assert.equal((await starting).kind, 'unknown');
  assert.deepEqual(verbs(), ['hello', 'serve']);
  await until('a look shows it', async () => (await probe(host)).units[0]?.state === 'running');
  assert.equal(await stage.get('state/hangs'), '\n');
});
