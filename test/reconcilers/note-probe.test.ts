import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeMemory } from '../../reconcilers/facts/memory.ts';
import { noteProbe } from '../../reconcilers/note-probe.ts';
import { plainUnit } from '../support/node/plain-unit.ts';
import type { GroupOptions } from './group-of.ts';
import { crashed, groupOf, machine, now, primaryView, replicaOf } from './group-of.ts';

const before = (seconds: number): number => now - seconds * 1000;
const unreachable = { redis: { state: 'silent' }, host: { state: 'silent' } } as const;
const known = (memory: NodeMemory) => ({ memory });
const begunAt = before(1);

/** How long ago (s) something began, by what is remembered after this probe. The probe itself began a second ago. */
const cases: readonly (readonly [
  string,
  GroupOptions['nodes'],
  'ct100' | 'ct101',
  keyof NodeMemory,
  number | undefined,
])[] = [
  [
    'a host that falls silent may have got a renewal with this very look',
    { ct100: unreachable },
    'ct100',
    'hostUnreachableSince',
    0,
  ],
  [
    'a host that stays silent is counted from the first such look',
    { ct100: { ...unreachable, ...known({ hostUnreachableSince: before(9) }) } },
    'ct100',
    'hostUnreachableSince',
    9,
  ],
  [
    'a host that answers is not silent',
    { ct100: known({ hostUnreachableSince: before(9) }) },
    'ct100',
    'hostUnreachableSince',
    undefined,
  ],
  [
    'a Redis that falls silent was last heard at the look before',
    { ct100: { ...unreachable, ...known({ redisHeardAt: before(2) }) } },
    'ct100',
    'redisDownSince',
    2,
  ],
  [
    'nobody looked for a minute, which is not held against a silent Redis',
    { ct100: { ...unreachable, ...known({ redisHeardAt: before(60) }) } },
    'ct100',
    'redisDownSince',
    2.5,
  ],
  [
    'a Redis goes on loading while nobody reaches its port',
    {
      ct100: {
        redis: { state: 'silent' },
        host: machine('running', { redisUnit: plainUnit('redis-server.service', 'starting') }),
        ...known({ loadingSince: before(9) }),
      },
    },
    'ct100',
    'loadingSince',
    9,
  ],
  [
    'a Redis that nobody reaches has loaded since its unit was first seen to start',
    {
      ct100: {
        redis: { state: 'silent' },
        host: machine('running', { redisUnit: plainUnit('redis-server.service', 'starting') }),
      },
    },
    'ct100',
    'loadingSince',
    1,
  ],
  [
    'a Redis that dies while it loads, and loads again, has loaded all the while',
    { ct100: { ...crashed, ...known({ loadingSince: before(9) }) } },
    'ct100',
    'loadingSince',
    9,
  ],
  [
    'a script that keeps Redis busy has run for 5 s, however long nobody reached the port before (seed 150051)',
    { ct100: { redis: { state: 'busy' }, ...known({ redisDownSince: before(60) }) } },
    'ct100',
    'busySince',
    6,
  ],
  [
    'a closed port is news of this look',
    { ct100: { ...crashed, ...known({ redisHeardAt: before(2) }) } },
    'ct100',
    'redisDownSince',
    1,
  ],
  [
    'a Redis that answers is not down',
    { ct100: known({ redisDownSince: before(9) }) },
    'ct100',
    'redisDownSince',
    undefined,
  ],
  [
    'a node that every other one has left is alone',
    { ct101: { redis: primaryView() } },
    'ct100',
    'aloneSince',
    0,
  ],
  [
    'a node is not known to be alone while another one is out of sight',
    { ct101: unreachable },
    'ct100',
    'aloneSince',
    undefined,
  ],
];

for (const [what, nodes = {}, name, field, seconds] of cases)
  test(what, () => {
    const found = noteProbe({ ...groupOf({ nodes }), begunAt }).nodes[name]?.[field];
    assert.equal(typeof found === 'number' ? (now - found) / 1000 : found, seconds);
  });

const inSync = { state: 'inSync', since: before(9) } as const;
const unlinked = { redis: replicaOf('ct100', { link: 'down' }) };

const syncCases: readonly (readonly [string, (typeof cases)[number][1], NodeMemory['sync']])[] = [
  ['a standby is in sync from the first look that shows it', {}, { state: 'inSync', since: now }],
  ['a standby stays in sync', { ct101: known({ sync: inSync }) }, inSync],
  [
    'a standby that loses its link has to begin again',
    { ct101: { ...unlinked, ...known({ sync: inSync }) } },
    { state: 'behind', since: now },
  ],
  [
    'a standby is not behind a primary that has crashed',
    { ct100: crashed, ct101: { ...unlinked, ...known({ sync: inSync }) } },
    undefined,
  ],
];

for (const [what, nodes = {}, sync] of syncCases)
  test(what, () => {
    assert.deepEqual(noteProbe({ ...groupOf({ nodes }), begunAt }).nodes.ct101?.sync, sync);
  });

test('a probe that the controller delayed does not date the silence back to its start', () => {
  const group = groupOf({ nodes: { ct100: { ...unreachable, ...known({ redisHeardAt: before(21) }) } } });
  const nodes = group.nodes.map((node) => ({ ...node, redisAt: now }));
  assert.equal(noteProbe({ ...group, nodes, begunAt: before(20) }).nodes.ct100?.redisDownSince, before(4));
});
