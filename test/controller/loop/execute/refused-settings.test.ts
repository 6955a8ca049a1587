import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyConfig } from '../../../../controller/loop/execute/roles.ts';
import { startPair } from '../../../support/redis/redis-pair.ts';
import { nodeAt } from './node-at.ts';

test('a refusal tells a setting that Redis takes only at start from a wrong value', async (t) => {
  const { primary, stop } = await startPair();
  t.after(stop);
  const node = nodeAt(t, 'a', primary);
  const apply = (settings: Record<string, string>) =>
    applyConfig(node, { settings, replicationLogin: false }, 1);
  assert.partialDeepStrictEqual(await apply({ databases: '32' }), { startOnly: ['databases'] });
  const both = await apply({ maxmemory: 'much', databases: '32' });
  assert.ok(both.kind === 'refused');
  assert.deepEqual([both.settings, both.startOnly], [['maxmemory', 'databases'], ['databases']]);
});
