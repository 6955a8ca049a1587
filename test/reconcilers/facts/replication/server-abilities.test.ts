import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isOlder } from '../../../../reconcilers/facts/replication/server-abilities.ts';

const pairs: readonly (readonly [replica: string, primary: string, isOlder: boolean])[] = [
  ['Redis 6.2.14', 'Redis 7.0.15', true],
  ['Redis 8.2.0', 'Redis 8.10.0', true],
  ['Redis 8.10.0', 'Redis 8.2.0', false],
  ['Redis 7.0.11', 'Redis 7.0.15', false],
  ['Redis 7.0.15', 'Valkey 9.0.0', true],
  ['Valkey 9.0.0', 'Redis 7.2.4', false],
  ['Valkey 9.0.0', 'Redis 7.4.0', true],
  ['Redis 8.8.0', 'Valkey 8.1.1', true],
  ['Valkey 9.0.0', 'Valkey 8.1.1', false],
];

for (const [replica, primary, expected] of pairs)
  test(`${replica} ${expected ? 'may not know' : 'knows'} all that ${primary} sends`, () => {
    assert.equal(isOlder({ runId: 'a', version: replica }, { runId: 'b', version: primary }), expected);
  });
