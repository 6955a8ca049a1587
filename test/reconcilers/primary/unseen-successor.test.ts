// The target of a failover may be serving clients while the controller cannot see its role.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { acceptDataOfAnnotation } from '../../../crd/annotations.ts';
import { headlineOf } from '../../../reconcilers/notices/headline.ts';
import { routesOf } from '../../../reconcilers/routing/routes.ts';
import { endProcess, startProcess, takesWrites } from '../../support/node/server.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop } from '../../support/world/sim-steps.ts';

async function groupWithWatchdog(names = ['a', 'b']): Promise<SimGroup> {
  const group = new SimGroup(names, 15);
  for (const server of group.world.servers.values()) server.hook = { journal: [] };
  assert.ok(await group.settle());
  group.world.write();
  await runLoop(group, 2);
  return group;
}

/** A primary that restarts with less data waits for its standby for that reason alone. */
function saveOn({ world }: SimGroup, node: string): void {
  world.get(node).snapshot = world.get(node).data;
}

const writable = ({ world }: SimGroup): string[] =>
  [...world.servers.values()].filter((server) => takesWrites(server, world.now)).map(({ name }) => name);

/** a crashes, and the controller dies right after it has promoted b. b rejects the next controller. */
async function promotedUnseen(names?: string[]): Promise<SimGroup> {
  const group = await groupWithWatchdog(names);
  const { world } = group;
  world.get('b').isFull = true;
  await runLoop(group, 2);
  endProcess(world.get('a'), 'crashed', world.now);
  for (let pass = 0; pass < 20 && world.get('b').role !== 'primary'; pass += 1) {
    world.advance(500);
    await group.pass();
  }
  assert.deepEqual([world.get('b').role, group.status.currentPrimary], ['primary', 'a']);
  group.restart();
  return group;
}

test('an old primary stays closed while a successor that may have been promoted turns the controller away', async () => {
  const group = await promotedUnseen();
  const { world } = group;
  startProcess(world.get('a'), world.now);
  const afterPass = () => assert.ok(!takesWrites(world.get('a'), world.now), 'both accept writes');
  await runLoop(group, 100, { afterPass });
  world.cut('b', '@host', true);
  await runLoop(group, 5, { afterPass });
  world.cut('b', '@host', false);
  await runLoop(group, 100, { afterPass });
  assert.ok(takesWrites(world.get('b'), world.now));
  assert.match(group.condition('Ready')?.message ?? '', /Redis on b cannot be used.*end some clients there/);
  world.get('b').isFull = false;
  assert.ok(await group.settle());
  assert.equal(group.status.currentPrimary, 'b');
});

test('the wait for a successor that turns the controller away ends with its stop, not with accept-data-of', async () => {
  const group = await promotedUnseen();
  const { world } = group;
  startProcess(world.get('a'), world.now);
  await runLoop(group, 5);
  group.annotations = { [acceptDataOfAnnotation]: `a@${group.status.epoch}` };
  await runLoop(group, 5);
  assert.ok(!takesWrites(world.get('a'), world.now));
  endProcess(world.get('b'), 'stopped', world.now);
  await runLoop(group, 5);
  assert.ok(takesWrites(world.get('a'), world.now));
});

test('a controller whose promotion was refused does not wait for a target that turns it away', async () => {
  const group = await groupWithWatchdog();
  const { world } = group;
  saveOn(group, 'a');
  world.refuseRoles.add('b');
  endProcess(world.get('a'), 'crashed', world.now);
  await runLoop(group, 30);
  assert.equal(group.status.transition?.to, 'b');
  world.get('b').isFull = true;
  world.cut('@', 'b', true);
  await runLoop(group, 2);
  world.cut('@', 'b', false);
  if (world.get('a').process !== 'running') startProcess(world.get('a'), world.now);
  await runLoop(group, 100);
  assert.ok(takesWrites(world.get('a'), world.now));
});

test('a pause does not open the old primary while its successor turns the controller away', async () => {
  const group = await promotedUnseen();
  startProcess(group.world.get('a'), group.world.now);
  await runLoop(group, 5);
  group.edit({ paused: true });
  await runLoop(group, 20, { afterPass: () => assert.deepEqual(writable(group), ['b']) });
});

test('in a pause, status names a successor that turns the controller away, which resume would not cure', async () => {
  const group = await promotedUnseen();
  group.edit({ paused: true });
  await runLoop(group, 5);
  assert.match(group.condition('Ready')?.message ?? '', /^Redis on b cannot be used.*end some clients there/);
  assert.match(messageOf(group, 'Paused'), /understudy resume/);
  assert.match(headlineOf(group.status)?.message ?? '', /end some clients there/);
});

