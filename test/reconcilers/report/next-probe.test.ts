import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Plan } from '../../../reconcilers/plan/plan.ts';
import type { PrimaryVerdict } from '../../../reconcilers/primary/decide-primary.ts';
import { nextProbe } from '../../../reconcilers/report/next-probe.ts';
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
const downFor = (ms: number) => ({ ct100: { memory: { redisDownSince: now - ms } } });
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
  [
    'a replica copies the data',
    { nodes: { ct101: { redis: replicaOf('ct100', { link: 'syncing' }) } } },
    100,
  ],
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
  ['the primary has just stopped answering', { verdict: waits, nodes: downFor(0) }, 5],
  ['the primary has not answered for 400 ms', { verdict: waits, nodes: downFor(400) }, 100],
  ['the primary has not answered for an hour', { verdict: waits, nodes: downFor(3_600_000) }, 200],
];

for (const [what, { verdict, plan, isPutOff = false, ...options }, expected] of cases)
  test(`the next look is ${expected === undefined ? 'the usual probe' : `due in ${expected} ms`} when ${what}`, () => {
    const decided = { current: 'ct100', settled: true, ...verdict };
    assert.equal(nextProbe(groupOf(options), decided, { actions: [], ...plan }, isPutOff), expected);
  });
