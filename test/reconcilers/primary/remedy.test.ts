import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { UnitView } from '../../../reconcilers/facts/observation.ts';
import {
  firstStart,
  redisToStart,
  scriptToEnd,
  startAdvice,
  willRestart,
} from '../../../reconcilers/primary/remedy.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import type { GroupOptions } from '../group-of.ts';
import { ago, crashed, groupOf, machine, now, replicaOf, unreachableFor } from '../group-of.ts';

const simNode = (name: string) => ({ name, redis: { host: name, port: 6379 } });
const lastSeen = { replicationId: 'id-1', offset: 5_000, time: ago(5) };
const withFile = { ...crashed, memory: { lastSeen: { ...lastSeen, aofBytes: 100 } } };
const withoutFile = { ...crashed, memory: { lastSeen } };
const stopped = (unit: Partial<UnitView> = {}) => ({
  ...withFile,
  host: machine('stopped', { redisUnit: { ...plainUnit('redis-server.service', 'stopped'), ...unit } }),
});
const started = (seconds: number, count: number) => ({
  ...withFile,
  memory: { ...withFile.memory, redisStarts: { count, at: now - seconds * 1000 } },
});
const neverInSync = { ...unreachableFor(5), recorded: { inSync: false } };
const lastReported = (says: 'stopping' | 'crashed' | 'processThere', host = unreachableFor(5).host) => ({
  redis: { state: 'silent' } as const,
  ...(host && { host }),
  memory: { redisHeardAt: now - 6_000, hostHeardAt: now - 5_000, redisProcess: { says, since: now - 5_000 } },
});
const byWatchdog = (isPersistent: boolean, unit: Partial<UnitView> = {}) => ({
  ...crashed,
  host: { ...stopped(unit).host, redisStoppedByWatchdog: true },
  memory: { lastSeen, isPersistent },
});

/** ct100 is down, and nobody can take over: whose Redis is started. */
const cases: readonly (readonly [string, GroupOptions, string | undefined])[] = [
  ['ct100 crashed, and keeps an append-only file', { nodes: { ct100: withFile } }, 'ct100'],
  [
    'ct100 would come back with an old snapshot, which ct101 would copy',
    { nodes: { ct100: withoutFile } },
    undefined,
  ],
  [
    'ct100 would come back with an old snapshot, and ct101 is empty',
    { nodes: { ct100: withoutFile, ct101: { redis: replicaOf('ct100', { keys: 0 }) } } },
    'ct100',
  ],
  [
    'ct100 would come back with an old snapshot, and ct101, last in sync, is out of sight',
    { nodes: { ct100: withoutFile, ct101: unreachableFor(5) } },
    undefined,
  ],
  [
    'ct100 would come back with an old snapshot, and ct101, never in sync, is out of sight',
    { nodes: { ct100: withoutFile, ct101: neverInSync } },
    'ct100',
  ],
  [
    'ct100 came back as a replica of ct101, and would copy its older data',
    { nodes: { ct100: { redis: replicaOf('ct101', { link: 'down' }) }, ct101: withFile } },
    undefined,
  ],
  [
    'ct100 crashed after the machine of ct101, last in sync, had shut down',
    { nodes: { ct100: withoutFile, ct101: lastReported('stopping') } },
    'ct100',
  ],
  [
    'ct100 crashed, and only its host shows that ct101 did too',
    { nodes: { ct100: withoutFile, ct101: lastReported('crashed', crashed.host) } },
    'ct100',
  ],
  [
    'ct100 crashed, and ct101 was still running at its last report',
    { nodes: { ct100: withoutFile, ct101: lastReported('processThere') } },
    undefined,
  ],
  [
    'ct100 saved its data when its watchdog stopped it, and ct101 is out of sight',
    { nodes: { ct100: byWatchdog(true), ct101: unreachableFor(5) } },
    'ct100',
  ],
  [
    'its watchdog stopped ct100, which saves nothing, and ct101 is out of sight',
    { nodes: { ct100: byWatchdog(false), ct101: unreachableFor(5) } },
    undefined,
  ],
  [
    'its watchdog had to kill ct100, and ct101 is out of sight',
    { nodes: { ct100: byWatchdog(true, { state: 'failed', result: 'signal' }), ct101: unreachableFor(5) } },
    undefined,
  ],
  ['both crashed', { nodes: { ct100: withoutFile, ct101: crashed } }, 'ct100'],
  [
    'ct100 has to wait for ct102’s sake, and ct101 crashed, too',
    { nodes: { ct100: withoutFile, ct101: crashed, ct102: {} } },
    'ct101',
  ],
  ['a person stopped ct100', { nodes: { ct100: stopped() } }, undefined],
  [
    'a fence of ours stopped ct100',
    { nodes: { ct100: stopped() }, status: { stoppedRedis: ['ct100'] } },
    'ct100',
  ],
  [
    'its watchdog stopped ct100, and only its host can be reached',
    { nodes: { ct100: { ...byWatchdog(true), redis: { state: 'silent' } } } },
    'ct100',
  ],
  [
    'its watchdog is still stopping ct100, and only its host can be reached',
    { nodes: { ct100: { ...byWatchdog(true, { state: 'stopping' }), redis: { state: 'silent' } } } },
    undefined,
  ],
  ['ct100 was killed', { nodes: { ct100: stopped({ result: 'signal' }) } }, 'ct100'],
  ['ct100’s host is silent', { nodes: { ct100: unreachableFor(5) } }, undefined],
  [
    'ct100 was started half a second ago for the first time',
    { nodes: { ct100: started(0.5, 1) } },
    undefined,
  ],
  ['ct100 was started a minute ago for the ninth time', { nodes: { ct100: started(60, 9) } }, 'ct100'],
];