test('status offers no failback while a pause would refuse it', async () => {
  const group = await backInPause(false);
  await runLoop(group, 5);
  assert.match(
    messageOf(group, 'FailedOver'),
    /^b is primary after a failover\. .*while the group is paused\.$/,
  );
  group.edit({ paused: false });
  assert.ok(await group.settle());
  assert.match(messageOf(group, 'FailedOver'), /understudy failback/);
});

test('a third node is not promoted beside a successor that turns the controller away', async () => {
  const group = await promotedUnseen(['a', 'b', 'c']);
  group.world.follow(group.world.get('c'), 'a');
  await runLoop(group, 100, { afterPass: () => assert.deepEqual(writable(group), ['b']) });
});

/** a misses the failover to b, and is back during a pause. */
async function backInPause(isCutOff: boolean): Promise<SimGroup> {
  const group = await groupWithWatchdog();
  const { world } = group;
  world.power('a', false);
  await runLoop(group, 60);
  assert.deepEqual([group.status.currentPrimary, group.status.transition], ['b', undefined]);
  group.edit({ paused: true });
  await runLoop(group, 2);
  world.cut('@', 'b', isCutOff);
  world.power('a', true);
  if (world.get('a').process !== 'running') startProcess(world.get('a'), world.now);
  return group;
}

const messageOf = ({ status }: SimGroup, wanted: string): string =>
  status.findings?.find(({ reason }) => reason === wanted)?.message ?? '';

test('a pause does not open a replaced primary for the role that its host had before the failover', async () => {
  const group = await backInPause(true);
  await runLoop(group, 20, { afterPass: () => assert.deepEqual(writable(group), ['b']) });
});

test('status says that a replaced primary refuses writes on purpose', async () => {
  const group = await backInPause(false);
  await runLoop(group, 20);
  assert.deepEqual(writable(group), ['b']);
  assert.match(
    messageOf(group, 'CandidateNotReplica'),
    /^a is not a replica of b\..*refuses all writes.*Do not open it/,
  );
});

test('nobody is told to start a primary whose host reports that its Redis runs', async () => {
  const group = await backInPause(true);
  await runLoop(group, 20);
  const message = messageOf(group, 'PrimaryUnreachable');
  assert.match(message, /Its machine answers, so Redis hangs or a firewall.*Check the network/);
  assert.doesNotMatch(message, /Start b|restart/);
});

test('the old primary stays closed beside a successor that drops TLS connections', async () => {
  const group = await promotedUnseen();
  group.world.get('b').hasTls = true;
  startProcess(group.world.get('a'), group.world.now);
  await runLoop(group, 20, { afterPass: () => assert.deepEqual(writable(group), ['b']) });
});

test('a timeout of a successor that turned the controller away does not open the old primary', async () => {
  const group = await promotedUnseen();
  const afterPass = () => assert.deepEqual(writable(group), ['b']);
  startProcess(group.world.get('a'), group.world.now);
  await runLoop(group, 5);
  group.world.cut('@', 'b', true);
  await runLoop(group, 2, { afterPass });
  group.world.cut('@', 'b', false);
  await runLoop(group, 20, { afterPass });
});

test('an unknown outcome of the fence is no reason to wait for a target that was never promoted', async () => {
  const group = await groupWithWatchdog();
  const { world } = group;
  saveOn(group, 'a');
  world.hang('a');
  group.meddling.unknowns.push(...Array(9).fill({ node: 'a', applied: true }));
  for (let pass = 0; pass < 60 && group.status.transition === undefined; pass += 1) {
    world.advance(500);
    await group.pass();
  }
  group.meddling.unknowns.length = 0;
  assert.deepEqual([group.status.transition?.to, world.get('b').role], ['b', 'replica']);
  world.get('b').isFull = true;
  world.cut('@', 'b', true);
  await group.pass();
  world.cut('@', 'b', false);
  await runLoop(group, 20);
  if (world.get('a').process !== 'running') startProcess(world.get('a'), world.now);
  await runLoop(group, 200);
  assert.deepEqual(writable(group), ['a']);
});

test('a switchover that became a failover does not wait for a target that was never promoted', async () => {
  const group = await groupWithWatchdog();
  const { world } = group;
  group.meddling.unknowns.push(...Array(80).fill({ node: 'a', applied: false }));
  group.edit({ primary: 'b' });
  await group.pass();
  const kind = () => group.status.transition?.kind;
  assert.equal(kind(), 'Switchover');
  world.hang('a');
  for (let pass = 0; pass < 60 && kind() !== 'Failover'; pass += 1) {
    world.advance(500);
    await group.pass();
  }
  group.meddling.unknowns.length = 0;
  assert.deepEqual([group.status.transition?.kind, world.get('b').role], ['Failover', 'replica']);
  world.get('b').isFull = true;
  world.cut('@', 'b', true);
  await group.pass();
  world.cut('@', 'b', false);
  endProcess(world.get('a'), 'stopped', world.now);
  startProcess(world.get('a'), world.now);
  await runLoop(group, 200);
  assert.deepEqual(writable(group), ['a']);
});

