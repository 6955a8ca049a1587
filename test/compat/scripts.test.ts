import assert from 'node:assert/strict';
import { test } from 'node:test';
import { actionDocument } from '../../controller/commands/cli/status/plan-command.ts';
import { repository } from '../docs/reference/extract/source-tree.ts';
import { lostLeaves } from './json-leaves.ts';
import { observedSurface } from './observed-surface.ts';
import { isObserved, readSurfaceList } from './surface-list.ts';

test('commands and routes respond on a real group as they did in every release', async () => {
  const recorded = [...(await readSurfaceList()).keys()].filter(isObserved);
  const observed = await observedSurface(repository);
  const lost = recorded.filter((entry) => !observed.includes(entry));
  const added = observed.filter((entry) => !recorded.includes(entry));
  assert.ok(lost.length === 0, `Missing:\n${lost.join('\n')}\nNew:\n${added.join('\n')}`);
});

test('the previous field names in plan --json carry the values of the present ones', () => {
  const repoint = actionDocument(
    {
      kind: 'repoint',
      node: 'a',
      to: 'b',
      wasPrimary: true,
      expectedOffset: 17,
      beforePromotion: false,
      unpauseFirst: true,
    },
    3,
  );
  assert.deepEqual(
    lostLeaves({ epoch: 3, dropClients: true, heldTo: 17, ahead: false, resume: true }, repoint),
    [],
  );
  const held = { replicationId: 'a1', offset: 17 };
  const promote = actionDocument(
    {
      kind: 'promote',
      node: 'b',
      evenWhileSyncing: false,
      onlyIfPrimaryUnreachable: true,
      expectedData: held,
    },
    3,
  );
  assert.deepEqual(lostLeaves({ epoch: 3, rescue: false, unheard: true, held }, promote), []);
});
