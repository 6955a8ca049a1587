import assert from 'node:assert/strict';
import { test } from 'node:test';
import { whyNoDrill } from '../../../reconcilers/drill/due-drill.ts';
import { isStandbyReady } from '../../../reconcilers/facts/condition-of.ts';
import type { NodeObservation } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { happen } from '../../support/world/events.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, settledGroup } from '../../support/world/sim-steps.ts';

/** A converged group of two machines with leases, as the last pass saw it. */
async function converged(): Promise<Situation> {
  const group = await settledGroup(['ct100', 'ct101'], 15);
  return group.situation();
}

type Change = (node: NodeObservation) => NodeObservation;

function altered(situation: Situation, name: string, change: Change): Situation {
  const nodes = situation.observation.nodes.map((node) => (node.name === name ? change(node) : node));
  return { ...situation, observation: { ...situation.observation, nodes } };
}

const redis =
  (facts: object): Change =>
  (node) => ({ ...node, redis: { ...node.redis, ...facts } });
const host =
  (facts: object): Change =>
  (node) => ({ ...node, host: { ...node.host, ...facts } });
const unit =
  (facts: object): Change =>
  (node) =>
    node.host.state === 'answers'
      ? { ...node, host: { ...node.host, units: node.host.units.map((one) => ({ ...one, ...facts })) } }
      : node;
const redisUnit =
  (facts: object): Change =>
  (node) =>
    node.host.state === 'answers' && node.host.redisUnit !== undefined
      ? { ...node, host: { ...node.host, redisUnit: { ...node.host.redisUnit, ...facts } } }
      : node;

function readiness(situation: Situation): { status: string; reason: string; message: string } {
  const found = reconcile(situation).status.conditions?.find(({ type }) => type === 'FailoverReady');
  assert.ok(found);
  return found;
}

const unauthorised: NodeObservation = {
  name: 'ct101',
  redis: { state: 'unauthorised', detail: 'it refuses the password' },
  host: { state: 'silent' },
};

const unknownKey = { state: 'unusable', detail: 'its host key is not known; add it: ssh-keyscan ct101' };

/** The fault, the reported reason, and the text that explains the fix. */
const faults: readonly (readonly [string, string, Change, string, RegExp])[] = [
  ['the replica lost its link', 'ct101', redis({ link: 'down' }), 'CandidateLinkDown', /masterauth/],
  ['the replica hears nothing', 'ct101', redis({ lastIoSeconds: 20 }), 'ReplicaLagging', /not in sync/],
  ['the replica’s disk fails', 'ct101', redis({ diskFailing: true }), 'CandidateDiskFailing', /fork/],
  [
    'a password is refused',
    'ct101',
    () => unauthorised,
    'CandidateUnreachable',
    /ct101 refuses the group's password/,
  ],
  ['the login of a node is wrong', 'ct100', redis({ replicationLogin: 'wrong' }), 'LoginWrong', /masterauth/],
  [
    'the login of its replica is wrong',
    'ct101',
    redis({ replicationLogin: 'wrong' }),
    'LoginWrong',
    /CONFIG SET/,
  ],
  [
    'the standby’s user may not promote it',
    'ct101',
    redis({ deniedCommands: ['replicaof', 'config|set'] }),
    'CommandDenied',
    /on ct101.*redis-cli -h ct101 ACL SETUSER default \+replicaof '\+config\|set'/,
  ],
  [
    'a command is renamed there',
    'ct101',
    redis({ renamedCommands: ['replicaof'] }),
    'CommandDenied',
    /ct101's redis.conf renames replicaof/,
  ],
  ['a host key is not known', 'ct101', host(unknownKey), 'HostUnusable', /ssh-keyscan ct101$/],
  [
    'a login does not take the key',
    'ct101',
    host({ ...unknownKey, refusesKey: true }),
    'HostUnusable',
    /understudy node install --node ct101$/m,
  ],
  [
    'the primary’s host is silent',
    'ct100',
    host({ state: 'silent' }),
    'OldPrimaryHostSilent',
    /does not answer/,
  ],
  [
    'the watch is not there',
    'ct100',
    host({ lease: { state: 'absent' } }),
    'FencingMissing',
    /understudy-lease/,
  ],
  ['a unit is missing there', 'ct101', unit({ state: 'unknownUnit' }), 'CandidateUnitMissing', /Install it/],
  [
    "a program's container is unclear",
    'ct100',
    unit({ isUncontained: true, hasUnclearContainer: true }),
    'ContainerUnclear',
    /ExecStop=-docker stop NAME/,
  ],
  [
    'a unit is enabled at boot',
    'ct101',
    unit({ enabledAtBoot: true }),
    'UnitEnabledAtBoot',
    /systemctl disable/,
  ],
  [
    'Redis restarts itself without the resync guard',
    'ct100',
    (node) => redis({ guard: { isOn: false } })(redisUnit({ restartsItself: true })(node)),
    'RedisRestartsItself',
    /Restart=no/,
  ],
  [
    'its data folder is not set up',
    'ct101',
    host({ dataNotSetUp: '/srv/redis' }),
    'PreserveImpossible',
    /\/srv\/redis.*understudy node install --node ct101/,
  ],
  [
    'the controller runs beside the only standby',
    'ct101',
    (node) => ({ ...node, hasController: true }),
    'ControllerBesideStandby',
    /ct100 refuses writes and its programs stop after 15 s.*Run the controller on a third machine/,
  ],
  [
    'the controller runs beside the primary',
    'ct100',
    (node) => ({ ...node, hasController: true }),
    'ControllerBesidePrimary',
    /Run it on a third machine/,
  ],
  [
    'the script that is installed there is of another version',
    'ct101',
    host({ state: 'unusable', detail: 'it answered with something else.', isOutdated: true }),
    'HostUnusable',
    /present version there, run: understudy node install --node ct101$/m,
  ],
  ['/run is full on the standby', 'ct101', host({ isRunFull: true }), 'RunDirectoryFull', /\/run on ct101/],
  ['there is no room for a copy', 'ct100', host({ freeDiskBytes: 1 }), 'NoRoomForCopy', /Free space/],
];

