import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { hadRecentContact, isCloseBehind } from '../../../reconcilers/primary/enough-data.ts';
import type { GroupOptions } from '../group-of.ts';
import { ago, crashed, groupOf, now, openSwitchover, replicaOf, unreachableFor } from '../group-of.ts';

interface Options extends GroupOptions {
  readonly node?: string;
  readonly accepted?: boolean;
  readonly rescues?: boolean;
}

/** The first reason why ct101, which holds 5000 bytes of ct100's history, has not got enough of it. */
function reasonOf({ node: name = 'ct101', accepted = false, rescues = false, ...options }: Options) {
  const group = groupOf(options);
  const node = nodeOf(group, name);
  const { data } = node;
  assert.ok(data !== undefined);
  const from = nodeOf(group, 'ct100');
  const candidacy = { group, node, from, data, planned: false, accepted, isStale: false, rescues };
  return (isCloseBehind(candidacy) ?? hadRecentContact(candidacy))?.reason;
}

const seenWith = (offset: number, replicationId = 'id-1') => ({
  ct100: { ...crashed, memory: { lastSeen: { replicationId, offset, time: ago(1) } } },
});
const unheard = (seconds: number) => ({
  ct100: unreachableFor(60),
  ct101: { redis: replicaOf('ct100', { lastIoSeconds: seconds }) },
});
/** From its append-only file, which names no history. */
const withFile = { replicationId: 'id-1', offset: 5_000, aofBytes: 900, time: ago(9) };
const cameBackFromFile = (aofBytes: number) => ({
  ct100: {
    memory: { lastSeen: withFile },
    restartedFrom: withFile,
    redis: replicaOf('ct101', {
      replicationId: 'new',
      offset: 0,
      aofBytes,
      link: 'down',
    }),
  },
});
const cameBackWith = (offset: number) => ({
  ct100: { ...seenWith(3_000_000).ct100, redis: replicaOf('ct101', { offset }) },
});

/** ct101 lost its link two minutes ago, just after the last probe that reached both nodes. */
const late = (
  refusesAlone: boolean,
  exitedSeconds: number,
  ct102?: ReturnType<typeof unreachableFor>,
): Options => ({
  nodes: {
    ct100: {
      redis: { state: 'refused' },
      host: { state: 'none' },
      memory: {
        lastSeen: { replicationId: 'id-1', offset: 5_000, refusesAlone, time: ago(121) },
        replicaContact: {
          ct101: { until: now, isOver: true },
          ...(ct102 && { ct102: { until: now, isOver: false } }),
        },
        exitedSince: now - exitedSeconds * 1000,
      },
    },
    ct101: { redis: replicaOf('ct100', { link: 'down', linkDownSeconds: 120 }) },
    ...(ct102 && { ct102 }),
  },
});

/** maxLagBytes is 1 MB; loss of contact is tolerated for 50 s: 30 s, unreachableAfterSeconds and leaseSeconds. */
const cases: readonly (readonly [string, Options, string | undefined])[] = [
  ['ct100 was last seen with 1 MB more', { nodes: seenWith(1_005_000) }, undefined],
  ['ct100 was last seen with 1 MB and a byte more', { nodes: seenWith(1_005_001) }, 'CandidateTooFarBehind'],
  ['the controller is late, and the write fence closed when the link did', late(true, 0), undefined],
  ['the controller is late, and has seen the port closed all the while', late(false, 119), undefined],
  ['the controller is late, and ct100 may have run on alone', late(false, 0), 'CandidateStalenessUnknown'],
  [
    'the controller is late, and ct102 may have acknowledged writes',
    late(true, 0, unreachableFor(120)),
    'CandidateStalenessUnknown',
  ],
  ['a person accepts that', { nodes: seenWith(1_005_001), accepted: true }, undefined],
  ['ct101 holds what ct100 lost by a restart', { nodes: seenWith(1_005_001), rescues: true }, undefined],
  ['ct100 was last seen with another history', { nodes: seenWith(5_000, 'id-9') }, 'CandidateHistoryUnknown'],
  ['nobody here ever saw ct100, and ct101 heard it 50 s ago', { nodes: unheard(50) }, undefined],
  [
    'nobody here ever saw ct100, and ct101 heard it 51 s ago',
    { nodes: unheard(51) },
    'CandidateStalenessUnknown',
  ],
  ['ct101 heard it 51 s ago, and a person accepts that', { nodes: unheard(51), accepted: true }, undefined],
  [
    'it is ct100 itself, back as a replica with all but 1 MB',
    { node: 'ct100', nodes: cameBackWith(2_000_000) },
    undefined,
  ],
  [
    'it is ct100 itself, back as a replica from an append-only file that is as large as before',
    { node: 'ct100', nodes: cameBackFromFile(900) },
    undefined,
  ],
  [
    'it is ct100 itself, back as a replica from an append-only file that is smaller than before',
    { node: 'ct100', nodes: cameBackFromFile(899) },
    'CandidateHistoryUnknown',
  ],
  [
    'it is ct100 itself, back as a replica with less than that',
    { node: 'ct100', nodes: cameBackWith(1_999_999) },
    'CandidateTooFarBehind',
  ],
];

