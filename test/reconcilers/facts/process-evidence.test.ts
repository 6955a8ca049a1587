import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HostView, UnitView } from '../../../reconcilers/facts/observation.ts';
import {
  cpuNow,
  processEvidence,
  processNow,
  runsOutsideUnit,
} from '../../../reconcilers/facts/process-evidence.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { machine, primaryView } from '../group-of.ts';

const host = (unit: Partial<UnitView>): HostView => ({
  state: 'answers',
  bootId: 'boot',
  epoch: 1,
  units: [],
  redisUnit: { ...plainUnit('redis-server.service', 'running'), ...unit },
});

const cases: readonly (readonly [string, HostView, ReturnType<typeof processEvidence>])[] = [
  ['a unit that runs has its process', host({ state: 'running' }), 'processThere'],
  ['a unit that failed has crashed', host({ state: 'failed', result: 'signal' }), 'crashed'],
  ['a unit that was stopped ended cleanly', host({ state: 'stopped' }), 'stoppedCleanly'],
  [
    'a unit that is stopping has not ended: a save that fails has it go on',
    host({ state: 'stopping' }),
    'stopping',
  ],
  ['a unit that was killed has crashed', host({ state: 'stopped', result: 'signal' }), 'crashed'],
  [
    'a unit that waits for its restart has crashed',
    host({ state: 'starting', result: 'signal', restarts: 1 }),
    'crashed',
  ],
  [
    'a unit that its supervisor is starting again has crashed',
    host({ state: 'starting', restarts: 1 }),
    'crashed',
  ],
  [
    'a unit that somebody has started is there while Redis loads its data (seeds 60072, 60076 and 60162)',
    host({ state: 'starting' }),
    'processThere',
  ],
  ['a host that does not know the unit knows nothing', host({ state: 'unknownUnit' }), 'none'],
  ['a silent host says nothing', { state: 'silent' }, undefined],
];

for (const [sentence, view, evidence] of cases)
  test(sentence, () => assert.equal(processEvidence(view), evidence));

const stopped = host({ state: 'stopped' });
const outside: readonly (readonly [
  string,
  HostView,
  string | undefined,
  string | undefined,
  boolean,
  boolean,
])[] = [
  [
    'a Redis that still answers a look after its unit has ended is not run by it',
    stopped,
    'run',
    'run',
    false,
    true,
  ],
  ['a unit that ended while Redis was asked may have run it', stopped, 'run', undefined, false, false],
  ['a Redis that was started again since is not known yet', stopped, 'next run', 'run', false, false],
  ['a Redis that its unit did not run still is outside when it hangs', stopped, undefined, 'run', true, true],
  ['a unit that runs again runs Redis', host({}), 'run', 'run', true, false],
  ['while the host is silent, what was known stays', { state: 'silent' }, undefined, undefined, true, true],
];

for (const [sentence, view, run, runBesideEndedUnit, wasOutside, expected] of outside)
  test(sentence, () =>
    assert.equal(runsOutsideUnit(view, run, { runBesideEndedUnit, wasOutside }), expected),
  );

test('what the host says of the process counts from when it first said so', () => {
  const stopped = { says: 'stoppedCleanly', since: 1_000 } as const;
  assert.deepEqual(processNow(undefined, 'stoppedCleanly', 1_000), stopped);
  assert.deepEqual(processNow(stopped, 'stoppedCleanly', 5_000), stopped);
  assert.deepEqual(processNow(stopped, 'processThere', 5_000), { says: 'processThere', since: 5_000 });
});

test('a host that is silent for a moment takes nothing back', () => {
  const crashed = { says: 'crashed', since: 1_000 } as const;
  assert.deepEqual(processNow(crashed, undefined, 5_000), crashed);
});

test('a Redis that saves for 3 s and then ends was stopped once, 3 s ago', () => {
  const stopping = processNow(undefined, 'stopping', 1_000);
  assert.deepEqual(processNow(stopping, 'stoppedCleanly', 4_000), { says: 'stoppedCleanly', since: 1_000 });
});

const uses = (cpuSeconds: number, redis = false) => ({
  host: machine('running', { redisUnit: { ...plainUnit('redis-server.service', 'running'), cpuSeconds } }),
  redis: redis ? primaryView() : ({ state: 'silent' } as const),
});
const idle = { seconds: 10, at: 1_000, works: false };

test('a silent process that used half a core for a second works', () => {
  assert.equal(cpuNow(idle, uses(10.5), 2_000)?.works, true);
});

test('one that uses nothing hangs, since it was first found so after its work', () => {
  const worked = { ...idle, works: true };
  const hangs = cpuNow(worked, uses(10), 2_000);
  assert.equal(hangs?.works, false);
  assert.equal(hangs.idleSince, 2_000);
  assert.equal(cpuNow(hangs, uses(10), 3_000)?.idleSince, 2_000);
});

/** An unreachable Redis that is probed once a second, and uses this much processor time (s) between two probes. */
const unreachableFor = (...used: readonly number[]) =>
  used.reduce<NonNullable<ReturnType<typeof cpuNow>>>(
    (before, more) => cpuNow(before, uses(before.seconds + more), before.at + 1_000) ?? before,
    idle,
  );

test('one that was long idle before it began to compute was not blocked until then', () => {
  assert.equal(unreachableFor(0, 0, 0, 0, 0, 0, 1, 1).worksSince, 7_000);
  assert.equal(unreachableFor(1, 1).worksSince, undefined);
  assert.equal(unreachableFor(1, 0, 0, 1).worksSince, undefined, 'it waited for its disk');
});

test('one whose host was silent for a while was blocked for no less time than its work took (seed 400977)', () => {
  const answered = cpuNow(undefined, uses(10, true), 1_000);
  assert.equal(cpuNow(answered, uses(15), 11_000)?.worksSince, 6_000);
  // It was unreachable already: what it did before counts, too.
  assert.equal(cpuNow(idle, uses(15), 11_000)?.worksSince, undefined);
});

test('two looks that are too close measure nothing, nor does a process that answers', () => {
  assert.equal(cpuNow(idle, uses(11), 1_299), idle);
  assert.equal(cpuNow(idle, uses(11, true), 2_000)?.works, false);
});

test('a Redis that stalls between two probes counts as hung only from the probe that it left unanswered', () => {
  const idle = host({ cpuSeconds: 5 });
  const answered = cpuNow(undefined, { host: idle, redis: primaryView() }, 1_000);
  const first = cpuNow(answered, { host: idle, redis: { state: 'silent' } }, 2_000);
  assert.equal(cpuNow(first, { host: idle, redis: { state: 'silent' } }, 3_000)?.idleSince, 2_000);
});
