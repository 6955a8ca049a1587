import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { AttachedReplica, PrimaryView, ReplicaView } from '../../../reconcilers/facts/observation.ts';
import { persistenceFindings } from '../../../reconcilers/findings/persistence.ts';
import { whyNotTakeOver } from '../../../reconcilers/primary/candidate.ts';
import { groupOf, primaryView, replicaOf } from '../group-of.ts';

const listed = (host: string, port = 6379): AttachedReplica => ({
  host,
  port,
  state: 'syncing',
  offset: 0,
  lagSeconds: 0,
});

const waiting = (primary: Partial<PrimaryView>, standby: Partial<ReplicaView> = {}) =>
  groupOf({
    nodes: {
      ct100: { redis: primaryView({ replicas: [listed('ct101')], ...primary }) },
      ct101: { redis: replicaOf('ct100', { link: 'down', ...standby }) },
    },
  });

const elsewhere = { isSaving: true, replicas: [listed('192.0.2.7')] };

for (const [what, group, said] of [
  ['a long snapshot', waiting({ isSaving: true, childSeconds: 61 }), /a snapshot, which has run for over/],
  ['a module', waiting({ isModuleForking: true, isAofRewriting: true }), /a module's fork\./],
  ['a snapshot, under its IP address', waiting(elsewhere, { ip: '192.0.2.7' }), /a snapshot\./],
  ['a snapshot, behind NAT', waiting(elsewhere, { isInHandshake: true }), /a snapshot\./],
  ['its next full resync', waiting({ replicas: [] }, { resyncFailed: true }), /was cut short/],
  ['a login, while another replica resyncs', waiting(elsewhere), /masterauth/],
  [
    'a login, during a backup',
    waiting({ isSaving: true, replicas: [listed('192.0.2.7', 0)] }, { isInHandshake: true }),
    /masterauth/,
  ],
] as const)
  test(`a standby is told that it waits for ${what}`, () => {
    const [from, node] = [nodeOf(group, 'ct100'), nodeOf(group, 'ct101')];
    assert.match(whyNotTakeOver({ group, node, from, planned: true })?.message ?? '', said);
  });

test('a save that a standby waits for is reported as stuck, and one that feeds it is not', () => {
  const saving = { isSaving: true, childSeconds: 200, usedMemoryBytes: 1e6 };
  const reasons = (link: ReplicaView['link']): string[] =>
    persistenceFindings(waiting(saving, { link })).map(({ reason }) => reason);
  assert.deepEqual([reasons('down'), reasons('syncing')], [['SaveStuck'], []]);
});
