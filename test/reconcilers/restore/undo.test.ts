import assert from 'node:assert/strict';
import { test } from 'node:test';
import { undoBackupOf } from '../../../controller/adapters/backup/undo.ts';
import type { RestoreResult, Restores } from '../../../crd/requests/restore-request.ts';
import { withResult } from '../../../reconcilers/restore/undo.ts';

const request = { request: '2027-01-01T00:00:00Z', completionTime: '2027-01-01T00:00:09Z' };
const begun = { ...request, primary: 'a', backup: 'wanted' };
const results = {
  success: { ...begun, before: 'january' },
  failure: { ...begun, ahead: 'june', failure: { kind: 'Failed', message: '' } },
  cancellation: { ...begun, failure: { kind: 'Cancelled', message: '' } },
  refusal: { ...request, failure: { kind: 'Refused', message: '' } },
  'unknown ID': { ...begun, failure: { kind: 'Refused', message: '', inStore: true } },
  'undo that failed its check': { ...request, primary: 'a', failure: { kind: 'Failed', message: '' } },
} as const satisfies Record<string, RestoreResult>;
const undo = { backup: 'january' };

for (const [later, isUndone] of [
  [[], true],
  [['failure'], false],
  [['cancellation'], false],
  [['refusal'], true],
  [['unknown ID'], true],
  [['undo that failed its check'], true],
  [['failure', 'refusal', 'unknown ID', 'undo that failed its check'], false],
  [['failure', 'refusal', 'success', 'refusal'], true],
] as const)
  test(`an undo ${isUndone ? 'proceeds' : 'is refused'} after: ${['success', ...later].join(', ')}`, () => {
    const restores = later.reduce<Restores>((known, name) => withResult(known, results[name]), {
      last: results.success,
      undo,
    });
    const answer = () => undoBackupOf({}, { restores });
    if (isUndone) assert.deepEqual(answer(), undo);
    else assert.throws(answer, /nothing to undo.*earlier restore is in january.*understudy backups/);
  });