/** b is promoted in a partition of a. Before that is recorded, the controller restarts, and reaches a instead of b. */
async function promotedBehindFirewall(): Promise<SimGroup> {
  const group = await groupWithWatchdog();
  const { world } = group;
  const isolateA = (isCut: boolean) => {
    for (const other of ['@', '@host', 'b']) world.cut('a', other, isCut);
  };
  isolateA(true);
  for (let pass = 0; pass < 90 && world.get('b').role !== 'primary'; pass += 1) {
    world.advance(500);
    await group.pass();
  }
  assert.deepEqual([world.get('b').role, group.status.currentPrimary], ['primary', 'a']);
  isolateA(false);
  world.cut('@', 'b', true);
  group.restart();
  return group;
}

for (const paused of [false, true])
  test(`the old primary stays closed if only its successor's host shows the promotion${paused ? ', also in a pause' : ''}`, async () => {
    const group = await promotedBehindFirewall();
    group.edit({ paused });
    await runLoop(group, 80, { afterPass: () => assert.deepEqual(writable(group), ['b']) });
    group.world.cut('@', 'b', false);
    group.edit({ paused: false });
    assert.ok(await group.settle());
    assert.equal(group.status.currentPrimary, 'b');
  });

async function promotedAndHung(): Promise<SimGroup> {
  const group = await promotedBehindFirewall();
  group.world.write();
  group.world.cut('@', 'b', false);
  group.world.hang('b');
  await runLoop(group, 60, { afterPass: () => assert.deepEqual(writable(group), []) });
  return group;
}

test('a successor that hangs keeps the writes that only it has, and leads when it goes on', async () => {
  const group = await promotedAndHung();
  group.world.wake('b');
  assert.deepEqual(writable(group), ['b']);
  assert.ok(await group.settle());
  assert.deepEqual(group.world.writesOn('b'), [...group.world.acknowledged]);
});

test('status says what a kill of a hung successor costs, and that kill ends the outage', async () => {
  const group = await promotedAndHung();
  assert.match(
    messageOf(group, 'PrimaryUnreachable'),
    /would lose its unsaved writes\. If it hangs and you accept that, kill its process/,
  );
  endProcess(group.world.get('b'), 'crashed', group.world.now);
  assert.ok(await group.settle());
  assert.equal(writable(group).length, 1);
});

test('status advises no kill of a hung primary while an unreachable standby may have its writes', async () => {
  const group = await groupWithWatchdog();
  group.world.cut('@', 'b', true);
  group.world.hang('a');
  await runLoop(group, 20);
  assert.match(messageOf(group, 'PrimaryUnreachable'), /Bring b back too/);
  assert.doesNotMatch(messageOf(group, 'PrimaryUnreachable'), /kill/);
});

test('the old primary is opened only once the lease of an isolated successor has expired', async () => {
  const group = await promotedBehindFirewall();
  for (const other of ['@host', 'a']) group.world.cut('b', other, true);
  await runLoop(group, 40, { afterPass: () => assert.notDeepEqual(writable(group), ['a', 'b']) });
  assert.deepEqual(writable(group), ['a']);
});

test('a controller without its store does not claim that an unreachable successor is no primary', async () => {
  const group = await promotedBehindFirewall();
  const probe = (await group.situation()).observation.nodes;
  assert.equal(routesOf({ spec: group.spec, status: group.status, probe, isStale: true }).isKnown, false);
});

test('a pause does not open a primary whose writes the recorded failover would lose on resume', async () => {
  const group = await groupWithWatchdog();
  const { world } = group;
  world.refuseRoles.add('b');
  endProcess(world.get('a'), 'crashed', world.now);
  await runLoop(group, 2);
  assert.equal(group.status.transition?.to, 'b');
  group.edit({ paused: true });
  world.refuseRoles.clear();
  startProcess(world.get('a'), world.now);
  await runLoop(group, 20, { afterPass: () => assert.deepEqual(writable(group), []) });
  assert.match(group.condition('Ready')?.message ?? '', /b would take over from a now.*understudy resume/);
  group.edit({ paused: false });
  assert.ok(await group.settle());
  assert.deepEqual(world.writesOn('b'), [...world.acknowledged]);
});

