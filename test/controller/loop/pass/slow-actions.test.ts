import assert from 'node:assert/strict';
import { test } from 'node:test';
import { takesWrites } from '../../../support/node/server.ts';
import { isPastGate } from '../../../support/node/unit.ts';
import { RunningLoop } from './running-loop.ts';

const acceptsWrites = ({ group: { world } }: RunningLoop, name: string) =>
  takesWrites(world.get(name), world.now);

const programsOn = ({ group: { world } }: RunningLoop, name: string) =>
  [...world.host(name).units.values()].filter(isPastGate).length;

test('a crash during a slow stop is followed by a failover at once, and the programs wait for that stop', async () => {
  const loop = await RunningLoop.start();
  const { world } = loop.group;
  for (const unit of world.host('a').units.values()) unit.kind = 'slow';
  loop.delayStops('a', 25_000);
  loop.group.edit({ primary: 'b' });
  await loop.run(1_500);
  loop.crash('a');
  await loop.run(500);
  assert.ok(acceptsWrites(loop, 'b'));
  assert.equal(programsOn(loop, 'b'), 0);
  for (const unit of world.host('a').units.values()) unit.state = 'stopped';
  await loop.run(27_000);
  assert.equal(programsOn(loop, 'b'), 2);
  assert.deepEqual(world.violations, []);
});

test('a switchover whose host needs 3 s for every stop completes, and no stop is sent beside another', async () => {
  const loop = await RunningLoop.start();
  loop.delayStops('a', 3_000);
  loop.group.edit({ primary: 'b' });
  await loop.run(10_000);
  assert.equal(programsOn(loop, 'b'), 2);
  assert.equal(loop.count('stopUnits'), 1);
  assert.equal(loop.count('startUnits'), 1);
  assert.equal(loop.group.status.failedAttempt, undefined);
});

test('the virtual IP is not held ready again and again while the stop of a switchover is suspended', async () => {
  const loop = await RunningLoop.start();
  loop.group.addAddress();
  await loop.run(5_000);
  const host = loop.host('a');
  const stop = host.stopUnits.bind(host);
  host.stopUnits = (units, epoch) => loop.sleep(8_000).then(() => stop(units, epoch));
  loop.group.edit({ primary: 'b' });
  await loop.run(7_000);
  assert.equal(loop.count('expectAddress'), 1);
  await loop.run(15_000);
  assert.equal(programsOn(loop, 'b'), 3);
});

test("a failover stays open while its stop is suspended, and records the programs' downtime", async () => {
  const loop = await RunningLoop.start();
  const units = [...loop.group.world.host('a').units.values()];
  for (const unit of units) unit.kind = 'slow';
  loop.delayStops('a', 3_500);
  loop.crash('a');
  await loop.run(3_000);
  assert.equal(loop.group.status.transition?.kind, 'Failover');
  for (const unit of units) unit.state = 'stopped';
  await loop.run(6_000);
  assert.equal(typeof loop.group.status.lastTransition?.unitsSeconds, 'number');
});

test('a fence that closes the connection to Redis is followed by the promotion in the same pass', async () => {
  const loop = await RunningLoop.start();
  const host = loop.host('a');
  const command = host.runCommand.bind(host);
  host.runCommand = async (what, epoch) => {
    await loop.sleep(100);
    loop.loseConnection('a');
    await loop.sleep(100);
    return command(what, epoch);
  };
  loop.group.world.hang('a');
  await loop.run(10_000);
  const passOf = (kind: string) =>
    loop.events.flatMap((event) =>
      event.kind === 'acted' && event.action.kind === kind ? [event.pass] : [],
    );
  assert.equal(passOf('fence').length, 1);
  assert.deepEqual(passOf('promote'), passOf('fence'));
});

test('a hung Redis that answers for a moment while it is being fenced does not cancel the failover', async () => {
  const loop = await RunningLoop.start();
  const { epoch = 0 } = loop.group.status;
  const { world } = loop.group;
  const host = loop.host('a');
  const command = host.runCommand.bind(host);
  host.runCommand = async (what, under) => {
    if (what !== 'stopRedis') return command(what, under);
    await loop.sleep(2_500);
    // systemd sends SIGCONT with SIGTERM.
    world.wake('a');
    await loop.sleep(1_000);
    world.hang('a');
    return command(what, under);
  };
  world.hang('a');
  await loop.run(20_000);
  const { lastTransition } = loop.group.status;
  assert.deepEqual([lastTransition?.cause, lastTransition?.epoch], ['PrimaryHung', epoch + 1]);
});

test('a start that is suspended while it proves the stop elsewhere goes no further after a failover', async () => {
  const loop = await RunningLoop.start();
  const { world, meddling } = loop.group;
  loop.delayStops('b', 10_000);
  world.crashUnit('a', 'bot-a.service');
  await loop.run(4_000);
  let starts = 0;
  loop.host('a').startUnits = async () => {
    starts += 1;
    return { kind: 'done' };
  };
  loop.crash('a');
  await loop.run(15_000);
  assert.ok(meddling.effects.includes('promote b'));
  assert.equal(starts, 0);
  assert.equal(programsOn(loop, 'b'), 2);
});

test('a standby that dies while a host is slow to answer costs no writes', async () => {
  const loop = await RunningLoop.start();
  loop.group.leaveCrashedRedisDown();
  loop.delayStops('b', 15_000);
  loop.group.world.crashUnit('a', 'bot-a.service');
  await loop.run(1_500);
  loop.crash('b');
  await loop.run(4_000);
  assert.ok(acceptsWrites(loop, 'a'));
});

test('probes go on while the store takes 20 s for a write, and the write fence is lifted meanwhile', async () => {
  const loop = await RunningLoop.start();
  loop.writeMs = 20_000;
  loop.group.leaveCrashedRedisDown();
  await loop.run(3_000);
  loop.crash('b');
  await loop.run(4_000);
  assert.ok(acceptsWrites(loop, 'a'));
  assert.ok(loop.events.filter(({ kind }) => kind === 'decided').length >= 5);
});

test('a failover succeeds under one epoch with a store that takes 3 s for every write', async () => {
  const loop = await RunningLoop.start();
  const { epoch = 0 } = loop.group.status;
  loop.writeMs = 3_000;
  loop.crash('a');
  await loop.run(20_000);
  assert.ok(acceptsWrites(loop, 'b'));
  assert.equal(programsOn(loop, 'b'), 2);
  assert.equal(loop.group.status.epoch, epoch + 1);
});

test('a primary that is back after 2 s is never taken for dead, although a write of status takes 6 s meanwhile', async () => {
  const loop = await RunningLoop.start();
  const { world } = loop.group;
  const redis = loop.nodes.get('a')?.redis ?? assert.fail('no node');
  const observe = redis.observe.bind(redis);
  // Too slow for the short wait that a node gets after a probe that it missed.
  redis.observe = () => loop.sleep(100).then(() => observe());
  loop.writeMs = 6_000;
  world.cut('@', 'a', true);
  world.cut('@host', 'a', true);
  world.cut('b', 'a', true);
  await loop.run(2_500);
  world.cut('@', 'a', false);
  await loop.run(8_000);
  world.cut('@host', 'a', false);
  world.cut('b', 'a', false);
  await loop.run(20_000);
  const verdicts = loop.events.flatMap((event) =>
    event.kind === 'decided' ? [event.decision.verdict.analysis?.verdict] : [],
  );
  assert.deepEqual(new Set(verdicts), new Set(['wait', 'alive']));
});
