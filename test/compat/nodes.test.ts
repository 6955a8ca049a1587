import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { describe, type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { dismissSnapshots } from '../../controller/adapters/backup/dismiss-snapshots.ts';
import { installNode } from '../../controller/adapters/hosts/ssh/node-installation.ts';
import { NodeScript } from '../../controller/adapters/hosts/ssh/node-script.ts';
import type { SshHost } from '../../controller/adapters/hosts/ssh/ssh-host.ts';
import { Secret } from '../../controller/ports/secret.ts';
import type { HostView } from '../../reconcilers/facts/observation.ts';
import { keptId } from '../../reconcilers/facts/replication/kept-copies.ts';
import { hostAt } from '../controller/adapters/hosts/ssh/ssh-stage.ts';
import { until } from '../support/redis/until.ts';
import { installation, Machine } from './machine.ts';
import { latestRecording, releaseFile, releases } from './releases.ts';

const done = { kind: 'done' };
const { units, redisUnit } = installation;
const lease = {
  redisPort: 6379,
  peers: [{ host: '127.0.0.1', port: 6380 }],
  password: new Secret('password'),
  stopDeadlineSeconds: 3,
  seconds: 15,
};

async function connect(context: TestContext, machine: Machine): Promise<SshHost> {
  return hostAt(context, await machine.controllerLogin(), { units, lease, script: await NodeScript.read() });
}

async function observe(
  host: SshHost,
  leaseSeconds?: number,
): Promise<Extract<HostView, { state: 'answers' }>> {
  const view = await host.observe(
    leaseSeconds === undefined ? undefined : { seconds: leaseSeconds, epoch: 4 },
  );
  assert.ok(view.state === 'answers', inspect(view));
  return view;
}

async function installThisVersion(machine: Machine): Promise<void> {
  const admin = await machine.adminLogin();
  for (const step of ['install', 'guard'] as const) {
    const outcome = await installNode(admin, admin, installation, step);
    assert.equal(outcome.kind, 'done', inspect(outcome));
  }
}

async function assertDismisses(
  context: TestContext,
  machine: Machine,
  paths: readonly string[],
): Promise<void> {
  const path = `/${paths.find((file) => /epoch.*\.rdb$/.test(file))}`;
  const snapshot = { node: 'a', path, bytes: 13, epoch: 4 };
  const nodes = [{ name: 'a', host: await connect(context, machine) }];
  const group = { status: { preserved: [snapshot] }, connect: async () => nodes };
  assert.deepEqual(await dismissSnapshots(group, [keptId(snapshot)]), {
    dismissed: [keptId(snapshot)],
    failed: [],
  });
  assert.ok(!existsSync(join(machine.stage.root, path)));
}

describe('the node script of the latest release', () => {
  const archive = releaseFile(latestRecording, 'node.tar.gz');

  test('starts and stops programs and Redis, and refuses an old epoch', async (context) => {
    await using machine = await Machine.create();
    machine.unpack(archive);
    const host = await connect(context, machine);
    assert.equal((await observe(host)).epoch, 4);
    for (const stop of ['stopUnits', 'beginStop'] as const) {
      assert.deepEqual(await host.startUnits(units, 5), done);
      assert.equal((await observe(host)).units[0]?.state, 'running');
      assert.deepEqual(await host[stop](units, 5), done);
      assert.equal((await observe(host)).units[0]?.state, 'stopped');
    }
    for (const [order, state] of [
      ['stopRedis', 'inactive'],
      ['startRedis', 'active'],
    ] as const) {
      assert.deepEqual(await host.runCommand(order, 5), done);
      assert.equal(await machine.stage.stateOf(redisUnit), state);
    }
    const late = await host.startUnits(units, 4);
    assert.ok(late.kind === 'refused' && late.reason === 'EpochTooOld', inspect(late));
  });

  test('is seen to need setup until it has had it', async (context) => {
    await using machine = await Machine.create();
    machine.unpack(archive);
    const host = await connect(context, machine);
    assert.equal((await observe(host)).isOutdated, true);
    await installThisVersion(machine);
    assert.equal((await observe(await connect(context, machine))).isOutdated, undefined);
  });

  test('arms, renews and removes its lease', async (context) => {
    await using machine = await Machine.create();
    machine.unpack(archive);
    const host = await connect(context, machine);
    const expiry = async (): Promise<number> =>
      Number(await machine.stage.get(`root/run/understudy/${installation.group}/lease`));
    await until('an armed lease', async () => (await observe(host, 15)).lease?.state === 'armed');
    const first = await expiry();
    await until(
      'a renewal',
      async () => (await observe(host, 15)).lease?.state === 'armed' && (await expiry()) > first,
    );
    await until('no lease', async () => ((await observe(host, 0)).lease?.state ?? 'absent') === 'absent');
  });

  test('preserves a snapshot', async (context) => {
    await using machine = await Machine.create();
    machine.unpack(archive);
    const host = await connect(context, machine);
    await machine.stage.put('root/var/lib/redis/dump.rdb', 'newer data');
    const copy = await host.copyAside({
      path: '/var/lib/redis/dump.rdb',
      epoch: 5,
      replicationId: 'c3d4',
      offset: 20,
    });
    assert.ok(copy.kind === 'done', inspect(copy));
    const { path } =
      copy.value !== 'underway'
        ? copy.value
        : await until(
            'the snapshot',
            async () => (await observe(host)).copies?.find(({ epoch }) => epoch === 5) ?? false,
          );
    assert.equal(await machine.stage.get(`root${path}`), 'newer data');
  });

  test('keeps more than three snapshots, and deletes the oldest when it is told to keep fewer', async (context) => {
    await using machine = await Machine.create();
    machine.unpack(archive);
    const host = await connect(context, machine);
    const path = '/var/lib/redis/dump.rdb';
    await machine.stage.put(`root${path}`, 'newer data');
    const folder = join(machine.stage.root, 'var/lib/understudy', installation.group, 'preserved');
    const epochsAfter = async (epoch: number): Promise<number[]> => {
      const copy = await host.copyAside({ path, epoch, replicationId: `id${epoch}`, offset: 20 });
      assert.ok(copy.kind === 'done', inspect(copy));
      await until('the end of the copy', async () => (await observe(host)).copying === undefined);
      const names = await readdir(folder);
      return names
        .flatMap((name) => /epoch(\d)/.exec(name)?.[1] ?? [])
        .map(Number)
        .sort();
    };
    for (const epoch of [5, 6]) await epochsAfter(epoch);
    assert.deepEqual(await epochsAfter(7), [4, 5, 6, 7]);
  });

  test('dismisses a snapshot', async (context) => {
    await using machine = await Machine.create();
    await assertDismisses(context, machine, machine.unpack(archive));
  });
});

for (const release of releases)
  describe(`the files that ${release} has stored on a node`, () => {
    const archive = releaseFile(release, 'node.tar.gz');

    test('are kept by node install, with the epoch, the running program and the snapshot', async (context) => {
      await using machine = await Machine.create();
      const paths = machine.unpack(archive);
      await machine.stage.unit('bot.service', 'active');
      await installThisVersion(machine);
      assert.deepEqual(
        paths.filter((path) => !existsSync(join(machine.stage.root, path))),
        [],
      );
      const host = await connect(context, machine);
      const view = await observe(host);
      assert.deepEqual([view.epoch, view.units[0]?.state], [4, 'running']);
      const snapshot = paths.find((path) => /epoch.*\.rdb$|\.rdb.*epoch/.test(path));
      assert.equal(String(await buffer(host.readCopy(`/${snapshot}`))), 'diverged data');
      await assertDismisses(context, machine, paths);
    });

    test('include no installed path that a fresh installation lacks', async () => {
      await using released = await Machine.create();
      await using fresh = await Machine.create();
      await installThisVersion(fresh);
      const present = await readdir(fresh.stage.root, { recursive: true });
      const installed = released
        .unpack(archive)
        .filter((path) => /^(etc|usr|var\/lib\/understudy-login)\/.*[^/]$/.test(path));
      assert.deepEqual(
        installed.filter((path) => !present.includes(path)),
        [],
      );
    });
  });
