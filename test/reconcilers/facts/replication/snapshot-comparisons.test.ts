import assert from 'node:assert/strict';
import { test } from 'node:test';
import type {
  PreservedSnapshot,
  SnapshotComparison,
  Status,
  TransitionRecord,
} from '../../../../crd/status.ts';
import type { GroupFacts } from '../../../../reconcilers/facts/group-facts.ts';
import { isoTime } from '../../../../reconcilers/facts/iso-time.ts';
import type { NodeMemory } from '../../../../reconcilers/facts/memory.ts';
import type { HostCopy } from '../../../../reconcilers/facts/observation.ts';
import { comparedSnapshots } from '../../../../reconcilers/facts/replication/snapshot-comparisons.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { preservedSnapshots } from '../../../../reconcilers/findings/diverged-data.ts';
import type { SnapshotContent } from '../../../../reconcilers/lineage/content.ts';
import { changeNotices } from '../../../../reconcilers/notices/with-notices.ts';
import { lossTexts } from '../../../../reconcilers/report/change-lines.ts';
import { eventsOf } from '../../../../reconcilers/report/events.ts';
import { groupOf, machine, type NodeOptions, now, primaryView } from '../../group-of.ts';

const time = isoTime(now);
const snapshot: PreservedSnapshot = { node: 'ct101', path: '/new.rdb', bytes: 90, epoch: 3 };
const pending = { ...snapshot, pendingUntil: isoTime(now + 1_000) };
const differing: SnapshotComparison = { time, result: 'KeysDiffer', missingKeys: 2, changedKeys: 1 };
const equal: SnapshotContent = {
  time,
  keys: 10,
  missingKeys: 0,
  changedKeys: 0,
  hasOtherFunctions: false,
  hasPrimaryMore: false,
  isPrimaryUnchanged: false,
  isIncomplete: false,
};
const failover: TransitionRecord = {
  kind: 'Failover',
  cause: 'PrimaryProcessDead',
  from: 'ct101',
  to: 'ct100',
  epoch: 3,
  startTime: time,
  completionTime: time,
};

interface Options {
  readonly content?: Partial<SnapshotContent>;
  readonly failures?: number;
  readonly status?: Status;
  readonly copy?: Partial<HostCopy>;
  readonly primary?: NodeOptions;
  readonly memory?: NodeMemory;
  readonly freeDiskBytes?: number;
}

function groupWith(options: Options): GroupFacts {
  const { content, failures = 0, status, copy, primary = {}, memory = {}, freeDiskBytes = 1e12 } = options;
  const { preserved = [pending] } = status ?? {};
  const listed = preserved.length === 0 ? [snapshot] : preserved;
  const copies = listed.map(({ path }) => ({
    path,
    bytes: 90,
    epoch: 3,
    replicationId: 'id-0',
    offset: 10,
    ...copy,
  }));
  const nodes = { ct100: primary, ct101: { host: machine('stopped', { copies, freeDiskBytes }), memory } };
  const report = { ...snapshot, failures, content: content && { ...equal, ...content } };
  return { ...groupOf({ nodes, status: { ...status, preserved } }), reports: { snapshotReports: [report] } };
}

const copying: NodeMemory = {
  preserving: {
    step: 'copying',
    runId: 'run',
    replicationId: 'id-0',
    offset: 10,
    at: now,
    pausedUntil: now,
    failures: 0,
  },
};
const preservingOn = (subject: string): Status => ({
  preserved: [],
  findings: [{ reason: 'PreservingData', severity: 'info', subject, message: '' }],
});

const subset = { hasPrimaryMore: true };
const after = (change: Partial<TransitionRecord>): Options => ({
  content: subset,
  status: { history: [{ ...failover, ...change }] },
});

const backWith = (keys: number): Options => ({
  content: subset,
  primary: {
    redis: primaryView({ keys }),
    restartedFrom: { replicationId: 'id-0', offset: 10, keys: 10, time },
  },
});

