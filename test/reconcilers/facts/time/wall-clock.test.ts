import assert from 'node:assert/strict';
import { test } from 'node:test';
import { z } from 'zod';
import { Calendar } from '../../../../controller/loop/pass/calendar.ts';
import { drainAnnotation, drillAnnotation, holdAnnotation } from '../../../../crd/annotations.ts';
import { utcTime } from '../../../../crd/field-formats.ts';
import { formatDrillRequest } from '../../../../crd/requests/drill-request.ts';
import { formatTimedNames } from '../../../../crd/requests/timed-names.ts';
import { statusSchema } from '../../../../crd/status.ts';
import { wholeSecond } from '../../../../reconcilers/facts/iso-time.ts';
import { timeFields, wallAfter } from '../../../../reconcilers/facts/time/pinned-times.ts';
import { agreedWall, instantOf } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { endProcess, startProcess } from '../../../support/node/server.ts';
import { withShiftedTimes, yearMs } from '../../../support/wall-clock.ts';
import { SimGroup } from '../../../support/world/sim-group.ts';
import { simClock } from '../../../support/world/sim-ports.ts';
import { runPasses } from '../../../support/world/sim-steps.ts';

const hourMs = 3_600_000;

/** A settled group whose controller started at this time, by a clock that may be wrong. */
async function startedAt(time: string, spec: Partial<SimGroup['spec']> = {}): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b'], 5);
  group.world.now = Date.parse(time);
  group.edit(spec);
  const calendar = new Calendar(simClock(group.world));
  group.programs = () => {
    const drillDue = group.spec.drill && calendar.lastDue(group.spec.drill, group.wall);
    return drillDue === undefined ? {} : ({ drillDue } as never);
  };
  assert.ok(await group.settle());
  await runPasses(group, 12);
  return group;
}

const wallNow = ({ world, clockErrorMs }: SimGroup): number => world.now + clockErrorMs;

function setClock(group: SimGroup, time: string): void {
  group.clockErrorMs = Math.round(Date.parse(time) - group.world.now);
}

/** The start times of the drills that begin within these seconds. */
async function drillsWithin(group: SimGroup, seconds: number): Promise<string[]> {
  const times = new Set<string>();
  for (let second = 0; second < seconds; second += 1) {
    await runPasses(group, 1);
    const startTime = group.status.drills?.open?.startTime;
    if (startTime !== undefined) times.add(startTime.slice(0, 16));
  }
  return [...times];
}

const drill = { schedule: '56 22 * * *', timeZone: 'UTC', kind: 'switchover', maxSeconds: 120 } as const;

test('a drill keeps its hour after the clock is set right, and no missed one is made up for', async () => {
  const group = await startedAt('2027-03-01T22:55:20Z', { drill });
  setClock(group, '2027-03-05T07:55:50Z');
  assert.deepEqual(await drillsWithin(group, 40), []);
  assert.ok(!group.status.findings?.some(({ reason }) => reason === 'DrillOverdue'));
  group.world.advance(Date.parse('2027-03-05T22:55:55Z') - wallNow(group));
  assert.deepEqual(await drillsWithin(group, 60), ['2027-03-05T22:56']);
});

test('a step back repeats no drill, and one that was held under a future date postpones none', async () => {
  const group = await startedAt('2028-03-01T22:55:30Z', { drill });
  assert.deepEqual(await drillsWithin(group, 60), ['2028-03-01T22:56']);
  setClock(group, '2028-03-01T22:55:55Z');
  assert.deepEqual(await drillsWithin(group, 40), []);
  setClock(group, '2027-03-01T22:55:30Z');
  group.restart();
  assert.deepEqual(await drillsWithin(group, 60), ['2027-03-01T22:56']);
});

for (const [way, errorMs] of [
  ['forward', 9 * hourMs],
  ['back', -9 * hourMs],
] as const) {
  test(`after a step ${way}, a hold ends and a request counts by the wall clock`, async () => {
    const group = await startedAt('2027-03-01T12:00:00Z');
    group.clockErrorMs = errorMs;
    const until = wholeSecond(wallNow(group) + 10_000);
    group.annotations = { [holdAnnotation]: formatTimedNames([{ name: 'bot-a.service', until }]) };
    await runPasses(group, 5);
    assert.deepEqual(group.status.heldUnits, [{ name: 'bot-a.service', until }]);
    await runPasses(group, 20);
    assert.equal(group.status.heldUnits, undefined);
    group.annotations = { [drillAnnotation]: formatDrillRequest({ kind: 'switchover', at: wallNow(group) }) };
    const asked = wallNow(group);
    await group.pass();
    assert.equal(Date.parse(group.status.drills?.open?.startTime ?? ''), Math.floor(asked));
  });

  test(`after a step ${way}, a failback waits for its window on the wall clock`, async () => {
    const window = { from: '12:00', to: '13:00', timeZone: 'UTC' };
    const failback = { policy: 'Automatic', stableSeconds: 1, window } as const;
    const group = await startedAt('2027-03-01T12:00:00Z', { failback });
    group.clockErrorMs = errorMs;
    endProcess(group.world.get('a'), 'crashed', group.world.now);
    await runPasses(group, 6, 500);
    startProcess(group.world.get('a'), group.world.now);
    await runPasses(group, 40);
    assert.match(group.condition('PrimaryAsRequested')?.message ?? '', /until 2027-03-0[12]T12:00:00Z/);
    setClock(group, '2027-03-03T12:30:00Z');
    await runPasses(group, 10);
    assert.equal(group.status.currentPrimary, 'a');
  });

  test(`an outage with a step ${way} in it is recorded with its true length`, async () => {
    const group = await startedAt('2027-03-01T12:00:00Z');
    endProcess(group.world.get('a'), 'stopped', group.world.now);
    await runPasses(group, 2, 500);
    assert.equal(group.status.outage?.endTime, undefined);
    group.clockErrorMs = errorMs;
    await runPasses(group, 20);
    const { startTime = '', endTime = '' } = group.status.lastTransition?.outage ?? {};
    assert.equal(Math.round((Date.parse(endTime) - Date.parse(startTime)) / 10_000), 0);
    assert.ok(Date.parse(endTime) > Date.parse(startTime));
  });
}

