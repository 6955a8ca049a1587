import assert from 'node:assert/strict';
import { test } from 'node:test';
import { modulesIn } from '../../../../controller/adapters/redis/probe/info.ts';
import type { Integrity } from '../../../../crd/status/integrity-status.ts';
import type { PrimaryView, RedisView, ReplicaView } from '../../../../reconcilers/facts/observation.ts';
import { integrityAfter, type KnownIntegrity } from '../../../../reconcilers/facts/replication/integrity.ts';
import {
  integrityFromRecord,
  integrityOnRecord,
} from '../../../../reconcilers/facts/replication/integrity-record.ts';
import { settingsDifferences } from '../../../../reconcilers/report/settings-alike.ts';
import { nodeStatuses } from '../../../../reconcilers/report/status-report.ts';
import { groupOf, primaryView, replicaOf } from '../../group-of.ts';

type Probe = readonly [replica: Partial<ReplicaView>, primary?: Partial<PrimaryView>];

function after(probes: readonly Probe[]): KnownIntegrity | undefined {
  let known: KnownIntegrity | undefined;
  for (const [replica, primary] of probes)
    known = integrityAfter(known, {
      data: replicaOf('ct100', { errorReplies: 0, persistentKeys: 5, backlogStart: 1, ...replica }),
      source: primaryView({ fullResyncs: 1, persistentKeys: 5, ...primary }),
      isRecordedPrimary: false,
    });
  return known;
}

const rejected: Probe = [{ errorReplies: 1 }];
const resynced: Probe = [{ errorReplies: 1, backlogStart: 5_001 }, { fullResyncs: 2 }];
const evicted: Probe = [{ evictedKeys: 3, evictsAsReplica: true }];
const evictedAndResynced: Probe = [{ ...evicted[0], backlogStart: 5_001 }, { fullResyncs: 2 }];

const cases: readonly (readonly [string, readonly Probe[], KnownIntegrity['fault']])[] = [
  ['it lacks only keys with a TTL', [[{ keys: 5 }]], undefined],
  ['it has fewer keys and lags', [[{ persistentKeys: 4, offset: 4_000 }]], undefined],
  ['it has fewer keys at the same offset', [[{ persistentKeys: 4 }]], 'MissingKeys'],
  ['it had fewer keys, and now lags', [[{ persistentKeys: 4 }], [{ offset: 4_000 }]], 'MissingKeys'],
  ['it evicts as a replica, and has evicted keys', [evicted], 'MissingKeys'],
  ['it began to evict between two probes', [[{ evictedKeys: 0 }], [{ evictedKeys: 1 }]], 'MissingKeys'],
  ['it can only have evicted keys as a primary', [[{ evictedKeys: 3 }], [{ evictedKeys: 3 }]], undefined],
  ['it evicted keys and restarted', [evicted, [{ runId: 'new', evictedKeys: 0 }]], 'MissingKeys'],
  [
    'its evictions are from before a full resync',
    [evicted, evictedAndResynced, evictedAndResynced],
    undefined,
  ],
  ['its error counter was reset', [rejected, [{}]], 'RejectedWrites'],
  [
    'it restarted with a partial resync',
    [rejected, [{ runId: 'new', backlogStart: 5_001 }]],
    'RejectedWrites',
  ],
  [
    'it restarted with a full resync',
    [rejected, [{ runId: 'new', link: 'syncing' }], [{ runId: 'new' }]],
    undefined,
  ],
  [
    'it restarted without a replication ID, and has connected',
    [rejected, [{ runId: 'new', link: 'down', replicationId: 'none' }], [{ runId: 'new' }]],
    undefined,
  ],
  [
    'it restarted during a full resync',
    [rejected, [{ link: 'syncing' }], [{ runId: 'new' }]],
    'RejectedWrites',
  ],
  [
    'it restarted while a backup was taken',
    [rejected, [{ runId: 'new' }, { fullResyncs: 2 }]],
    'RejectedWrites',
  ],
  [
    'its backlog was overwritten while a backup was taken',
    [
      rejected,
      [{ backlogStart: 6_001, offset: 7_000, config: { 'repl-backlog-size': '1000' } }, { fullResyncs: 2 }],
    ],
    'RejectedWrites',
  ],
  [
    'another replica took a full resync',
    [rejected, [{ errorReplies: 1 }, { fullResyncs: 2 }]],
    'RejectedWrites',
  ],
  ['its errors are from before a full resync', [rejected, resynced, resynced], undefined],
  [
    'it rejected another write after a full resync',
    [rejected, resynced, [{ errorReplies: 2 }]],
    'RejectedWrites',
  ],
];

