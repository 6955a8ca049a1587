import assert from 'node:assert/strict';
import { test } from 'node:test';
import { examination } from '../../../reconcilers/doctor/examine.ts';

test('a running restore is more than a note, because it stops the programs', () => {
  const restore = {
    reason: 'RestoreInProgress',
    severity: 'info',
    subject: 'group',
    message: '',
    condition: 'UnitsPlaced',
  } as const;
  assert.deepEqual(
    examination([restore]).ailments.map(({ reason }) => reason),
    ['RestoreInProgress'],
  );
});
