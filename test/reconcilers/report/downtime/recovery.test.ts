/** The ends of an outage are dated by what happened, not by when the controller came to look. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { forceAnnotation } from '../../../../crd/annotations.ts';
import { isoTime } from '../../../../reconcilers/facts/iso-time.ts';
import { endProcess } from '../../../support/node/server.ts';
import { isPastGate, start } from '../../../support/node/unit.ts';
import { units } from '../../../support/world/sim-group.ts';
import { MeasuredGroup } from '../../../support/world/true-downtime.ts';

const heartbeat = { file: { path: '/run/beat' }, staleAfterSeconds: 60, startupSeconds: 120 };

/** Warm programs. With `beatAt`, they have a heartbeat, which every pass reads. */
async function warmGroup(beatAt?: (group: MeasuredGroup) => number): Promise<MeasuredGroup> {
  const group = await MeasuredGroup.healthy(true);
  group.edit({ units: units.map((name) => ({ name, standby: 'Warm', ...(beatAt && { heartbeat }) })) });
  if (beatAt !== undefined)
    group.programs = () => ({
      heartbeats: units.map((unit) => ({ unit, readAt: group.world.now, beatAt: beatAt(group) - 0.5 })),
    });
  await group.run(30);
  return group;
}

const timeOf = (group: MeasuredGroup, field: 'writesStopTime' | 'writesResumeTime' | 'endTime'): number =>
  Date.parse(group.status.outage?.[field] ?? '');

/** Redis refuses writes for its disk from now on, and the write trial reports that a second later. */
function fillDisk(group: MeasuredGroup, node: string): void {
  const server = group.world.get(node);
  Object.assign(server, { savesFail: true, isDiskFailing: true });
  group.after(1, () => Object.assign(server, { isDiskBlocking: true }));
}

for (const isStartSeen of [false, true])
  test(`a stop of writes that ended in a long gap between probes is a true lower bound, with its start ${isStartSeen ? 'seen' : 'unseen'}`, async () => {
    const group = await MeasuredGroup.healthy(false);
    const { world } = group;
    group.edit({ paused: true });
    if (!isStartSeen) group.restart();
    Object.assign(world.get('a'), { pausedUntil: world.now + 10_200 });
    const resumedAt = world.now + 10_200;
    await group.run(10);
    world.advance(isStartSeen ? 3_000 : 1_000);
    await group.run(3);
    assert.equal(group.status.outage?.atLeast, true, JSON.stringify(group.status.outage));
    const earlyMs = resumedAt - timeOf(group, 'writesResumeTime');
    assert.ok(earlyMs >= 0 && earlyMs < 1_000, `${earlyMs} ms`);
  });

test('the time in which a primary served behind a dead switch is no downtime, even if it then rebooted', async () => {
  const group = await MeasuredGroup.healthy(false);
  group.loseSwitch(15);
  group.after(8, () => group.losePower('a', 2));
  await group.run(60);
  assert.deepEqual(
    group.outages.map(({ atLeast }) => atLeast),
    [true],
  );
  const missingMs = group.downMs - group.reportedMs;
  assert.ok(missingMs >= -500 && missingMs < 3_000, `${missingMs} ms are missing`);
});

for (const hasPrograms of [false, true])
  test(`a power loss that the standby confirms counts in full, and is no lower bound, ${hasPrograms ? 'with' : 'without'} programs`, async () => {
    const group = await MeasuredGroup.healthy(hasPrograms);
    const since = group.world.now;
    group.losePower('a', 30);
    await group.run(60);
    assert.deepEqual(
      group.outages.map(({ cause, atLeast }) => [cause, atLeast]),
      [['PrimaryHostDown', undefined]],
    );
    // A silence is dated back to the last reply, by at most the second between two probes.
    const earlyMs = Math.floor(since) - timeOf(group, 'writesStopTime');
    assert.ok(earlyMs >= 0 && earlyMs <= 1_000, `${earlyMs} ms`);
  });

test('writes stop when Redis begins to wait for its replicas in a shutdown', async () => {
  const group = await MeasuredGroup.healthy(false);
  const connect = group.nodes.bind(group);
  group.nodes = () => {
    const nodes = connect();
    const redis = nodes.get('a')?.redis ?? assert.fail();
    const observe = redis.observe.bind(redis);
    redis.observe = async () => ({ ...(await observe()), isShuttingDown: true });
    return nodes;
  };
  const since = group.world.now;
  await group.run(1);
  assert.equal(timeOf(group, 'writesStopTime'), Math.floor(since));
  assert.deepEqual([group.status.outage?.cause, group.outages], ['PrimaryStopped', []]);
});

test('a full disk stops writes from when INFO shows it, not from the report of the write trial', async () => {
  const group = await MeasuredGroup.healthy(false);
  const since = group.world.now;
  fillDisk(group, 'a');
  await group.run(10);
  assert.equal(timeOf(group, 'writesStopTime'), Math.floor(since));
});

