import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiFault, retryOnConflict } from '../../../../../controller/adapters/stores/kubernetes/api-fault.ts';

const conflict = new ApiFault('Conflict', 'changed');

const failingWith = (errors: Error[]) => async () => {
  if (errors.length > 0) throw errors.shift();
  return 'written';
};

test('a write is repeated after a conflict, also one that a command has wrapped', async () => {
  const errors = [conflict, new Error('the edit failed', { cause: conflict })];
  assert.equal(await retryOnConflict(3, failingWith(errors)), 'written');
});

test('the conflict of the last attempt is reported', async () => {
  await assert.rejects(retryOnConflict(2, failingWith([conflict, conflict])), conflict);
});

test('a write with an unknown outcome is not repeated', async () => {
  await assert.rejects(retryOnConflict(3, failingWith([new ApiFault('Unknown', 'late')])), /late/);
});
