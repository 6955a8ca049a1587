import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Action, Outcome } from '../../../reconcilers/action.ts';
import type { Memory } from '../../../reconcilers/facts/memory.ts';
import { noteOutcome } from '../../../reconcilers/note-outcome.ts';
import { simAddressUnit } from '../../support/node/held-address.ts';
import { groupOf, now, openSwitchover } from '../group-of.ts';

const done: Outcome = { kind: 'done' };
const unknown: Outcome = { kind: 'unknown', reason: 'Timeout', message: 'no answer in time' };
const refused = (reason: string): Outcome => ({ kind: 'refused', reason, message: 'no' });
const handOver: Action = { kind: 'handOver', from: 'ct100', to: 'ct101', budgetMs: 1 };
const { memory: before } = groupOf({ status: openSwitchover(), progress: {} });

test('what was done under an earlier epoch says nothing about the open change', () => {
  const { progress } = noteOutcome(before, handOver, done, { endedAt: now, epoch: 3 });
  assert.equal(progress?.handedOver, false);
});

test('a change is followed from the moment that its record is saved, not before', () => {
  const record: Action = { kind: 'record', status: openSwitchover(), opens: true };
  const begun = (outcome: Outcome) =>
    noteOutcome(groupOf().memory, record, outcome, { endedAt: now, epoch: 4 }).progress?.epoch;
  assert.deepEqual(
    [begun(done), begun(unknown), begun(refused('StoreUnavailable'))],
    [4, undefined, undefined],
  );
});

test('a promotion enters the ledger before any probe has seen it', () => {
  const promoted = {
    replicationId: 'own',
    offset: 5_100,
    previousReplicationId: 'id-1',
    previousEndOffset: 5_001,
  };
  const promote: Action = { kind: 'promote', node: 'ct101', evenWhileSyncing: false };
  for (const action of [promote, handOver]) {
    const { ledger } = noteOutcome(before, action, { kind: 'done', promoted }, { endedAt: now, epoch: 4 });
    const parent = { replicationId: 'id-1', offset: 5_000 };
    assert.deepEqual(ledger?.[0], { replicationId: 'own', node: 'ct101', parent });
  }
});

test('the time of the programs does not count that of the clients’ address', () => {
  const start = (unit: string, at: number, memory: Memory): Memory => {
    const action: Action = { kind: 'startUnits', node: 'ct101', units: [unit], proofs: [] };
    return noteOutcome(memory, action, done, { endedAt: at, epoch: 4 });
  };
  const moved = start(simAddressUnit, now + 50, before);
  assert.equal(moved.progress?.unitsStartedAt, undefined);
  assert.equal(start('bot.service', now + 15_000, moved).progress?.unitsStartedAt, now + 15_000);
});