test('a failover to a standby with a full disk does not end the outage', async () => {
  const group = await MeasuredGroup.healthy(false);
  const { world } = group;
  Object.assign(world.get('b'), { savesFail: true, isDiskFailing: true });
  group.leaveCrashedRedisDown();
  endProcess(world.get('a'), 'crashed', world.now);
  while (world.get('b').role !== 'primary') await group.run(0.001);
  fillDisk(group, 'b');
  await group.run(15);
  assert.deepEqual([group.outages, group.status.outage?.cause], [[], 'PrimaryProcessDead']);
});

test('a heartbeat from before the start has returned ends the outage', async () => {
  let beatAt: number | undefined;
  const group = await warmGroup(({ world }) => beatAt ?? world.now);
  const { world } = group;
  beatAt = world.now - 100;
  const startUnit = world.startUnit.bind(world);
  world.startUnit = (node, unit) => {
    startUnit(node, unit);
    beatAt = world.now + 50;
    world.advance(100);
  };
  group.edit({ primary: 'b' });
  await group.run(3);
  assert.ok(timeOf(group, 'endTime') - beatAt < 100, JSON.stringify(group.status.outage));
});

/** Moves the programs to b. Their only heartbeat is `beatMs` after the start, and each reading takes 300 ms. */
async function moveWithSlowReadings(source: object, beatMs: number): Promise<MeasuredGroup> {
  const group = await MeasuredGroup.healthy(true);
  const { world } = group;
  let beatAt: number | undefined;
  const { staleAfterSeconds, startupSeconds } = heartbeat;
  const spec = { ...source, staleAfterSeconds, startupSeconds };
  group.edit({ units: units.map((name) => ({ name, standby: 'Warm', heartbeat: spec })) });
  group.programs = () => ({
    heartbeats: units.map((unit) => ({
      unit,
      readAt: world.now,
      beatAt: (beatAt ?? world.now) - 0.5,
      tookMs: 300,
    })),
  });
  await group.run(30);
  const startUnit = world.startUnit.bind(world);
  world.startUnit = (node, unit) => {
    startUnit(node, unit);
    if (node === 'b') beatAt = world.now + beatMs;
    world.advance(100);
  };
  group.edit({ primary: 'b' });
  await group.run(3);
  return group;
}

for (const source of [{ file: { path: '/run/beat' } }, { http: { url: 'http://localhost/beat' } }])
  test(`a slow reading of the new primary's own ${Object.keys(source)} heartbeat ends the outage at once`, async () => {
    const { status } = await moveWithSlowReadings(source, 50);
    const { endTime, unitsStartTime } = status.outage ?? {};
    assert.ok(endTime !== undefined && endTime === unitsStartTime, JSON.stringify(status.outage));
  });

test('a slow reading of a heartbeat that the old primary may have written does not end the outage', async () => {
  const { status } = await moveWithSlowReadings({ redis: { key: 'beat' } }, 50);
  assert.deepEqual([status.outage?.cause, status.outage?.endTime], ['Requested', undefined]);
});

test('warm programs that ran through a stop of writes did not start when the next controller did', async () => {
  const group = await warmGroup(({ world }) => world.now);
  const { world, programs } = group;
  group.edit({ paused: true });
  await group.run(5);
  const server = world.get('a');
  server.pausedUntil = world.now + 8_000;
  const resumedAt = server.pausedUntil;
  await group.run(6);
  group.loseController(3);
  // The first reading comes after the first pass.
  group.programs = () => ({});
  group.after(6, () => Object.assign(group, { programs }));
  await group.run(10);
  assert.ok([...world.host('a').units.values()].every(isPastGate));
  assert.equal(group.status.outage?.unitsStartTime, undefined);
  assert.ok(timeOf(group, 'endTime') <= resumedAt, JSON.stringify(group.status.outage));
});

async function forceMoveWhileLoading(group: MeasuredGroup): Promise<void> {
  const { world } = group;
  for (const unit of world.host('b').units.values()) {
    unit.gateAfterMs = 30_000;
    start(unit, world.now);
  }
  await group.run(2);
  group.annotations = { [forceAnnotation]: isoTime(world.now) };
  group.edit({ primary: 'b' });
  await group.run(45);
}

test('a forced move to programs that still load reports the rest of their load as downtime', async () => {
  let stoppedAt = 0;
  const group = await warmGroup(({ world }) => {
    const [{ since = 0, gateAfterMs = 0 } = {}] = world.host('b').units.values();
    if ([...world.host('a').units.values()].some(isPastGate)) stoppedAt = world.now;
    return world.now < since + gateAfterMs ? stoppedAt : world.now;
  });
  await forceMoveWhileLoading(group);
  assert.equal(Math.round(group.reportedMs / 1000), 28);
  assert.match(group.notified, /programs were down for 28 s, until their first heartbeat/);
});

test('without a heartbeat, such a move does not pass the opening of the gates off as its downtime', async () => {
  const group = await warmGroup();
  await forceMoveWhileLoading(group);
  assert.equal(group.status.outage?.atLeast, true);
  assert.match(group.notified, /programs were down for an unknown time. No writes for \d/);
});
