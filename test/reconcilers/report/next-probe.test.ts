import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Memory } from '../../../reconcilers/facts/memory.ts';
import type { Plan } from '../../../reconcilers/plan/plan.ts';
import type { PrimaryVerdict } from '../../../reconcilers/primary/decide-primary.ts';
import { nextProbe, waitsOf } from '../../../reconcilers/report/next-probe.ts';
import { units } from '../../support/world/sim-group.ts';
import type { GroupOptions } from '../group-of.ts';
import { ago, crashed, groupOf, machine, now, replicaOf } from '../group-of.ts';

interface Pass extends GroupOptions {
  readonly verdict?: Partial<PrimaryVerdict>;
  readonly plan?: Partial<Plan>;
  readonly isPutOff?: boolean;
}

const lastTransition = {
  kind: 'Failover',
  to: 'ct100',
  epoch: 3,
  cause: 'PrimaryProcessDead',
  startTime: ago(5),
  completionTime: ago(4),
} as const;
const waits = {
  analysis: { verdict: 'wait', reason: 'PrimaryNotAnswering', message: '', fence: 'none' },
} as const;
const failing = { verdict: waits };
const syncing = { nodes: { ct101: { redis: replicaOf('ct100', { link: 'syncing' }) } } };
const formerPrimary = (seconds: number) => ({
  ...crashed,
  memory: {
    lastSeen: { replicationId: 'id-0', offset: 5_000, time: ago(seconds) },
    redisDownSince: now - seconds * 1000,
  },
});
const starting = { host: machine('starting') };
const crashLoops = Object.fromEntries(units.map((name) => [name, { ends: 3, crashes: 3, upSince: now }]));

/** In how many ms the next probe is due; undefined: at the usual probe. */
const cases: readonly (readonly [string, Pass, number | undefined])[] = [
  ['nothing is going on', {}, undefined],
  ['the plan waits for a lease that ends in 17 s', { plan: { retryInMs: 17_000 } }, 17_000],
  ['the verdict may change before that', { plan: { retryInMs: 17_000 }, verdict: { decidesInMs: 900 } }, 900],
  ['what was due is due now', { plan: { retryInMs: 0 } }, 1],
  ['the last failover cools down for another 6 s', { status: { lastTransition } }, 6_000],
  ['a record was put off, since it may be over in a moment', { isPutOff: true }, 1_000],
  ['a replica copies the data', syncing, 100],
  ['a Redis loads its data', { nodes: { ct101: { redis: { state: 'loading' } } } }, 100],
  [
    'the former primary crashed 2 s ago, and may come back as a second one',
    { nodes: { ct101: formerPrimary(2) } },
    100,
  ],
  ['the former primary has been down for a while', { nodes: { ct101: formerPrimary(60) } }, undefined],
  ['programs are starting', { nodes: { ct100: starting } }, 100],
  [
    'programs are in a crash loop, which may last for days',
    { nodes: { ct100: { ...starting, memory: { unitRuns: crashLoops } } } },
    undefined,
  ],
  ['the primary has just stopped answering', failing, 5],
];

/** Returns the delays of passes at these times, in ms from now. A single pass is repeated. */
function delaysAt(times: readonly number[], ...passes: readonly Pass[]): (number | undefined)[] {
  let remembered: Memory | undefined;
  return times.map((ms, at) => {
    const { verdict, plan, isPutOff = false, ...options } = passes[at] ?? passes[0] ?? {};
    const group = groupOf(options);
    const decided = { current: 'ct100', settled: true, ...verdict };
    const listed = waitsOf(group, decided, { actions: [], ...plan }, isPutOff);
    const next = nextProbe({ memory: remembered ?? group.memory, now: now + ms }, listed);
    remembered = next.memory;
    return next.lookAgainInMs;
  });
}

for (const [what, pass, expected] of cases)
  test(`the next look is ${expected === undefined ? 'the usual probe' : `due in ${expected} ms`} when ${what}`, () => {
    assert.deepEqual(delaysAt([0], pass), [expected]);
  });

const lastingWaits: Readonly<Record<string, Pass>> = {
  'a resync': syncing,
  'a load': { nodes: { ct101: { redis: { state: 'loading' } } } },
  'a program that starts': { nodes: { ct100: starting } },
  'a former primary': { nodes: { ct101: formerPrimary(0) } },
  'a primary that is down': { ...failing, nodes: { ct100: crashed } },
  'a failover from a primary that still answers': failing,
  'something that the plan polls': { plan: { retryInMs: 50 } },
  'something that stays due': { plan: { retryInMs: 0 } },
};

for (const [what, pass] of Object.entries(lastingWaits))
  test(`the delay grows until the usual probes take over, while the controller waits for ${what}`, () => {
    const delays = delaysAt([0, 4_000, 19_000, 20_000, 3_600_000], pass);
    assert.deepEqual(delays.slice(1), [200, 950, undefined, undefined]);
  });

test('starts of a former primary that keep failing do not keep the probes frequent', () => {
  const down = formerPrimary(60);
  const delayAfter = (count: number) => {
    const memory = { ...down.memory, redisStarts: { count, at: now } };
    return delaysAt([0], { nodes: { ct101: { ...down, memory } } })[0];
  };
  assert.deepEqual([1, 2, 7, 5_000].map(delayAfter), [20, 40, 1_000, 1_000]);
});

test('a countdown is met exactly, however long it has run', () => {
  const passes = [60_000, 30_000, 3].map((retryInMs) => ({ plan: { retryInMs } }));
  assert.deepEqual(delaysAt([0, 30_000, 59_997], ...passes), [60_000, 30_000, 3]);
});

test('a new wait starts with a short delay, beside an old one and after it', () => {
  const times = [0, 60_000, 120_000, 121_000];
  assert.deepEqual(delaysAt(times, syncing, { ...syncing, ...failing }, {}, syncing), [
    100,
    5,
    undefined,
    100,
  ]);
});
