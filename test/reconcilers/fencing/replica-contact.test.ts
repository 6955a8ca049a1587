import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { ReplicaContact } from '../../../reconcilers/facts/memory.ts';
import {
  lastReplicaContact,
  missingNode,
  receptionNow,
  replicaContactNow,
} from '../../../reconcilers/fencing/replica-contact.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import {
  type GroupOptions,
  groupOf,
  machine,
  now,
  primaryView,
  replicaOf,
  unreachableFor,
} from '../group-of.ts';

const contact = (secondsAgo: number, isOver: boolean): ReplicaContact => ({
  ct101: { until: now - secondsAgo * 1000, isOver },
});
const linkDown = replicaOf('ct100', { link: 'down' });
const redisStopped = {
  redis: { state: 'refused' },
  host: machine('stopped', { redisUnit: plainUnit('redis-server.service', 'stopped') }),
} as const;

type Seen = NonNullable<GroupOptions['nodes']>[string];

/** What the probe shows of ct101, what was known before, and how long ago (s) it may last have heard ct100. */
const cases: readonly (readonly [string, Seen, ReplicaContact | undefined, number, 'goes on' | 'is over'])[] =
  [
    ['it is a replica of ct100', {}, undefined, 0, 'goes on'],
    [
      'it last heard ct100 3 s ago',
      { redis: replicaOf('ct100', { lastIoSeconds: 3 }) },
      undefined,
      3,
      'is over',
    ],
    [
      'it is silent, and may be beside ct100 behind the same broken wire',
      unreachableFor(60),
      contact(60, true),
      0,
      'goes on',
    ],
    [
      'only its host is silent, and its port is closed',
      { redis: { state: 'refused' }, host: { state: 'silent' } },
      undefined,
      0,
      'goes on',
    ],
    ['its Redis is stopped', redisStopped, contact(9, true), 9, 'is over'],
    [
      'its link broke at some time since the last look, 9 s ago',
      { redis: linkDown },
      contact(9, false),
      0,
      'is over',
    ],
    ['its link has just broken', { redis: linkDown }, contact(1, false), 0, 'is over'],
    [
      'its link has been down since it was last heard, 9 s ago',
      { redis: linkDown },
      contact(9, true),
      9,
      'is over',
    ],
    ['its link broke a second ago and is still down', { redis: linkDown }, contact(1, true), 1, 'is over'],
    [
      'it follows ct102 now',
      { redis: replicaOf('ct102', { replicationId: 'id-9' }) },
      contact(30, true),
      30,
      'is over',
    ],
    [
      'it follows ct102, and nothing was known before',
      { redis: replicaOf('ct102', { replicationId: 'id-9' }) },
      undefined,
      0,
      'is over',
    ],
  ];

for (const [what, seen, known, seconds, state] of cases)
  test(`ct101 may have acknowledged to ct100 until ${seconds} s ago, and that ${state}, when ${what}`, () => {
    const memory = known === undefined ? {} : { replicaContact: known };
    const group = groupOf({ nodes: { ct100: { memory }, ct101: seen } });
    const found = replicaContactNow(nodeOf(group, 'ct100'), [nodeOf(group, 'ct101')], now);
    assert.deepEqual(found, contact(seconds, state === 'is over'));
  });

test('a node that is proved off acknowledges nothing, and is not missing', () => {
  const options = { nodes: { ct101: unreachableFor(60) } };
  const others = (of: GroupOptions) => [nodeOf(groupOf(of), 'ct101')];
  const confirmed = { ...options, overrides: { confirmedFenced: { node: 'ct101', epoch: 3 } } };
  assert.equal(missingNode(others(options)), 'ct101');
  assert.equal(missingNode(others(confirmed)), undefined);
  assert.equal(missingNode(others({ nodes: { ct101: redisStopped } })), undefined);
});

test('the last contact of all replicas counts; a controller that has seen nothing yet reckons with now', () => {
  const last = (replicaContact?: ReplicaContact) => {
    const memory = replicaContact === undefined ? {} : { replicaContact };
    return (now - lastReplicaContact(nodeOf(groupOf({ nodes: { ct100: { memory } } }), 'ct100'), now)) / 1000;
  };
  assert.equal(last({ ...contact(9, true), ct102: { until: now - 4_000, isOver: true } }), 4);
  assert.equal(last(), 0);
});

const earlier = now - 5_000;
const at = { replicationId: 'old', offset: 100 };
const promotedAt = (offset: number) =>
  primaryView({
    replicationId: 'new',
    offset: 900,
    previousReplicationId: 'old',
    previousEndOffset: offset + 1,
  });

/** Where ct101 stood in the stream of ct100, what it answers now, and until when it may have received that stream. */
const receptions = [
  ['it stands where it stood', at, replicaOf('ct100', at), earlier],
  ['its offset has grown', at, replicaOf('ct100', { ...at, offset: 114 }), now],
  ['it has resynced', at, replicaOf('ct100', { ...at, replicationId: 'other' }), now],
  ['it was promoted where it stood', at, promotedAt(100), earlier],
  ['it received more just before its promotion', at, promotedAt(114), now],
  ['it was no replica, and is none', undefined, primaryView({}), earlier],
  ['it has become a replica', undefined, replicaOf('ct100', at), now],
  ['it was out of sight', 'unknown', promotedAt(100), now],
  ['it is out of sight', at, { state: 'silent' }, now],
] as const;

for (const [what, position, redis, until] of receptions)
  test(`a node may have received the stream until ${until === now ? 'now' : 'an earlier probe'} when ${what}`, () => {
    const reception = { ct101: { until: earlier, ...(position === undefined ? {} : { position }) } };
    const ct100 = { ...unreachableFor(5), memory: { reception } };
    const group = groupOf({ nodes: { ct100, ct101: { redis } } });
    assert.equal(receptionNow(nodeOf(group, 'ct100'), [nodeOf(group, 'ct101')], now).ct101?.until, until);
  });
