import assert from 'node:assert/strict';
import { test } from 'node:test';
import { modulesIn } from '../../../../controller/redis/probe/info.ts';
import type { PrimaryView, ReplicaView } from '../../../../reconcilers/facts/observation.ts';
import {
  integrityAfter,
  integrityOnRecord,
  type KnownIntegrity,
} from '../../../../reconcilers/facts/replication/integrity.ts';
import { settingsDifferences } from '../../../../reconcilers/report/settings-alike.ts';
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
  ['it restarted with a full resync', [rejected, [{ runId: 'new' }, { fullResyncs: 2 }]], undefined],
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
  const asReplica = (before: KnownIntegrity | undefined, evictedKeys: number) => {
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
