import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { ApiServer } from './api-server.ts';

test('a real API server compiles the switchover-only policy', async (context) => {
  const server = await ApiServer.start();
  context.after(() => server.stop());
  const folder = join(import.meta.dirname, '../../../deploy/kubernetes/switchover-only');
  assert.match(await server.kubectl(['apply', '-k', folder]), /validatingadmissionpolicy\.\S+ created/);
});