const results: readonly (readonly [string, Options, SnapshotComparison['result'] | undefined])[] = [
  ['it equals the primary', { content: {} }, 'Redundant'],
  ['it equals the primary after a loss', { ...after({ lostBytes: 9 }), content: {} }, 'Redundant'],
  ['status has said that it stays', { content: {}, status: { preserved: [snapshot] } }, 'PrimaryHasMore'],
  ['status has lost it', { content: {}, status: { preserved: [] } }, 'PrimaryHasMore'],
  ['a key is missing', { content: { missingKeys: 1 } }, 'KeysDiffer'],
  ['a key has changed', { content: { changedKeys: 1 } }, 'KeysDiffer'],
  ['a library differs', { content: { hasOtherFunctions: true } }, 'FunctionsDiffer'],
  ['a part was not compared', { content: { isIncomplete: true } }, 'Incomplete'],
  ['clients have added keys', { content: subset }, 'Redundant'],
  [
    'the primary came back with more keys',
    { content: { ...subset, isPrimaryUnchanged: true } },
    'PrimaryHasMore',
  ],
  [
    'it has fewer keys but more writes',
    { content: subset, copy: { replicationId: 'id-1', offset: 9_000 } },
    'PrimaryHasMore',
  ],
  ['clients have added keys since the primary was back with as many', backWith(10), 'Redundant'],
  ['the restarted primary had further keys at its first probe', backWith(21), 'PrimaryHasMore'],
  ['it has fewer keys after a loss', after({ lostBytes: 9 }), 'PrimaryHasMore'],
  ['it has fewer keys after an unknown loss', after({}), 'PrimaryHasMore'],
  ['its node lost writes in the last change', after({ lostBytes: 9, epoch: 2 }), 'PrimaryHasMore'],
  ['another node lost writes long ago', after({ lostBytes: 9, epoch: 2, from: 'ct102' }), 'Redundant'],
  ['another snapshot has the lost writes', after({ lostBytes: 9, preserved: 'ct101:/old.rdb' }), 'Redundant'],
  ['it has fewer keys after a failover without loss', after({ lostBytes: 0 }), 'Redundant'],
  [
    'a failover may have lost a deletion that no probe saw',
    after({ lostBytes: 0, lostBytesKnown: true, unreplicatedSeconds: 0.4 }),
    'PrimaryHasMore',
  ],
  ['the primary missed this probe', { content: subset, primary: { redis: { state: 'silent' } } }, undefined],
  [
    'an earlier comparison found differences',
    { content: {}, status: { preserved: [{ ...snapshot, comparison: differing }] } },
    'KeysDiffer',
  ],
];

for (const [what, options, result] of results)
  test(`the result for a snapshot is ${result ?? 'open'} when ${what}`, () => {
    assert.equal(comparedSnapshots(groupWith(options))[0]?.comparison?.result, result);
  });

const findings: readonly (readonly [string, Options, boolean])[] = [
  ['it is new', { status: { preserved: [] }, memory: copying }, false],
  ['the previous controller was preserving it', { status: preservingOn('ct101') }, false],
  ['a rebuilt controller finds it', { status: { preserved: [] } }, true],
  ['it is found while another node is preserved', { status: preservingOn('ct102') }, true],
  ['it is redundant', { content: {} }, false],
  ['one comparison has failed', { failures: 1 }, false],
  ['three have failed', { failures: 3 }, true],
  ['its time is up', { status: { preserved: [{ ...snapshot, pendingUntil: time }] } }, true],
  ['an earlier release has listed it', { status: { preserved: [snapshot] } }, true],
  ['keys differ', { content: { missingKeys: 1 } }, true],
];

for (const [what, options, isReported] of findings)
  test(`a snapshot has ${isReported ? 'a' : 'no'} warning when ${what}`, () => {
    const severities = preservedSnapshots(groupWith(options)).map(({ severity }) => severity);
    assert.deepEqual(severities, isReported ? ['warning'] : []);
  });

test('of the snapshots that appear during a copy, only the newest may be deleted', () => {
  const group = groupWith({
    status: { preserved: [snapshot, { ...snapshot, path: '/old.rdb' }] },
    memory: copying,
  });
  const found = comparedSnapshots({ ...group, status: { ...group.status, preserved: [] } });
  assert.deepEqual(
    found.filter(({ pendingUntil }) => pendingUntil).map(({ path }) => path),
    ['/new.rdb'],
  );
});