for (const [what, options, reason] of cases)
  test(`the data is ${reason === undefined ? 'enough' : `not enough (${reason})`} when ${what}`, () =>
    assert.equal(reasonOf(options), reason));

test('of a node that died right after a handover, what it was handed counts, and not what it had as a primary long ago (seed 350781)', () => {
  const handed = { replicationId: 'id-2', offset: 5_000, keys: 1_000, time: ago(9) };
  const longAgo = { replicationId: 'id-0', offset: 3_000, keys: 900, time: ago(600) };
  const demoted = replicaOf('ct100', {
    replicationId: 'id-3',
    offset: 5_100,
    previousReplicationId: 'id-2',
    previousEndOffset: 5_001,
    link: 'down',
    linkDownSeconds: 3,
  });
  const reason = reasonOf({
    nodes: { ct100: { ...crashed, memory: { lastSeen: longAgo } }, ct101: { redis: demoted } },
    status: openSwitchover({ from: 'ct101', to: 'ct100', lastSeen: handed }),
    progress: { handedOver: true },
  });
  assert.equal(reason, undefined);
});

test('a node that died right after a handover does not lead again without what it was handed (seed 180477)', () => {
  const reasonWith = (keys: number) => {
    const lastSeen = { replicationId: 'id-1', offset: 5_000, keys: 1_000, time: ago(9) };
    return reasonOf({
      node: 'ct100',
      nodes: { ct100: { redis: replicaOf('ct101', { keys }) } },
      status: openSwitchover({ from: 'ct101', to: 'ct100', lastSeen }),
      progress: { handedOver: true },
    });
  };
  assert.equal(reasonWith(499), 'CandidateHistoryUnknown');
  assert.equal(reasonWith(500), undefined);
});

test('a primary that handed over a moment ago and restarted as a replica has everything, though it names only the new history (seed 360479)', () => {
  const reasonAfter = (seconds: number, replicationId: string) => {
    const lastSeen = { replicationId: 'id-1', offset: 5_000, keys: 1_000, time: ago(seconds) };
    const status = openSwitchover({ from: 'ct100', to: 'ct101', lastSeen, startTime: ago(seconds) });
    const restarted = replicaOf('ct101', { replicationId, offset: 5_100, keys: 1_000, link: 'down' });
    return reasonOf({
      node: 'ct100',
      nodes: { ct100: { redis: restarted, memory: { lastSeen } }, ct101: crashed },
      ledger: [{ replicationId: 'id-2', node: 'ct101', parent: { replicationId: 'id-1', offset: 5_000 } }],
      status,
    });
  };
  assert.equal(reasonAfter(9, 'id-2'), undefined);
  assert.equal(reasonAfter(9, 'id-0'), 'CandidateHistoryUnknown');
  assert.equal(reasonAfter(900, 'id-2'), 'CandidateHistoryUnknown');
});
