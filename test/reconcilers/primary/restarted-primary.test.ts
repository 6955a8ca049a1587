import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { PrimaryView, ReplicaView } from '../../../reconcilers/facts/observation.ts';
import type { ContentResult } from '../../../reconcilers/lineage/content.ts';
import { admissibleNodes, whyNotAdmitted } from '../../../reconcilers/plan/admission.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import {
  ago,
  type GroupOptions,
  groupOf,
  type NodeOptions,
  now,
  primaryView,
  replicaOf,
} from '../group-of.ts';

const guard = { isOn: true, admitted: [] };
const seenBefore = { replicationId: 'id-1', offset: 5_000, keys: 1_000, aofBytes: 100, time: ago(5) };

/** ct100 is back, since so many seconds, from an append-only file of the size that it had before. */
const restarted = (change: Partial<PrimaryView> = {}, seconds = 0): NodeOptions => ({
  redis: primaryView({ replicationId: 'id-2', offset: 0, keys: 1_000, aofBytes: 100, guard, ...change }),
  restartedFrom: seenBefore,
  memory: { run: { runId: 'next', keys: 0, since: now - seconds * 1000 } },
});
const standby = (content?: ContentResult, change: Partial<ReplicaView> = {}): NodeOptions => ({
  redis: replicaOf('ct100', { link: 'down', keys: 1_000, guard, ...change }),
  ...(content && { content }),
});
const rebooted = { replicationId: 'id-3', offset: 1 };
const away: NodeOptions = { redis: { state: 'loading' } };
const down: NodeOptions = { redis: { state: 'refused' } };
const silent: NodeOptions = { redis: { state: 'silent' } };
const emptied = { keys: 0, aofBytes: 0 };
const cache = { keys: 0, config: { save: '', appendonly: 'no' } };
const day = 86_400;
const running = { state: 'running' } as const;
const different = { state: 'different', isPrimaryUnchanged: true } as const;
const written = { state: 'different', isPrimaryUnchanged: false } as const;

function outcome(options: GroupOptions): string {
  const { settled, change, blocked } = decidePrimary(groupOf(options));
  return change?.to ?? (settled ? 'stays' : String(blocked?.reason));
}

const cases: readonly (readonly [string, NodeOptions, NodeOptions, string])[] = [
  ['the keys are being compared', restarted(), standby(running), 'PrimaryUnverified'],
  [
    'the comparison takes long, and the file has the expected size',
    restarted({}, 2),
    standby(running),
    'stays',
  ],
  [
    'the comparison takes long, and the file is too short',
    restarted({ aofBytes: 99 }, 2),
    standby(running),
    'ct101',
  ],
  [
    'a standby without the guard would resync during the comparison',
    restarted({ aofBytes: 99 }),
    standby(running, { guard: { isOn: false } }),
    'ct101',
  ],
  ['a file of the expected size has other content', restarted(), standby(different), 'ct101'],
  ['clients have written since the restart', restarted(), standby(written), 'stays'],
  ['clients have written, but most keys are gone', restarted({ keys: 3 }), standby(written), 'ct101'],
  [
    'the file has writes that the standby never got',
    restarted({ aofBytes: 130 }),
    standby(different),
    'stays',
  ],
  ['a larger file has fewer keys', restarted({ aofBytes: 130, keys: 600 }), standby(different), 'ct101'],
  [
    'the standby was not in sync',
    restarted(),
    { ...standby(different), recorded: { inSync: false } },
    'stays',
  ],
  ['the file lacks the deletion of all keys', restarted(), standby(different, { keys: 0 }), 'ct101'],
  [
    'the standby is empty after a failed resync',
    restarted(),
    standby(different, { keys: 0, resyncFailed: true }),
    'stays',
  ],
  ['both restarted, and the primary is empty', restarted({ keys: 0 }), standby(undefined, rebooted), 'ct101'],
  [
    'both restarted, and the standby has more keys',
    restarted({ keys: 999 }),
    standby(different, rebooted),
    'ct101',
  ],
  [
    'both restarted, and clients have deleted a key since',
    restarted({ keys: 999 }),
    standby(written, rebooted),
    'stays',
  ],
  [
    'both restarted, and keys have expired on the primary',
    restarted({ keys: 990, persistentKeys: 900 }),
    standby(different, { ...rebooted, persistentKeys: 900 }),
    'stays',
  ],
  ['both restarted, and have as many keys', restarted(), standby(different, rebooted), 'stays'],
  ['it is empty, and the standby stays away', restarted(emptied, day), down, 'PrimaryUnverified'],
  [
    'its file is too short, and the standby stays away',
    restarted({ aofBytes: 60 }, day),
    down,
    'PrimaryUnverified',
  ],
  [
    'expired keys hide that its file is too short, and the standby stays away',
    restarted({ aofBytes: 300, expiredKeys: 10 }, day),
    down,
    'PrimaryUnverified',
  ],
  [
    'clients had deleted most keys, and the standby stays away',
    restarted({ keys: 3, aofBytes: 900 }, 30),
    down,
    'stays',
  ],
  ['it is a cache, and the standby stays away', restarted(cache, 30), down, 'stays'],
  [
    'it has no persistence, unlike the standby that stays away',
    restarted(cache, day),
    { ...down, memory: { isPersistent: true } },
    'PrimaryUnverified',
  ],
  [
    'it is empty, and the standby that is away was not in sync',
    restarted({ keys: 0 }),
    { ...away, recorded: { inSync: false } },
    'stays',
  ],
  ['it has its keys, and the standby is not started yet', restarted({}, 29), down, 'PrimaryUnverified'],
  ['it has its keys, and the standby is not started', restarted({}, 30), down, 'stays'],
  [
    "it has its keys, and the standby's machine may be booting",
    restarted({}, 89),
    silent,
    'PrimaryUnverified',
  ],
  ["it has its keys, and the standby's machine stays away", restarted({}, 90), silent, 'stays'],
  ['it has its keys, and the standby is loading', restarted({}, 599), away, 'PrimaryUnverified'],
  ['it has its keys, and the standby never ends loading', restarted({}, 600), away, 'stays'],
  [
    'its history shows that it has all that it was seen with',
    restarted({ previousReplicationId: 'id-1', previousEndOffset: 5_001, offset: 5_000 }),
    away,
    'stays',
  ],
];

