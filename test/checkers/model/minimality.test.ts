import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Minimality } from './minimality.ts';
import { cloneState, type ModelState } from './model-state.ts';
import { rootsOf } from './roots.ts';
import { mutantWorld } from './worlds.ts';

test('the shortest plan for a crashed Redis depends on its disk, whichever state was searched before', async () => {
  const root = (await rootsOf(mutantWorld)).find(({ name }) => name === 'failed over');
  assert.ok(root);
  const crashedWith = (disk: 'full' | 'stale'): ModelState => {
    const state = cloneState(root.state);
    state.world.power('a', true);
    state.world.setDisk('a', disk);
    state.world.end('a', 'crashed');
    return state;
  };
  const minimality = new Minimality(mutantWorld.nodes);
  const stage = { leader: 'b', moves: [] };
  // After a second restart, the replication IDs no longer prove that b has the data of a, so it must be preserved.
  assert.equal(minimality.shortest(crashedWith('stale'), stage), 2);
  assert.equal(minimality.shortest(crashedWith('full'), stage), 3);
});
