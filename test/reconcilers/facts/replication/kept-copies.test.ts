import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HostCopy, ServerView } from '../../../../reconcilers/facts/observation.ts';
import { copyHolding, preservedCopies } from '../../../../reconcilers/facts/replication/kept-copies.ts';
import type { GroupOptions } from '../../group-of.ts';
import { ago, groupOf, machine, now, primaryView, replicaOf, unreachableFor } from '../../group-of.ts';

const copy: HostCopy = {
  path: '/copies/3',
  bytes: 9,
  epoch: 3,
  replicationId: 'id-9',
  offset: 5_000,
  time: ago(0),
};
const onDisk = (change: Partial<HostCopy> = {}) => ({
  host: machine('stopped', { copies: [{ ...copy, ...change }] }),
});
const closed = { closed: { runId: 'run', ids: ['id-8', 'id-9'], offset: 5_000, at: now } };
const replica = (offset: number) => replicaOf('ct109', { replicationId: 'id-9', offset });
const primary = (offset: number) => primaryView({ replicationId: 'id-9', offset });

/** ct101 holds data of its own. A wrong yes lets it be overwritten. */
const cases: readonly (readonly [string, ServerView, GroupOptions['nodes'], boolean])[] = [
  ['there is no copy', replica(5_000), {}, false],
  ['a copy reaches as far', replica(5_000), { ct101: onDisk() }, true],
  ['the copy is on another node', replica(5_000), { ct100: onDisk() }, true],
  [
    'it is a replica far behind the copy, and its primary has refused writes only since later',
    replica(1_000),
    {
      ct100: { redis: primary(9_000), memory: { closed: { ...closed.closed, offset: 9_000 } } },
      ct101: onDisk(),
    },
    true,
  ],
  ['the copy ends one byte before', replica(5_001), { ct101: onDisk() }, false],
  ['the copy is of another history', replica(5_000), { ct101: onDisk({ replicationId: 'id-1' }) }, false],
  [
    'it is a primary that may take writes, which its offset need not show',
    primary(5_000),
    { ct101: onDisk() },
    false,
  ],
  ['it is a primary that takes no writes', primary(5_000), { ct101: { ...onDisk(), memory: closed } }, true],
  [
    'it is a primary that takes no writes, and has sent a PING since',
    primary(5_014),
    { ct101: { ...onDisk(), memory: closed } },
    true,
  ],
  [
    'it is a primary that takes no writes now, and took some since the copy',
    primary(5_100),
    { ct101: { ...onDisk(), memory: closed } },
    false,
  ],
  [
    'it took writes after the copy that look like the PINGs of 5 minutes, and takes none now (seed 160140)',
    primary(9_480),
    {
      ct101: { ...onDisk({ time: ago(320) }), memory: { closed: { ...closed.closed, offset: 9_480 } } },
    },
    false,
  ],
  [
    'it has taken another id since the copy, with the same data',
    primary(5_000),
    { ct101: { ...onDisk({ replicationId: 'id-8' }), memory: closed } },
    true,
  ],
];

for (const [what, redis, nodes = {}, expected] of cases)
  test(`ct101’s data is ${expected ? 'kept' : 'not kept'} when ${what}`, () => {
    const group = groupOf({ nodes: { ...nodes, ct101: { ...nodes.ct101, redis } } });
    assert.equal(copyHolding(group, redis) !== undefined, expected);
  });

test('status lists every copy while it is on a disk, and those of a silent host as they were', () => {
  const known = { node: 'ct101', path: '/copies/2', bytes: 7, epoch: 2 };
  const paths = (nodes: GroupOptions['nodes'] = {}) =>
    preservedCopies(groupOf({ nodes, status: { preserved: [known] } })).map(({ path }) => path);
  assert.deepEqual(paths({ ct101: unreachableFor(5) }), ['/copies/2']);
  assert.deepEqual(paths({ ct101: onDisk() }), ['/copies/3']);
  assert.deepEqual(paths({ ct100: onDisk() }), ['/copies/3', '/copies/2']);
});

test('a snapshot that a host lists again keeps its place behind the newer ones', () => {
  const copies = ['/copies/9', '/copies/5', '/copies/1'].map((path) => ({ ...copy, path }));
  const preserved = ['/copies/9', '/copies/1'].map((path) => ({ node: 'ct101', path, bytes: 9, epoch: 3 }));
  const group = groupOf({
    nodes: { ct101: { host: machine('stopped', { copies }) } },
    status: { preserved },
  });
  assert.deepEqual(
    preservedCopies(group).map(({ path }) => path),
    ['/copies/9', '/copies/5', '/copies/1'],
  );
});

test('the snapshots of one node push none of another out of status', () => {
  const copies = Array.from({ length: 50 }, (_, at) => ({ ...copy, path: `/copies/${at}` }));
  const preserved = [{ node: 'ct100', path: '/only-copy', bytes: 9, epoch: 1 }];
  const group = groupOf({
    nodes: { ct101: { host: machine('stopped', { copies }) } },
    status: { preserved },
  });
  assert.equal(preservedCopies(group).length, 51);
});

test('a snapshot on the controller stays listed when its node gets a host', () => {
  const pulled = { copies: [{ ...copy, path: '/state/1' }] };
  const before = preservedCopies(groupOf({ nodes: { ct101: { host: { state: 'none' }, pulled } } }));
  const after = preservedCopies(
    groupOf({ nodes: { ct101: { ...onDisk(), pulled } }, status: { preserved: before } }),
  );
  assert.deepEqual(
    after.map(({ path, onController }) => [path, onController]),
    [
      ['/copies/3', undefined],
      ['/state/1', true],
    ],
  );
});
