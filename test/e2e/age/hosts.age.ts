import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import { inLab, onStage } from '../../bench/lab/lab-stage.ts';
import { groupName, nodeNames } from '../scenarios/group-document.ts';
import type { Stage } from '../scenarios/stage.ts';
import { assertLevel, byOwner, repeat } from './growth.ts';
import type { Counts } from './heap-census.ts';
import { useLightBots } from './light-bots.ts';
import { MeasuredController } from './measured-controller.ts';

const relay = `const net = require('node:net');
const [path, port] = process.argv.slice(1);
net.createServer((near) => {
  const far = net.connect(Number(port), '127.0.0.1').setNoDelay();
  near.on('error', () => far.destroy()).pipe(far).on('error', () => near.destroy()).pipe(near);
}).listen(path, () => console.log('listening'));`;

/** The controller's ports are in the lab's network namespace. A Unix socket leads there. */
async function socketTo(t: TestContext, { lab, folder }: Stage, port: number): Promise<{ path: string }> {
  const path = join(folder, `${port}.socket`);
  const [program = '', ...args] = lab.enter([process.execPath, '-e', relay, path, String(port)]);
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  reapOnExit(child);
  t.after(() => child.kill());
  await once(child.stdout, 'data');
  return { path };
}

const countsOnHost = `files() { find /run/understudy /var/lib/understudy /tmp | wc -l; }
processes() { ls -d /proc/[0-9]* | wc -l; }
for kind in files processes; do for sample in 1 2 3 4 5; do $kind; sleep 0.1; done 2>/dev/null | sort -n | head -n 1; done`;

async function heldOn(stage: Stage, node: string): Promise<Counts> {
  const [files = Number.NaN, processes = Number.NaN] = (await stage.on(node, countsOnHost))
    .split('\n')
    .map(Number);
  assert.ok(files > 0 && processes > 0);
  return new Map(Object.entries({ files, processes }));
}

async function play(t: TestContext, stage: Stage, controller: MeasuredController): Promise<void> {
  const { lab } = stage;
  const measureWith = (census: () => Promise<Counts>) => async (): Promise<Counts> => {
    const [resources, ct100, ct101] = await Promise.all([
      controller.resources(),
      heldOn(stage, 'ct100'),
      heldOn(stage, 'ct101'),
    ]);
    const files = new Map([['files', readdirSync(stage.folder, { recursive: true }).length]]);
    return byOwner({
      controller: [resources, files, await census()],
      ct100: [ct100],
      ct101: [ct101],
    });
  };
  const passes = {
    unit: 'passes',
    count: 300,
    limit: 100,
    work: (count: number) => controller.passes(count),
    measure: measureWith(() => controller.census()),
  };
  const rounds = {
    unit: 'rounds',
    count: 10,
    limit: 8,
    measure: measureWith(() => controller.lastingCensus()),
  };

  await t.test('at rest', async (t) => {
    await controller.untilCondition('FailoverReady');
    // A snapshot may end the connections. What they have kept until now would then offset the growth of the first stretch.
    for (const node of nodeNames) await endSshSessions(stage, node);
    await assertLevel(t, passes);
  });

  await t.test('while its connections are cut, and clients come and go', async (t) => {
    const round = async (): Promise<void> => {
      for (const node of nodeNames) await dropConnections(stage, node);
      await controller.serveClients(groupName, 'ct100');
      for (const node of nodeNames)
        await controller.until(
          `it is back on ${node}`,
          async () => (await sshSessions(stage, node)).length > 0,
        );
      await controller.untilCondition('FailoverReady');
    };
    await assertLevel(t, { ...rounds, work: repeat(round) });
  });

  await t.test('while edits make it connect anew', async (t) => {
    let edits = 0;
    const round = async (): Promise<void> => {
      edits += 1;
      const { observedGeneration = 0 } = stage.status;
      // The same file under another name.
      const file = `${'/.'.repeat(edits)}${lab.knownHostsFile}`;
      stage.edit(['spec', 'ssh', 'knownHostsFrom', 'file'], file);
      await controller.until(
        'the edit is in force',
        async () => stage.status.observedGeneration !== observedGeneration,
      );
      await controller.passes(3);
      await controller.untilCondition('FailoverReady');
    };
    await assertLevel(t, { ...rounds, work: repeat(round) });
  });

  await t.test('while the standby is down', async (t) => {
    await stage.on('ct101', 'systemctl stop redis-server ssh');
    await endSshSessions(stage, 'ct101');
    await controller.untilCondition('FailoverReady', false);
    await assertLevel(t, passes);
  });
}

async function dropConnections(stage: Stage, node: string): Promise<void> {
  await endSshSessions(stage, node);
  const clients = await stage.lab.redis(node, 'CLIENT', 'LIST');
  for (const [, id = ''] of clients.matchAll(/^id=(\d+) .* name=understudy:/gm))
    await stage.lab.redis(node, 'CLIENT', 'KILL', 'ID', id);
}

/** The processes of sshd that hold a connection. */
async function sshSessions(stage: Stage, node: string): Promise<string[]> {
  const sockets = await stage.on(node, 'ss -Htnp state established sport = :22');
  return [...sockets.matchAll(/pid=(\d+)/g)].map(([, pid = '']) => pid);
}

async function endSshSessions(stage: Stage, node: string): Promise<void> {
  const pids = await sshSessions(stage, node);
  if (pids.length > 0) await stage.on(node, `kill -KILL ${pids.join(' ')} || :`);
}

test('nothing grows in a controller with real hosts, nor on those', async (t) => {
  // A heap snapshot stops the controller for seconds.
  const options = { user: 'understudy', failover: { leaseSeconds: 60 } };
  const work = async (stage: Stage): Promise<void> => {
    await useLightBots(stage.lab);
    await stage.install();
    for (const node of nodeNames) await stage.lab.disconnect(node);
    const ports = { http: await socketTo(t, stage, 8080), sentinel: await socketTo(t, stage, 26379) };
    const args = ['--file', stage.groupFile, '--http', '8080', '--sentinel', '127.0.0.1:26379'];
    const controller = new MeasuredController(args, ports, { wrap: (argv) => stage.lab.enter(argv) });
    await play(t, stage, controller).finally(() => controller.stop());
  };
  await inLab(
    () => undefined,
    (lab) => onStage(lab, options, work),
    { name: 'age' },
  );
});