for (const [what, options, expected] of cases)
  test(`${expected === undefined ? 'no Redis' : `Redis on ${expected}`} is started when ${what}`, () => {
    const group = groupOf(options);
    assert.equal(redisToStart(group, nodeOf(group, 'ct100'))?.node, expected);
  });

test('Redis on the controller’s own machine is started for the first time by the controller, and by no person', () => {
  const spec = {
    nodes: ['ct100', 'ct101'].map((name) => ({ ...simNode(name), local: { directory: '/units' } })),
  };
  const never = stopped();
  const ended = stopped({ endedSeconds: 5 });
  const start = (ct100: typeof never) => firstStart(groupOf({ spec, nodes: { ct100 } }))?.node;
  assert.deepEqual([start(never), start(ended)], ['ct100', undefined]);
  // Elsewhere systemd starts it.
  assert.equal(firstStart(groupOf({ nodes: { ct100: never } })), undefined);
});

test('a script that blocks Redis is ended once; one that has written something stays', () => {
  const remedy = (options: GroupOptions) => scriptToEnd(nodeOf(groupOf(options), 'ct100'))?.kind;
  const busy = { redis: { state: 'busy' } } as const;
  assert.equal(remedy({}), undefined);
  assert.equal(remedy({ nodes: { ct100: busy } }), 'endScript');
  assert.equal(remedy({ nodes: { ct100: { ...busy, memory: { scriptStays: true } } } }), undefined);
});

test('the message says who starts Redis again, with the command where that is a person', () => {
  const group = groupOf({ nodes: { ct100: stopped() } });
  const node = nodeOf(group, 'ct100');
  const remedy = { kind: 'startRedis', node: 'ct100' } as const;
  const command = /run there: systemctl start redis-server\.service$/;
  assert.match(startAdvice(group, node, remedy)?.message ?? '', /controller starts Redis on ct100 again/);
  assert.match(startAdvice(group, node, undefined)?.message ?? '', command);
  assert.match(
    startAdvice({ ...group, whyIdle: 'the group is paused' }, node, remedy)?.message ?? '',
    command,
  );
  const unreachable = groupOf({ nodes: { ct100: unreachableFor(5) } });
  assert.equal(startAdvice(unreachable, nodeOf(unreachable, 'ct100'), undefined), undefined);
});

test('a unit that ended in a timeout was stopped by a person, unless the controller has just started it', () => {
  const nodes = { ct101: stopped({ state: 'failed', result: 'timeout' }) };
  const repairs = [{ kind: 'crashedRedis', node: 'ct101', since: ago(90), time: ago(90), attempts: 1 }];
  const restarts = (status = {}) => {
    const group = groupOf({ nodes, status });
    return willRestart(group, nodeOf(group, 'ct101'));
  };
  assert.deepEqual([restarts(), restarts({ repairs })], [false, true]);
});
