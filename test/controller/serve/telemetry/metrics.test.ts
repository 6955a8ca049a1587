import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { LagClock } from '../../../../controller/serve/telemetry/group-figures.ts';
import { Metrics } from '../../../../controller/serve/telemetry/metrics.ts';
import { endProcess, startProcess } from '../../../support/node/server.ts';
import { wrongWallClock, yearMs } from '../../../support/wall-clock.ts';
import { SimGroup } from '../../../support/world/sim-group.ts';

const promtool = join(import.meta.dirname, '../../../../.cache/debian/usr/bin/promtool');

/** The series without their values. */
const seriesIn = (text: string): string[] =>
  text
    .split('\n')
    .flatMap((line) => (line.startsWith('#') || line === '' ? [] : [line.slice(0, line.lastIndexOf(' '))]));

async function observed(group: SimGroup, metrics: Metrics, seconds: number): Promise<string> {
  for (const end = group.world.now + seconds * 1000; group.world.now < end;) {
    const result = await group.pass();
    for (const event of group.events) metrics.note({ ...event, key: 'quantshift', pass: 1 });
    group.world.advance(result === 'acted' ? 1 : 1000);
  }
  return (await metrics.page()).text;
}

test('no series but findings appears or vanishes with a failover, and Prometheus finds nothing wrong with them', async () => {
  const group = new SimGroup(['a', 'b'], 15);
  const metrics = new Metrics();
  // The series are compared while the old primary is down, too.
  group.leaveCrashedRedisDown();
  assert.ok(await group.settle());
  const before = await observed(group, metrics, 3);
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  const after = await observed(group, metrics, 40);
  startProcess(group.world.get('a'), group.world.now);
  const healed = await observed(group, metrics, 60);
  const isOurs = (name: string): boolean => !/^understudy_(actions_total|finding)/.test(name);
  assert.deepEqual(seriesIn(after).filter(isOurs), seriesIn(before).filter(isOurs));
  assert.deepEqual(seriesIn(healed).filter(isOurs), seriesIn(before).filter(isOurs));
  assert.match(before, /^understudy_transitions_total\{group="quantshift",kind="Failover"\} 0$/m);
  assert.match(after, /^understudy_transitions_total\{group="quantshift",kind="Failover"\} 1$/m);
  assert.match(after, /^understudy_replica_lag_bytes\{group="quantshift",node="a"\} nan$/im);
  execFileSync(promtool, ['check', 'metrics'], { input: after });
});

test('a step of the wall clock moves the time of the last pass with it, and costs no lease', async (t) => {
  const [group, metrics, setError] = [new SimGroup(['a', 'b'], 600), new Metrics(), wrongWallClock(t)];
  assert.ok(await group.settle());
  await observed(group, metrics, 1);
  for (const errorMs of [yearMs, -yearMs]) {
    setError(errorMs);
    const { text } = await metrics.page();
    const figure = (name: string): number =>
      Number(new RegExp(`^understudy_${name}.* (\\S+)$`, 'm').exec(text)?.[1]);
    assert.equal(Math.round((Date.now() / 1000 - figure('last_pass_timestamp_seconds')) / 600 + 1), 1);
    assert.equal(Math.round(figure('lease_') / 600), 1);
  }
});

test('a group that is gone leaves no series behind', async () => {
  const group = new SimGroup(['a', 'b']);
  const metrics = new Metrics();
  assert.ok(await group.settle());
  await observed(group, metrics, 1);
  metrics.note({ kind: 'gone', key: 'quantshift' });
  assert.doesNotMatch((await metrics.page()).text, /quantshift/);
});

test('the lag in seconds is the time since the primary passed the point that the replica has reached', () => {
  const lag = new LagClock();
  for (let second = 0; second <= 600; second += 1)
    lag.note('one', { at: second * 1000, offset: second * 100 }, Math.min(second * 100, 30_000));
  assert.equal(lag.secondsBehind(60_000, 600_000), 0);
  const behind = lag.secondsBehind(30_000, 600_000);
  assert.ok(behind > 290 && behind <= 300, String(behind));
  lag.note('another', { at: 601_000, offset: 5 }, 5);
  assert.equal(lag.secondsBehind(5, 601_000), 0);
});
