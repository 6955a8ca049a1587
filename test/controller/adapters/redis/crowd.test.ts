import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Crowd } from '../../../../controller/adapters/redis/clients/crowd.ts';

const clients = (count: number, age: number, idle: number): string[] =>
  Array.from({ length: count }, (_, id) => `id=${id} age=${age} idle=${idle} flags=N cmd=set user=default`);

test('idle clients are left for later only if they are unlikely to wake during the handover', () => {
  assert.notEqual(Crowd.of(clients(9_000, 600, 300)), undefined);
  assert.notEqual(Crowd.of(clients(9_000, 3, 3)), undefined);
  assert.equal(Crowd.of([...clients(9_000, 600, 300), ...clients(50, 600, 3)]), undefined);
  assert.equal(Crowd.of(clients(9_000, 600, 0)), undefined);
});
