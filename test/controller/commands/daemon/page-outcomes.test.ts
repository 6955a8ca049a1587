import assert from 'node:assert/strict';
import { test } from 'node:test';
import { storedPause } from '../../../../controller/commands/daemon/page-outcomes.ts';

test('a request that the controller never carries out waits, and then ends as unknown', (t) => {
  const request = storedPause(() => undefined, true);
  assert.equal(request.outcome().level, 'waiting');
  const later = performance.now() + 61_000;
  t.mock.method(performance, 'now', () => later);
  assert.equal(request.outcome().level, 'warn');
  assert.match(request.outcome().message, /unknown/);
});
