import assert from 'node:assert/strict';
import { test } from 'node:test';
import { caseNamed } from './cases.ts';
import { type Evidence, type Rule, ruleNames, violationsOf } from './oracle.ts';
import type { Data } from './writes.ts';

const old = { changed: '1', deleted: '1' };
const newest = { changed: '2', added: '1' };
const undeleted = { ...newest, deleted: '1' };
const both = (data: Data) => ({ primary: data, standby: data });

/** The primary restarted cleanly with all data, and nothing else happened. */
const harmless: Evidence = {
  case: caseNamed(
    'redis-8,aof,restart-primary,clean,primary-current,standby-current,config-current,running,hosts-programs,grew,writing',
  ),
  writes: [
    { key: 'changed', value: '1' },
    { key: 'deleted', value: '1' },
    { key: 'changed', value: '2' },
    { key: 'added', value: '1' },
    { key: 'deleted' },
  ],
  afterPromotion: [],
  steadyWrites: [],
  survived: both(newest),
  programStarts: [{ on: 'primary', data: newest, isOtherUp: true }],
  records: [],
  findings: [],
  primary: 'primary',
  final: both(newest),
  snapshots: [],
  unsettled: undefined,
};

const failover = {
  kind: 'Failover',
  from: 'a',
  to: 'b',
  cause: 'PrimaryRestartedStale',
  lostBytes: 0,
} as const;
const moved = { records: [failover], primary: 'standby' } as const;
const reported = { records: [{ ...failover, to: 'a', lostBytes: 90 }] };
const stalePrimary = { survived: { primary: old, standby: newest }, programStarts: [] };
const overwritten = { ...stalePrimary, final: both(old) };
const stuck = { ...stalePrimary, final: stalePrimary.survived, unsettled: 'b does not replicate' };
const question: Evidence['findings'][number] = {
  reason: 'PreserveImpossible',
  severity: 'warning',
  subject: 'b',
  message: '',
  remedies: [{ on: 'the controller', args: ['understudy', 'accept-data-of', 'a'] }],
};
const staleStandby = { survived: { primary: newest, standby: old } };

const table: readonly (readonly [sentence: string, change: Partial<Evidence>, violated: readonly Rule[]])[] =
  [
    ['a harmless restart violates nothing', {}, []],
    ['a standby with the newest data may take over', { ...stalePrimary, ...moved }, []],
    [
      'an overwritten only copy is lost, even if that is reported',
      { ...overwritten, ...reported },
      ['write-lost'],
    ],
    [
      'a promotion by hand must keep its writes',
      { afterPromotion: [{ key: 'new', value: '1' }] },
      ['promotion-undone'],
    ],
    [
      'the loss of an unconfirmed write may be reported',
      { ...reported, steadyWrites: [{ key: 'new', value: '1' }] },
      [],
    ],
    [
      'an unconfirmed write that has survived must be kept',
      { steadyWrites: [{ key: 'new', value: '1' }], survived: { primary: { ...newest, new: '1' } } },
      ['write-lost'],
    ],
    ['a silent overwrite violates two rules', overwritten, ['write-lost', 'loss-unreported']],
    ['a deletion that is undone is a lost write', { final: both(undeleted), ...reported }, ['write-lost']],
    [
      'a value that is put back is a lost write',
      { final: both({ ...newest, changed: '1' }), ...reported },
      ['write-lost'],
    ],
    [
      'a listed snapshot keeps the writes that it has, but the node with more should have won',
      { ...overwritten, ...reported, snapshots: [{ path: 's', data: newest }] },
      ['older-data-won'],
    ],
    [
      'a snapshot does not keep writes that it lacks',
      { ...overwritten, ...reported, snapshots: [{ path: 's', data: undeleted }] },
      ['write-lost', 'older-data-won'],
    ],
    [
      'a snapshot is not a loss report',
      { ...overwritten, snapshots: [{ path: 's', data: newest }] },
      ['older-data-won', 'loss-unreported'],
    ],
    [
      'a snapshot that cannot be loaded keeps nothing',
      { ...overwritten, ...reported, snapshots: [{ path: 's' }] },
      ['write-lost', 'snapshot-unreadable'],
    ],
    [
      "a snapshot of the primary's content is needless",
      { snapshots: [{ path: 's', data: newest }] },
      ['needless-snapshot'],
    ],
    ['writes that no node had need only a report', { ...overwritten, ...reported, survived: both(old) }, []],
    ['writes that no node had still need a report', { survived: {}, final: both({}) }, ['loss-unreported']],
    ['lost bytes without a loss are a false report', reported, ['false-loss']],
    [
      'lost keys without a loss are a false report',
      { records: [{ ...failover, to: 'a', lostKeys: 1 }] },
      ['false-loss'],
    ],
    [
      'a group that waits for an operator has lost nothing yet',
      { ...stuck, findings: [question] },
      ['operator-asked'],
    ],
    ['a group that is stuck without a question has not converged', stuck, ['not-converged']],
    ['a stuck group can lose writes too', { ...stuck, final: both(old) }, ['write-lost', 'not-converged']],
    ['a replica in sync must have the same content', { final: staleStandby.survived }, ['replica-differs']],
    ['a clean restart with all data is no failover', moved, ['needless-failover']],
    ['a failover counts even if the primary moves back', { records: [failover] }, ['needless-failover']],
    ['a crash may cause a failover', { ...moved, case: { ...harmless.case, stop: 'killed' } }, []],
    [
      'a primary that restarts as a replica may be replaced',
      { ...moved, case: { ...harmless.case, config: 'original' } },
      [],
    ],
    [
      'a crash of the standby is no failover',
      { ...moved, case: { ...harmless.case, restart: 'standby', stop: 'killed' } },
      ['needless-failover'],
    ],
    [
      'a program must not start on a stale primary, even while the standby is down',
      { ...stalePrimary, programStarts: [{ on: 'primary', data: old, isOtherUp: false }] },
      ['program-on-stale-data'],
    ],
    [
      'a program must not start on a stale standby while the primary is up',
      { ...staleStandby, programStarts: [{ on: 'standby', data: old, isOtherUp: true }] },
      ['program-on-stale-data'],
    ],
    [
      'a program may start on a stale standby while the primary is down',
      { ...staleStandby, programStarts: [{ on: 'standby', data: old, isOtherUp: false }] },
      [],
    ],
    [
      'a program may start on old data if no node has newer',
      {
        ...overwritten,
        ...reported,
        survived: both(old),
        programStarts: [{ on: 'primary', data: old, isOtherUp: true }],
      },
      [],
    ],
  ];

for (const [sentence, change, violated] of table)
  test(sentence, () =>
    assert.deepEqual(
      violationsOf({ ...harmless, ...change }).map(({ rule }) => rule),
      violated,
    ),
  );

test('each rule has a case that violates it', () => {
  assert.deepEqual(new Set(table.flatMap(([, , violated]) => violated)), new Set(ruleNames));
});

test('a violation says how many writes were lost, and who had them', () => {
  assert.equal(
    violationsOf({ ...harmless, ...overwritten })[0]?.message,
    '3 writes (such as SET changed 2) survived on the standby, but are neither on the primary nor in a listed snapshot',
  );
});