for (const [what, ct100, ct101, expected] of cases)
  test(`after a restart of the primary, when ${what}: ${expected}`, () => {
    assert.equal(outcome({ nodes: { ct100, ct101 } }), expected);
  });

test('the wait for a standby ends once clients write, but not by expiring keys while writes are fenced', () => {
  const changed = (change: Partial<PrimaryView>) => {
    const run = { runId: 'next', since: now, keys: 5, hasChanged: true };
    const ct100 = { ...restarted({ keys: 5, ...change }), memory: { seenBefore, run } };
    return outcome({ nodes: { ct100, ct101: away } });
  };
  assert.equal(changed({ config: { 'min-replicas-to-write': fenceValues.off } }), 'stays');
  assert.equal(
    changed({ config: { 'min-replicas-to-write': fenceValues.fenced, 'min-replicas-max-lag': '3' } }),
    'PrimaryUnverified',
  );
});

test('a standby that is switched off is awaited only if the primary has lost data', () => {
  const next = (ct100: NodeOptions) => {
    const group = groupOf({ nodes: { ct100, ct101: silent } });
    const nodes = group.nodes.map((node) => (node.data ? node : { ...node, off: 'PoweredOff' as const }));
    return decidePrimary({ ...group, nodes }).blocked?.reason ?? 'stays';
  };
  assert.deepEqual([next(restarted(emptied, day)), next(restarted())], ['PrimaryUnverified', 'stays']);
});

test('accept-data-of ends the wait for a standby', () => {
  const overrides = { acceptDataOf: { node: 'ct100', epoch: 3 } };
  assert.equal(outcome({ nodes: { ct100: restarted({ keys: 0 }), ct101: away }, overrides }), 'stays');
});

test('the size of an append-only file admits no replica, and no snapshot begins during a comparison', () => {
  const stepAfter = (content: ContentResult) => {
    const group = groupOf({ nodes: { ct100: restarted({}, 2), ct101: standby(content) } });
    const [primary, replica] = [nodeOf(group, 'ct100'), nodeOf(group, 'ct101')];
    assert.deepEqual(admissibleNodes(group, primary), [primary]);
    const pending = whyNotAdmitted(group, replica, primary);
    return [pending?.finding.reason, pending?.action?.step];
  };
  assert.deepEqual(stepAfter(running), ['ComparingData', undefined]);
  assert.deepEqual(stepAfter({ state: 'failed' }), ['PreservingData', 'save']);
});

test('a replica of a second primary loses its earlier admission, through which it could resync', () => {
  const own = {
    replicationId: 'id-3',
    offset: 6_000,
    previousReplicationId: 'id-1',
    previousEndOffset: 5_001,
  };
  const group = groupOf({
    nodes: {
      ct100: { redis: primaryView({ guard: { isOn: true, admitted: ['ct102'] } }) },
      ct102: { redis: replicaOf('ct101', own) },
    },
  });
  const names = admissibleNodes(group, nodeOf(group, 'ct100')).map(({ name }) => name);
  assert.deepEqual(names, ['ct100', 'ct101']);
});

const oldConfig = { isOn: false, admitted: [] };
const follower = (change: Partial<ReplicaView>): NodeOptions => ({
  redis: replicaOf('ct101', { link: 'down', guard: oldConfig, ...change }),
});
const leader = (end: number, change: Partial<PrimaryView> = {}): NodeOptions => ({
  redis: primaryView({
    ...{ replicationId: 'id-2', offset: end, previousReplicationId: 'id-1', previousEndOffset: end + 1 },
    ...{ guard: oldConfig, ...change },
  }),
});

test('a primary that old config files have made a replica of older data is promoted again, even in mid-resync', () => {
  for (const link of ['down', 'syncing'] as const)
    assert.equal(outcome({ nodes: { ct100: follower({ link }), ct101: leader(4_000) } }), 'ct100');
});

test('swapped roles are adopted if nothing is lost, or if a person swapped them', () => {
  const adopted = (ct100: NodeOptions, ct101: NodeOptions) =>
    decidePrimary(groupOf({ nodes: { ct100, ct101 } })).adopted;
  assert.equal(adopted(follower({}), leader(5_000)), 'byHand');
  assert.equal(adopted(follower({ guard }), leader(4_000, { guard })), 'byHand');
});
