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

function storedFinding(text: string) {
  const parts = { message: text, fact: text, why: text, step: text, more: text };
  const status: Status = { findings: [{ reason: 'Any', severity: 'info', subject: 'a', ...parts }] };
  const [action] = masked([{ kind: 'record', status }], {});
  const { message, fact, why, step, more } =
    (action?.kind === 'record' && action.status.findings?.[0]) || assert.fail();
  return [message, fact, why, step, more];
}

test('each part of a finding is masked like its message', () => {
  assert.deepEqual(storedFinding('password=hunter2'), Array(5).fill('password=[redacted]'));
});

test('a text of any length is stored short, and in a form that PostgreSQL accepts', () => {
  for (const text of storedFinding(`\0x${'😀'.repeat(100_000)}`))
    assert.ok(text !== undefined && text.length <= 8_000 && text.isWellFormed() && !text.includes('\0'));
});