/** a crashes, and the group is paused right after b's promotion. Then b crashes, and is back without its data. */
async function targetRestartedInPause(names: string[]): Promise<SimGroup> {
  const group = await groupWithWatchdog(names);
  const { world } = group;
  const b = world.get('b');
  endProcess(world.get('a'), 'crashed', world.now);
  for (let pass = 0; pass < 20 && b.role !== 'primary'; pass += 1) {
    world.advance(500);
    await group.pass();
  }
  assert.equal(group.status.transition?.to, 'b');
  group.edit({ paused: true });
  endProcess(b, 'crashed', world.now);
  startProcess(b, world.now);
  return group;
}

test('a pause does not open a restarted target for its assigned role if a third node is due to replace it', async () => {
  const group = await targetRestartedInPause(['a', 'b', 'c']);
  await runLoop(group, 20, { afterPass: () => assert.deepEqual(writable(group), []) });
  group.edit({ paused: false });
  await runLoop(group, 30);
  assert.deepEqual(writable(group), ['c']);
  assert.deepEqual(group.world.writesOn('c'), [...group.world.acknowledged]);
});

test('a pause opens a restarted target that no node is due to replace', async () => {
  const group = await targetRestartedInPause(['a', 'b']);
  await runLoop(group, 5);
  assert.deepEqual(writable(group), ['b']);
});

test('while a failover is paused, clients are not sent to the closed old primary', async () => {
  const group = await promotedUnseen();
  startProcess(group.world.get('a'), group.world.now);
  await runLoop(group, 5);
  group.edit({ paused: true });
  await runLoop(group, 2);
  const probe = (await group.situation()).observation.nodes;
  assert.equal(routesOf({ spec: group.spec, status: group.status, probe }).primary, undefined);
});

/** a crashes, and comes back without its data. The controller dies right after b's promotion, before b's host stores it. */
async function promotedAndUnsaved(): Promise<SimGroup> {
  const group = await groupWithWatchdog();
  const { world } = group;
  const b = world.get('b');
  const storedEpoch = b.hook?.epoch;
  endProcess(world.get('a'), 'crashed', world.now);
  for (let pass = 0; pass < 20 && b.role !== 'primary'; pass += 1) {
    group.meddling.killAfter = 3;
    world.advance(500);
    await group.pass();
  }
  group.meddling.killAfter = undefined;
  assert.deepEqual([b.role, b.hook?.epoch], ['primary', storedEpoch]);
  group.restart();
  startProcess(world.get('a'), world.now);
  return group;
}

test('the old primary stays closed while its successor runs behind a firewall, even if no host shows the promotion', async () => {
  const group = await promotedAndUnsaved();
  group.world.cut('@', 'b', true);
  await runLoop(group, 120, { afterPass: () => assert.ok(!writable(group).includes('a')) });
  group.world.cut('@', 'b', false);
  assert.ok(await group.settle());
  assert.deepEqual(group.world.writesOn('b'), [...group.world.acknowledged]);
});

test('an old primary that has lost data waits for a successor that is away, as for any standby', async () => {
  const group = await promotedAndUnsaved();
  for (const other of ['@', '@host', 'a']) group.world.cut('b', other, true);
  await runLoop(group, 60, { afterPass: () => assert.ok(!writable(group).includes('a')) });
  for (const other of ['@', '@host', 'a']) group.world.cut('b', other, false);
  assert.ok(await group.settle());
  assert.deepEqual(group.world.writesOn('b'), [...group.world.acknowledged]);
});

test('the headline of a paused primary that has restarted with less data warns that writes may be down', async () => {
  const group = await groupWithWatchdog();
  group.edit({ paused: true });
  await runLoop(group, 2);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  startProcess(group.world.get('a'), group.world.now);
  await runLoop(group, 5);
  assert.match(headlineOf(group.status)?.message ?? '', /^Writes may be down\..*understudy resume/);
});

test('the time in which a promoted successor served behind a firewall is not reported as downtime', async () => {
  const group = await promotedAndUnsaved();
  group.world.cut('@', 'b', true);
  await runLoop(group, 30, { afterPass: () => assert.deepEqual(writable(group), ['b']) });
  group.world.cut('@', 'b', false);
  assert.ok(await group.settle());
  const { writesStopTime = '', writesResumeTime = '', atLeast } = group.status.lastTransition?.outage ?? {};
  const seconds = (Date.parse(writesResumeTime) - Date.parse(writesStopTime)) / 1000;
  assert.ok(atLeast && seconds <= 2, JSON.stringify(group.status.lastTransition?.outage));
});
