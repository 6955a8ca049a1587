import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serverOf } from '../../../../reconcilers/facts/replication/server-abilities.ts';
import { editOnRecord } from '../../../../reconcilers/plan/settings/costly-settings.ts';
import { groupOf, primaryView } from '../../group-of.ts';

test('the record of a server stays small however many modules it has', () => {
  const modules = Array.from({ length: 1_000 }, (_, at) => `${at}`.padEnd(1_000, 'm'));
  const record = serverOf(primaryView({ version: 'Redis 8.2.0', modules }));
  assert.ok(JSON.stringify(record).length < 4_000);
});

test('the record of an edit stays small, and lasts, however long the value is that it replaces', () => {
  const view = primaryView();
  const redis = { ...view, config: { ...view.config, save: '900 1 '.repeat(5_000).trim() } };
  const facts = groupOf({ nodes: { ct100: { redis } } });
  const spec = { ...facts.spec, redis: { ...facts.spec.redis, config: { save: '' } } };
  const recordAfter = (known: ReturnType<typeof editOnRecord>) => {
    const status = { ...facts.status, settings: [{ node: 'ct100', name: 'save', ...known }] };
    return editOnRecord({ ...facts, spec, status }, facts.nodes[0] ?? assert.fail(), 'save');
  };
  const record = recordAfter({ wanted: '60 1' });
  assert.equal(record.edit?.replaces?.length, 100);
  assert.deepEqual(recordAfter(record), record);
});