for (const [what, probes, fault] of cases)
  test(`a replica is ${fault === undefined ? 'complete' : 'incomplete'} when ${what}`, () => {
    assert.equal(after(probes)?.fault, fault);
  });

const [old, current] = [{ version: 'Redis 7.0.15' }, { version: 'Redis 8.0.2' }];

/** The standby's fault for a new controller, which has only the status that its predecessor wrote. */
function faultAcross(before: Probe, now: Partial<ReplicaView>, primary: RedisView = primaryView(current)) {
  const nodes = nodeStatuses(
    groupOf({
      nodes: {
        ct100: { redis: primaryView({ ...current, ...before[1] }) },
        ct101: { redis: replicaOf('ct100', { ...current, ...before[0] }) },
      },
    }),
    'ct100',
  );
  const ct101 = { redis: replicaOf('ct100', { ...current, ...now }) };
  return groupOf({ status: { nodes }, nodes: { ct100: { redis: primary }, ct101 } }).nodes[1]?.integrity
    ?.fault;
}

const restarted = { runId: 'new' };

const restarts: readonly (readonly [string, Parameters<typeof faultAcross>, KnownIntegrity['fault']])[] = [
  ['it is older, and has rejected nothing', [[old], old], undefined],
  ['it restarted with the same server as its primary', [[{}], restarted], undefined],
  ['it was upgraded before its primary', [[old, old], restarted, primaryView(old)], undefined],
  ['it got the patch that its primary has', [[{ version: 'Redis 8.0.1' }], restarted], undefined],
  ['it was upgraded after its primary', [[old], restarted], 'Unverified'],
  ['it was older, and restarted as it was', [[old], { ...old, ...restarted }], 'Unverified'],
  ['both were upgraded in an unknown order', [[old, old], restarted], 'Unverified'],
  ['it was upgraded, and its newer primary has died', [[old], restarted, { state: 'refused' }], 'Unverified'],
  ['it lacked a module, and restarted', [[{}, { modules: ['ReJSON'] }], restarted], 'Unverified'],
  ['it lacked a command, and restarted', [[{ commands: 239 }, { commands: 240 }], restarted], 'Unverified'],
  [
    'it could evict, and restarted',
    [[{ evictsAsReplica: true, maxMemoryBytes: 1e9 }], restarted],
    'Unverified',
  ],
];

for (const [what, options, fault] of restarts)
  test(`a standby is ${fault === undefined ? 'trusted' : 'unverified'} when ${what}`, () => {
    assert.equal(faultAcross(...options), fault);
  });

test('a process counts the full resyncs that it has needed, and a new one begins again', () => {
  const again: Probe[] = [[{ errorReplies: 2, link: 'syncing' }], [{ errorReplies: 2 }]];
  assert.equal(after([rejected, resynced, ...again])?.resyncs, 2);
  assert.equal(after([rejected, resynced, [restarted]])?.resyncs, undefined);
});

test('status does not change while a replica keeps rejecting writes', () => {
  const first = integrityOnRecord(after([rejected]), undefined);
  assert.deepEqual(
    integrityOnRecord(after([rejected, [{ errorReplies: 9, offset: 6_000 }]]), first.integrity),
    first,
  );
});

test('the evictions of a primary neither change status nor count against it once it is a replica', () => {
  const asPrimary = (evictedKeys: number) => {
    const data = primaryView({ runId: 'same', evictedKeys, evictsAsReplica: true });
    const known = integrityAfter(undefined, { data, source: undefined, isRecordedPrimary: true });
    return integrityOnRecord(known, undefined).integrity;
  };
  assert.deepEqual(asPrimary(5), asPrimary(9));
  const asReplica = (integrity: Integrity | undefined, evictedKeys: number) => {
    const before = integrityFromRecord({ ...(integrity && { integrity }) });
    const data = replicaOf('ct100', { runId: 'same', evictedKeys, evictsAsReplica: true });
    const known = integrityAfter(before, { data, source: primaryView(), isRecordedPrimary: false });
    return integrityOnRecord(known, undefined).integrity;
  };
  const demoted = asReplica(asPrimary(9), 12);
  assert.equal(asReplica(demoted, 12)?.fault, undefined);
  assert.equal(asReplica(demoted, 13)?.fault, 'MissingKeys');
});

test('a module that the standby lacks is reported before any write is dropped', () => {
  const redis = primaryView(modulesIn('# Modules\r\nmodule:name=ReJSON,ver=20609,api=1\r\n'));
  const group = groupOf({ nodes: { ct100: { redis } } });
  assert.match(
    settingsDifferences(group, group.nodes[0])[0]?.message ?? '',
    /module ReJSON is missing on ct101/,
  );
});
