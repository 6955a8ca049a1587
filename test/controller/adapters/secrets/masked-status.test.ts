import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutSecrets } from '../../../../controller/adapters/secrets/masked-status.ts';
import type { Status } from '../../../../crd/status.ts';
import type { Action } from '../../../../reconcilers/action.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { openToWrites } from '../../../../reconcilers/plan/settings/write-fence.ts';
import type { Decision } from '../../../../reconcilers/reconcile.ts';

const statusWith = (password: string): Status => ({
  events: [{ id: 1, time: '', kind: 'done', severity: 'info', reason: '', message: `password=${password}` }],
});
const record = (password: string): Action => ({ kind: 'record', status: statusWith(password) });
const lift = openToWrites('a');
const masked = (actions: readonly Action[], status: Status) =>
  withoutSecrets({ actions } as Decision, { status, wall: agreedWall }).actions;

test('a record that follows the lift of a write fence is masked too', () => {
  assert.deepEqual(masked([lift, record('hunter2')], {}), [lift, record('[redacted]')]);
});

test('a record without news is dropped, unless a lift waits for it', () => {
  const status = statusWith('[redacted]');
  assert.deepEqual(masked([record('hunter2')], status), []);
  assert.deepEqual(masked([record('hunter2'), lift], status), [record('[redacted]'), lift]);
});