test('a snapshot with nothing to restore is only information', () => {
  const preserved = [{ ...snapshot, comparison: { ...differing, result: 'PrimaryHasMore' as const } }];
  assert.equal(preservedSnapshots(groupWith({ status: { preserved } }))[0]?.severity, 'info');
});

test('a snapshot that differs only in values, or is a precaution, is not called missing data', () => {
  const messageOf = (kept: Partial<PreservedSnapshot>): string =>
    preservedSnapshots(groupWith({ status: { preserved: [{ ...snapshot, ...kept }] } }))[0]?.message ?? '';
  const values = messageOf({ comparison: { ...differing, missingKeys: 0 } });
  assert.match(values, /^ct101 had other values than the primary, which may be older or newer/);
  assert.doesNotMatch(values, /restore/);
  assert.match(messageOf({ comparison: differing, precaution: true }), /^The data of ct101 .* a precaution/);
});

test('a pending snapshot does not resolve the warning about an older one', () => {
  const preserved = [pending, { ...snapshot, path: '/old.rdb', comparison: differing }];
  const [finding] = preservedSnapshots(groupWith({ status: { preserved } }));
  assert.match(finding?.message ?? '', /old\.rdb .* 2 missing on the primary, 1 with another value/);
});

test("an old primary's snapshot is announced once it stays, and never if it is deleted", () => {
  const estimate = { ...failover, lostBytes: 9, lostBytesExact: false };
  const record = { ...estimate, preserved: 'ct101:/new.rdb' };
  const listing = (...preserved: PreservedSnapshot[]) => ({
    lastTransition: record,
    history: [record],
    preserved,
  });
  const texts = (before: Status, next: Status) =>
    changeNotices(before, next, { spec: groupOf().spec, wall: agreedWall }).map(({ text }) => text);
  assert.deepEqual(texts({ lastTransition: estimate, history: [estimate] }, listing(pending)), []);
  assert.deepEqual(texts(listing(pending), listing()), []);
  assert.deepEqual(texts(listing(pending), listing({ ...snapshot, comparison: differing })), [
    'The snapshot is at ct101:/new.rdb (90 B). Keys that differ: 2 missing on the primary, 1 with another value or TTL.',
  ]);
});

test('a snapshot has one event, when it stays or is deleted', () => {
  const reasons = (before: PreservedSnapshot[], next: PreservedSnapshot[]) =>
    eventsOf({ preserved: before }, { preserved: next }, { wall: agreedWall }).map(({ reason }) => reason);
  const redundant = { ...pending, comparison: { ...differing, result: 'Redundant' as const } };
  assert.deepEqual(reasons([], [pending]), []);
  assert.deepEqual(reasons([pending], [redundant]), []);
  assert.deepEqual(reasons([redundant], []), ['SnapshotRedundant']);
  assert.deepEqual(reasons([pending], [{ ...snapshot, comparison: differing }]), ['DataPreserved']);
});

for (const result of ['PrimaryHasMore', 'Redundant'] as const)
  test(`a snapshot that stays as ${result} is not said to have data of its own, and asks nothing of people`, () => {
    const preserved = [{ ...snapshot, comparison: { time, result, missingKeys: 0, changedKeys: 0 } }];
    const record = { ...failover, lostBytes: 9, lostBytesExact: false, preserved: 'ct101:/new.rdb' };
    const status = { lastTransition: record, history: [record], preserved };
    const before = { ...status, preserved: [pending] };
    const [finding] = preservedSnapshots(groupWith({ status }));
    const [notice] = changeNotices(before, status, { spec: groupOf().spec, wall: agreedWall });
    const [event] = eventsOf(before, status, { wall: agreedWall });
    assert.ok(finding && notice && event);
    assert.deepEqual(finding.message.match(/understudy .*/g), ['understudy dismiss ct101/new']);
    assert.match(finding.message, /has nothing to restore/);
    assert.doesNotMatch(notice.text, /understudy /);
    for (const text of [finding.message, notice.title, event.message, ...lossTexts(record)])
      assert.doesNotMatch(text, /data that/i);
    if (result === 'PrimaryHasMore') assert.match(finding.message, /may still have keys that were deleted/);
    assert.equal(notice.kind, 'PrimaryChanged');
  });

