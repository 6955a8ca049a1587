import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Action } from '../../../reconcilers/action.ts';
import { withoutDependents } from '../../../reconcilers/plan/action-order.ts';

const stop: Action = { kind: 'stopUnits', node: 'a', units: ['bot.service'] };
const handOver: Action = { kind: 'handOver', from: 'a', to: 'b', budgetMs: 1 };
const start: Action = { kind: 'startUnits', node: 'b', units: ['bot.service'], proofs: [] };
const preserve: Action = {
  kind: 'preserve',
  node: 'a',
  step: 'copy',
  data: { runId: 'r', replicationId: 'i', offset: 1 },
};
const repoint: Action = { kind: 'repoint', node: 'a', to: 'b', wasPrimary: true };
const other: Action = { kind: 'repoint', node: 'c', to: 'b', wasPrimary: false };
const promote: Action = { kind: 'promote', node: 'b', evenWhileSyncing: false };

test('nothing is done after a record, a fence, a handover or a promotion that was not done', () => {
  for (const failed of [
    { kind: 'record', status: {} },
    { kind: 'fence', node: 'a', method: 'stopRedis' },
    handOver,
    promote,
  ] as const)
    assert.deepEqual(withoutDependents([stop, start, repoint, other], [failed]), []);
});

test('a switchover does not go on without the units stopped, nor does anything that would follow it', () => {
  assert.deepEqual(withoutDependents([handOver, start, other], [stop]), []);
});

test('after a failover, units that do not stop are started nowhere else, and replicas join all the same', () => {
  assert.deepEqual(withoutDependents([start, repoint, other], [stop]), [repoint, other]);
});

test('a unit that does not start keeps no replica from joining', () => {
  assert.deepEqual(withoutDependents([repoint, other], [start]), [repoint, other]);
});

test('a node whose data could not be kept is not demoted, and the others are looked after', () => {
  assert.deepEqual(withoutDependents([repoint, other], [preserve]), [other]);
});

test('a node whose admissions could not be revoked keeps its role, and the failover goes on without it', () => {
  const revoke: Action = { kind: 'admitReplicas', node: 'c', runId: 'r', replicas: ['b'] };
  assert.deepEqual(withoutDependents([other, promote, start], [revoke]), [promote, start]);
  assert.deepEqual(withoutDependents([promote, start], [{ ...revoke, node: 'b' }]), []);
});

const node = 'a';
const units = ['bot.service'];
const config: Action = { kind: 'applyConfig', node, settings: {}, replicationLogin: false };
const restart: Action = { kind: 'beginStop', node: 'b', units };

const cases: readonly (readonly [sentence: string, failed: Action, later: Action, isDone: boolean])[] = [
  [
    'a program that has passed its gate is stopped though its node keeps its role',
    repoint,
    { kind: 'shutOut', node, units },
    true,
  ],
  [
    'a held program is stopped though its data could not be preserved',
    preserve,
    { kind: 'beginStop', node, units },
    true,
  ],
  [
    'no backup is loaded into a node that could not be closed to writes',
    config,
    { kind: 'loadBackup', node, source: { host: 'c', port: 1 } },
    false,
  ],
  [
    'no program starts beside a primary that could not be opened to writes',
    config,
    { ...start, node },
    false,
  ],
  ["programs start though another node's settings failed", config, start, true],
  [
    'the previous password stays while a waiting program could not be restarted',
    restart,
    { kind: 'rotatePassword', node, stage: 'retire' },
    false,
  ],
  [
    'the new password is accepted all the same',
    restart,
    { kind: 'rotatePassword', node, stage: 'accept' },
    true,
  ],
  [
    'a drill kills nothing while a replica could not be repointed',
    other,
    { kind: 'kill', node, units },
    false,
  ],
  ['a drill cuts no power then either', other, { kind: 'cutPower', node }, false],
  [
    'a node is not demoted without its guard while the primary is down',
    { kind: 'setGuard', node, on: true },
    { ...repoint, whileDown: true },
    false,
  ],
  ['it is while the primary is up', { kind: 'setGuard', node, on: true }, repoint, true],
];

for (const [sentence, failed, later, isDone] of cases)
  test(sentence, () => assert.deepEqual(withoutDependents([later], [failed]), isDone ? [later] : []));