/** Holds a program and drains the standby for so many seconds of the wall clock. */
function holdAndDrain(group: SimGroup, seconds: number): void {
  const until = wholeSecond(wallNow(group) + seconds * 1_000);
  group.annotations = {
    [holdAnnotation]: `bot-a.service until ${until}`,
    [drainAnnotation]: `b until ${until}`,
  };
}

const inForce = ({ status: { heldUnits = [], drainedNodes = [] } }: SimGroup): string[] =>
  [...heldUnits, ...drainedNodes].map(({ name }) => name);

test('a hold or drain that has ended does not come back with the clock, but a new one counts', async () => {
  const group = await startedAt('2027-03-01T12:00:00Z');
  holdAndDrain(group, 5);
  await runPasses(group, 10);
  for (const errorMs of [-hourMs, -yearMs]) {
    group.clockErrorMs = errorMs;
    await runPasses(group, 2);
    assert.deepEqual(inForce(group), []);
    group.restart();
  }
  holdAndDrain(group, 5);
  await runPasses(group, 2);
  assert.deepEqual([inForce(group), group.status.expiredOverrides], [['bot-a.service', 'b'], undefined]);
});

for (const isRestarted of [false, true])
  test(`a hold or drain under a future date keeps its length${isRestarted ? ' across a restart' : ''}`, async () => {
    const group = await startedAt('2028-03-01T12:00:00Z');
    holdAndDrain(group, 30);
    await runPasses(group, 3);
    group.clockErrorMs = -yearMs;
    if (isRestarted) group.restart();
    await runPasses(group, 20);
    assert.deepEqual(inForce(group), ['bot-a.service', 'b']);
    await runPasses(group, 15);
    assert.deepEqual(inForce(group), []);
  });

test('a failover that is recorded in the future causes no cooldown, and its record stays as it is', async () => {
  const group = await startedAt('2027-03-01T12:00:00Z');
  endProcess(group.world.get('a'), 'crashed', group.world.now);
  await runPasses(group, 3);
  const isCooling = (): boolean =>
    group.status.findings?.some(({ reason }) => reason === 'CoolingDown') === true;
  assert.ok(isCooling());
  group.status = withShiftedTimes(group.status, yearMs);
  const recorded = group.status.lastTransition?.completionTime;
  group.restart();
  await runPasses(group, 2);
  assert.ok(!isCooling());
  assert.equal(group.status.lastTransition?.completionTime, recorded);
});

const at = (seconds: number): string => new Date(seconds * 1_000).toISOString();

test('events in the future keep their order, and take only their own deadlines with them', () => {
  const record = { startTime: at(5_000), stepTime: at(5_010), retryTime: at(5_040), formerUntil: at(1_600) };
  const wall = wallAfter(agreedWall, { now: 1_000_000, aheadMs: 0 }, [record]);
  assert.deepEqual(
    Object.values(record).map((time) => instantOf(wall, time) / 1_000),
    [990, 1_000, 1_030, 1_600],
  );
});

test('an old event from a wrong year does not end a deadline of a clock that is slightly ahead', () => {
  const record = {
    lastTransitionTime: at(1_000 + yearMs / 1_000),
    startTime: at(1_005),
    formerUntil: at(1_605),
  };
  const wall = wallAfter(agreedWall, { now: 1_000_000, aheadMs: 0 }, [record]);
  assert.equal(instantOf(wall, record.formerUntil), 1_600_000);
});

test('events from two wrong years both count as recent', () => {
  const record = { lastPassTime: at(1_000 + yearMs / 1_000), startTime: at(1_000 + yearMs / 500) };
  const wall = wallAfter(agreedWall, { now: 1_000_000, aheadMs: 0 }, [record]);
  assert.equal(instantOf(wall, record.lastPassTime), 1_000_000 - hourMs);
});

test('a time that has left the records is forgotten', () => {
  const stepped = wallAfter(agreedWall, { now: 10_000, aheadMs: hourMs }, [{ time: at(5) }]);
  assert.deepEqual(Object.keys(stepped?.pinned ?? {}), [at(5)]);
  assert.deepEqual(wallAfter(stepped, { now: 11_000, aheadMs: hourMs }, [{}]).pinned, {});
});

test('every time in status has a field name by which it is found', () => {
  const names = new Set<string>();
  JSON.stringify(z.toJSONSchema(statusSchema), (name, value) => {
    if (value?.description === utcTime.description) names.add(name);
    return value;
  });
  assert.ok(names.has('startTime'));
  assert.deepEqual(
    [...names].filter((name) => !timeFields.test(name)),
    [],
  );
});