test('damaged files await no comparison, and a snapshot of the same node does not hide them', () => {
  const files = { ...snapshot, path: 'volume:/data/preserved/2026-01-02T03-04-05Z-damaged' };
  const preserved = [{ ...snapshot, comparison: differing }, files];
  const group = groupWith({ status: { preserved } });
  const fresh = { ...group, status: { ...group.status, preserved: preserved.slice(0, 1) } };
  assert.equal(comparedSnapshots(fresh)[1]?.pendingUntil, undefined);
  const found = preservedSnapshots(fresh);
  assert.deepEqual(
    found.map(({ subject }) => subject),
    ['ct101', 'ct101/damaged'],
  );
  assert.match(found[1]?.message ?? '', /damaged data files.*dismiss ct101\/2026-01-02T03-04-05Z-damaged/);
});

test('a restore replaces the counts of an earlier comparison, and the snapshot stays', () => {
  const old = { ...differing, time: isoTime(now - 9_000) };
  const preserved = [{ ...snapshot, comparison: old }];
  const restore = { ...failover, cause: 'Restored', completionTime: isoTime(now - 5_000) };
  const comparisonIn = (options: Options, keysRestoredAt?: number) =>
    comparedSnapshots({ ...groupWith(options), overrides: { ...(keysRestoredAt && { keysRestoredAt }) } })[0]
      ?.comparison;
  const fresh = { time, result: 'PrimaryHasMore', missingKeys: 0, changedKeys: 0 };
  assert.deepEqual(comparisonIn({ content: {}, status: { preserved } }), old);
  assert.deepEqual(comparisonIn({ content: {}, status: { preserved, history: [restore] } }), fresh);
  assert.deepEqual(comparisonIn({ content: {}, status: { preserved } }, now - 5_000), fresh);
  assert.deepEqual(comparisonIn({ content: {}, status: { preserved } }, now + 5_000), old);
  assert.deepEqual(comparisonIn({ content: { time: old.time }, status: { preserved } }, now - 5_000), old);
});

test('a snapshot that had nothing to restore is compared again after a restore has removed keys', () => {
  const time = isoTime(now - 9_000);
  const comparison = { time, result: 'PrimaryHasMore', missingKeys: 0, changedKeys: 0 } as const;
  const history = [{ ...failover, cause: 'Restored', completionTime: isoTime(now - 5_000) }];
  const status = { preserved: [{ ...snapshot, comparison }], history };
  const [found] = comparedSnapshots(groupWith({ content: { missingKeys: 7 }, status }));
  assert.deepEqual([found?.comparison?.result, found?.comparison?.missingKeys], ['KeysDiffer', 7]);
});

const spare: SnapshotComparison = {
  time: isoTime(now - 9_000),
  result: 'PrimaryHasMore',
  missingKeys: 0,
  changedKeys: 0,
};
const onShortDisk = (comparison: SnapshotComparison, options: Options = {}): Options => ({
  freeDiskBytes: 50,
  status: { preserved: [{ ...snapshot, comparison }] },
  ...options,
});

const shortDisks: readonly (readonly [string, Options, SnapshotComparison['result'], true?])[] = [
  ['awaits a new comparison if it had nothing to restore', onShortDisk(spare), 'PrimaryHasMore', true],
  ['goes if it still has nothing to restore', onShortDisk(spare, { content: subset }), 'Redundant', true],
  [
    'stays if the primary has lost a key since',
    onShortDisk(spare, { content: { missingKeys: 1 } }),
    'KeysDiffer',
    true,
  ],
  ['stays if its keys differed', onShortDisk(differing, { content: subset }), 'KeysDiffer'],
  [
    'stays if its offset shows writes that the primary never received',
    onShortDisk(spare, { content: subset, copy: { replicationId: 'id-1', offset: 9_000 } }),
    'PrimaryHasMore',
  ],
  [
    'stays once there is room again',
    onShortDisk({ ...spare, result: 'Redundant' }, { content: subset, freeDiskBytes: 1e12 }),
    'PrimaryHasMore',
  ],
];

for (const [what, options, result, pruning] of shortDisks)
  test(`a snapshot on a disk without room for another ${what}`, () => {
    const [found] = comparedSnapshots(groupWith(options));
    assert.deepEqual([found?.comparison?.result, found?.pruning], [result, pruning]);
  });
