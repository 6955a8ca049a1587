/** Which of the released node scripts this controller supports, and what it does with another. */

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { installNode } from '../../controller/adapters/hosts/ssh/node-installation.ts';
import { NodeScript } from '../../controller/adapters/hosts/ssh/node-script.ts';
import type { SshHost } from '../../controller/adapters/hosts/ssh/ssh-host.ts';
import { Secret } from '../../controller/ports/secret.ts';
import type { FencingProof } from '../../crd/status.ts';
import { nodeOf } from '../../reconcilers/facts/derive.ts';
import type { HostView } from '../../reconcilers/facts/observation.ts';
import { killAfterSecondsOnRecord } from '../../reconcilers/fencing/lease.ts';
import { proofOfFence } from '../../reconcilers/fencing/proofs.ts';
import { hostAt } from '../controller/adapters/hosts/ssh/ssh-stage.ts';
import { groupOf, now, unreachableFor } from '../reconcilers/group-of.ts';
import { until } from '../support/redis/until.ts';
import { installation, Machine } from './machine.ts';
import { latestRecording, releaseFile } from './releases.ts';

const { units } = installation;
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

test('the node script of the latest release is outdated, and supported', async (context) => {
  await using machine = await Machine.create();
  machine.unpack(releaseFile(latestRecording, 'node.tar.gz'));
  const { isOutdated, isUnsupported } = await observe(await connect(context, machine));
  assert.deepEqual(
    [isOutdated, isUnsupported],
    [true, undefined],
    'see previousVersion in supported-scripts.ts',
  );
});

test('the lease of the node script of 0.4.0 is renewed, and is no proof until setup has run', async (context) => {
  await using machine = await Machine.create();
  machine.unpack(releaseFile('37c08ba', 'node.tar.gz'));
  const login = await machine.controllerLogin();
  const installed = (await machine.stage.get('root/usr/local/lib/understudy/understudy-node')) ?? '';
  const itsController = hostAt(context, login, { units, lease, script: new NodeScript(installed) });
  await until('an armed lease', async () => (await observe(itsController, 15)).lease?.state === 'armed');
  const expiry = async (): Promise<number> =>
    Number(await machine.stage.get(`root/run/understudy/${installation.group}/lease`));
  const first = await expiry();

  const host = await connect(context, machine);
  await until(
    'a renewal',
    async () => (await observe(host, 15)).lease?.state === 'armed' && (await expiry()) > first,
  );
  assert.equal(proofAfterPartition(await observe(host, 15)), undefined);

  await installThisVersion(machine);
  const upgraded = await connect(context, machine);
  await until('a proof', async () => proofAfterPartition(await observe(upgraded, 15)) === 'LeaseExpired');
});

/** Records this probe, and returns what a controller with only that record proves after a minute's partition. */
function proofAfterPartition(host: HostView): FencingProof | undefined {
  const probed = groupOf({ nodes: { ct100: { host } } });
  const view = (host.state === 'answers' ? host.lease : undefined) ?? assert.fail();
  const killAfterSeconds = killAfterSecondsOnRecord(nodeOf(probed, 'ct100'), view);
  const recorded = { lease: { state: view.state, seconds: 15, killAfterSeconds } };
  const since = now - 60_000;
  const heard = { ct101: { until: since, isOver: true } };
  const memory = { hostUnreachableSince: since, aloneSince: since, replicaContact: heard, reception: heard };
  const cutOff = groupOf({ nodes: { ct100: { ...unreachableFor(60), memory, recorded } } });
  return proofOfFence(nodeOf(cutOff, 'ct100'), now);
}