test('a converged group is ready to fail over', async () => {
  assert.equal(readiness(await converged()).status, 'True');
});

for (const [what, node, change, reason, pattern] of faults)
  test(`when ${what}, a failover would not succeed, and it is told how to mend that`, async () => {
    const before = await converged();
    const found = readiness(altered(before, node, change));
    assert.equal(found.status, 'False');
    assert.equal(found.reason, reason);
    assert.match(found.message, pattern);
  });

test('the working directory of a Redis that is starting is not taken for its data folder', async () => {
  const inRoot = altered(await converged(), 'ct101', host({ dataNotSetUp: '/' }));
  assert.equal(readiness(altered(inRoot, 'ct101', redisUnit({ state: 'starting' }))).status, 'True');
});

test('without a fence and without a lease the group says beforehand that it would wait for a person', async () => {
  const before = await converged();
  const spec = { ...before.spec, failover: { ...before.spec.failover, leaseSeconds: 0 } };
  const nodes = before.status.nodes?.map(({ lease: _lease, ...node }) => node);
  const bare = { ...before, spec, status: { ...before.status, ...(nodes === undefined ? {} : { nodes }) } };
  const mute = altered(altered(bare, 'ct100', withoutLease), 'ct101', withoutLease);
  const found = readiness(mute);
  assert.equal(found.reason, 'FencingMissing');
  assert.match(found.message, /spec\.nodes\[\]\.fence/);
});

const withoutLease: Change = (node) => {
  if (node.host.state !== 'answers') return node;
  const { lease: _lease, ...rest } = node.host;
  return { ...node, host: rest };
};

test('a group without hosts is not FailoverReady, is told every way out, and still holds a drill', async () => {
  const group = new SimGroup(['a', 'b']);
  group.edit({ units: [], nodes: group.spec.nodes.map(({ name, redis }) => ({ name, redis })) });
  assert.ok(await group.settle());
  assert.equal(group.condition('FailoverReady')?.reason, 'FencingMissing');
  assert.match(group.condition('FailoverReady')?.message ?? '', /fence.*ssh.*BestEffort.*acknowledge/);
  assert.equal(
    whyNoDrill({ spec: group.spec, status: group.status, now: 0, wall: agreedWall }, 'switchover'),
    undefined,
  );
  group.edit({ failover: { ...group.spec.failover, mode: 'Manual' } });
  await group.pass();
  assert.equal(
    whyNoDrill({ spec: group.spec, status: group.status, now: 0, wall: agreedWall }, 'switchover')?.reason,
    'FailoverIsManual',
  );
});

test('when the primary is lost and an operator has already promoted a third node, the failover goes there', async () => {
  const group = await settledGroup(['a', 'b', 'c']);
  await happen(group, { kind: 'crash', node: 0 });
  await happen(group, { kind: 'swapByHand', node: 2 });
  group.world.advance(3_000);
  group.world.advance(3_000);
  assert.ok(await group.settle(60));
  assert.equal(group.status.currentPrimary, 'c');
});

test('a group without programs that asks for a lease is ready only while its watchdog shows', async () => {
  const group = new SimGroup(['a', 'b'], 5);
  group.edit({ units: [] });
  assert.ok(await group.settle());
  assert.equal(group.condition('FailoverReady')?.reason, 'FencingMissing');
  assert.ok(isStandbyReady(group.spec, group.status));
  group.edit({ failover: { ...group.spec.failover, lease: 'Always' } });
  assert.ok(!isStandbyReady(group.spec, group.status));
  await runLoop(group, 30);
  assert.equal(group.condition('FailoverReady')?.status, 'True');
  group.world.cut('@host', 'a', true);
  await runLoop(group, 30);
  assert.equal(group.condition('FailoverReady')?.reason, 'OldPrimaryHostSilent');
});
