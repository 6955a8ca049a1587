import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LastSeen } from '../../../crd/status.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { NodeMemory } from '../../../reconcilers/facts/memory.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import {
  heardSinceLastProbe,
  heardToTheEnd,
  unreplicatedMs,
  wroteUntil,
} from '../../../reconcilers/fencing/unreplicated-writes.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import type { GroupOptions } from '../group-of.ts';
import { ago, groupOf, machine, now, primaryView, replicaOf, unreachableFor } from '../group-of.ts';

const before = (seconds: number): number => now - seconds * 1000;
const seen = (seconds: number, refusesAlone = false): LastSeen => ({
  replicationId: 'id-1',
  offset: 5_000,
  refusesAlone,
  time: ago(seconds),
});

/** ct100's process ended so long ago, as its host reports. */
const ended = (seconds: number) => ({
  redis: { state: 'refused' as const },
  host: machine('stopped', {
    redisUnit: { ...plainUnit('redis-server.service', 'failed'), endedSeconds: seconds },
  }),
});
/** ct100 answers nothing, and nothing shows when it ended. */
const unreachable = (memory: NodeMemory = {}) => ({
  ...unreachableFor(5),
  memory: { redisDownSince: before(5), ...memory },
});
const linkDown = (linkDownSeconds: number) => ({
  redis: replicaOf('ct100', { link: 'down', linkDownSeconds }),
});
const heardAt = (seconds: number) => ({ heard: { of: 'ct100:6379', at: before(seconds) } });
const { linkDownSeconds: _never, ...neverLinked } = replicaOf('ct100', { link: 'down' });
const farBehind = { inSync: false, lagBytes: 2_000_000 };

/** For how long (s) ct100 may have taken writes that ct101 never got, and whether ct101 heard it to its end. */
const cases: readonly (readonly [string, GroupOptions['nodes'], number, boolean])[] = [
  ['ct101 lost its link as ct100’s process ended', { ct100: ended(10), ct101: linkDown(10) }, 0, true],
  ['ct101 heard ct100 a moment ago', { ct100: unreachable(), ct101: {} }, 0, true],
  [
    'ct101 heard ct100 4 s ago, and ct100 may still run',
    { ct100: unreachable(), ct101: { redis: replicaOf('ct100', { lastIoSeconds: 4 }) } },
    4,
    false,
  ],
  [
    'ct101 lost its link 60 s before ct100 ended, after up to 60 s of silence',
    { ct100: ended(10), ct101: linkDown(70) },
    120,
    false,
  ],
  [
    'ct101 lost its link 60 s before ct100 ended, and a look saw that it heard ct100 until then',
    { ct100: ended(10), ct101: { ...linkDown(70), memory: heardAt(71) } },
    61,
    false,
  ],
  [
    'ct101 lost its link 30 s ago, and ct100 refused writes 5 s after that',
    {
      ct100: unreachable({
        lastSeen: seen(90, true),
        redisDownSince: before(90),
        replicaContact: { ct101: { until: before(30), isOver: true } },
      }),
      ct101: { ...linkDown(30), memory: heardAt(30) },
    },
    5,
    false,
  ],
  [
    'ct101 lost its link 30 s ago, and the controller kept the write fence of ct100 dormant 2 s longer',
    {
      ct100: unreachable({
        lastSeen: seen(28, true),
        redisDownSince: before(28),
        replicaContact: { ct101: { until: before(30), isOver: true } },
      }),
      ct101: { ...linkDown(30), memory: heardAt(30) },
    },
    4,
    false,
  ],
  [
    'ct101 lost its link 30 s ago, and this controller saw ct100’s offset 2 s ago',
    { ct100: unreachable({ lastSeen: seen(2) }), ct101: linkDown(30) },
    2,
    false,
  ],
  [
    'ct101 hung while its link broke',
    {
      ct100: ended(60),
      ct101: { ...linkDown(5), memory: { ...heardAt(80), redisUnreachableAt: before(6) } },
    },
    20,
    false,
  ],
  [
    'ct101 has had no link since it started',
    { ct100: ended(10), ct101: { redis: neverLinked } },
    Number.POSITIVE_INFINITY,
    false,
  ],
  [
    'ct101 has had no link since it handed over to ct100 12 s ago, which ended 10 s ago',
    { ct100: ended(10), ct101: { redis: neverLinked, memory: { lastSeen: seen(12) } } },
    2,
    false,
  ],
  [
    'ct101 follows another server',
    { ct100: ended(10), ct101: { redis: replicaOf('ct102', { replicationId: 'id-9' }) } },
    Number.POSITIVE_INFINITY,
    false,
  ],
  [
    'ct101 was far behind when last seen',
    { ct100: ended(10), ct101: { ...linkDown(10), recorded: farBehind } },
    Number.POSITIVE_INFINITY,
    false,
  ],
  ['ct101 does not answer', { ct100: ended(10), ct101: unreachableFor(5) }, Number.POSITIVE_INFINITY, false],
  [
    'a person has promoted ct101, so its history tells',
    { ct100: ended(10), ct101: { redis: primaryView() } },
    0,
    true,
  ],
];

for (const [what, nodes = {}, seconds, toTheEnd] of cases)
  test(`ct100 may have taken writes alone for ${Number.isFinite(seconds) ? `${seconds} s` : 'any time'} when ${what}`, () => {
    const group = groupOf({ nodes });
    const pair = [nodeOf(group, 'ct101'), nodeOf(group, 'ct100')] as const;
    assert.equal(unreplicatedMs(...pair, group) / 1000, seconds);
    assert.equal(heardToTheEnd(...pair, group), toTheEnd);
  });

const off = {
  nodes: { ct100: unreachable() },
  status: { fences: [{ node: 'ct100', proof: 'PoweredOff' as const, epoch: 3, time: ago(20) }] },
};

/** How long ago (s) ct100 surely took its last write. */
const lastWrites: readonly (readonly [string, GroupOptions, number])[] = [
  ['nothing shows its end', { nodes: { ct100: unreachable() } }, 0],
  ['its process ended 10 s ago', { nodes: { ct100: ended(10) } }, 10],
  ['a fence switched it off 20 s ago', off, 20],
  [
    'it has been loading its data for 7 s',
    { nodes: { ct100: { redis: { state: 'loading' }, memory: { loadingSince: before(7) } } } },
    7,
  ],
];

for (const [what, options, seconds] of lastWrites)
  test(`ct100 took its last write ${seconds} s ago at the latest when ${what}`, () => {
    assert.equal(
      (now - wroteUntil(nodeOf(groupOf(options), 'ct100'), { now, wall: agreedWall })) / 1000,
      seconds,
    );
  });

test('a replica that heard the last PING counts as linked, although a silent host prolonged the last probe', () => {
  const isLinked = (heardSeconds: number): boolean => {
    const memory = { lastSeen: seen(10), redisHeardAt: before(11.4) };
    const ct101 = { redis: replicaOf('ct100', { lastIoSeconds: heardSeconds }) };
    const group = groupOf({ nodes: { ct100: { ...unreachableFor(10), memory }, ct101 } });
    return heardSinceLastProbe(nodeOf(group, 'ct101'), nodeOf(group, 'ct100'), group);
  };
  assert.deepEqual([isLinked(14), isLinked(15)], [true, false]);
});
