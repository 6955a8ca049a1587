import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../../reconcilers/facts/derive.ts';
import type { NodeMemory } from '../../../../reconcilers/facts/memory.ts';
import type { PrimaryView } from '../../../../reconcilers/facts/observation.ts';
import { savedPositionNow } from '../../../../reconcilers/facts/replication/saved-position.ts';
import { processAfter } from '../../../../reconcilers/lineage/run.ts';
import { groupOf, now, primaryView, replicaOf } from '../../group-of.ts';

/** The offset that the RDB file has after these probes of a primary whose standby is cut off. */
function savedAfter(...probes: readonly Partial<PrimaryView>[]): number | undefined {
  let memory: NodeMemory = {};
  for (const probe of probes) {
    const redis = primaryView({ unsavedChanges: 1, ...probe });
    const group = groupOf({
      nodes: { ct100: { redis, memory }, ct101: { redis: replicaOf('ct100', { link: 'down' }) } },
    });
    const savedPosition = savedPositionNow(group, nodeOf(group, 'ct100'));
    memory = { savedPosition, run: processAfter(memory.run, redis, now) };
  }
  return memory.savedPosition?.saved;
}

test('a primary without unsaved changes has all its writes in its snapshot', () => {
  assert.equal(
    savedAfter({ offset: 100, lastSave: 1, unsavedChanges: 0 }, { offset: 200, lastSave: 1 }),
    100,
  );
});

test('a save under writes has those of the last probe before it began, once it has succeeded', () => {
  const saving = [{ offset: 100 }, { offset: 200, lastSave: 1, isSaving: true }];
  assert.equal(savedAfter(...saving), undefined);
  assert.equal(savedAfter(...saving, { offset: 300, lastSave: 2 }), 100);
  assert.equal(savedAfter(...saving, { offset: 300, lastSave: 2, diskFailing: true }), undefined);
});
