import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Ledger, Server } from '../../../reconcilers/lineage/history.ts';
import { mayLoseData } from '../../../reconcilers/lineage/resync-risk.ts';

const end = { replicationId: 'old', offset: 2_500 };
const ledger: Ledger = [
  { replicationId: 'stale', node: 'a', restart: { ...end, lostBytes: 990, keys: 40 } },
  { replicationId: 'whole', node: 'b', restart: { ...end, lostBytes: 0, keys: 0 } },
  { replicationId: 'wiped', node: 'b', restart: { ...end, lostBytes: 2_500, keys: 0 } },
];
const primary: Server = { runId: 'a', role: 'primary', replicationId: 'stale', offset: 0, keys: 40 };

const empties: readonly (readonly [string, Partial<Server>, boolean])[] = [
  ['stayed up at the end of the old history', end, true],
  ['was empty before its restart, too', { replicationId: 'whole', offset: 2_466, resyncFailed: true }, true],
  ['lost its keys by a restart', { replicationId: 'wiped' }, false],
  ['dropped its keys for a resync', { ...end, link: 'syncing' }, false],
  ['has never had data', {}, false],
];

for (const [what, options, expected] of empties)
  test(`beside a primary with an old file, an empty replica that ${what} has ${expected ? 'deletions' : 'nothing'} to lose`, () => {
    const node: Server = {
      runId: 'b',
      role: 'replica',
      replicationId: 'new',
      offset: 1,
      keys: 0,
      ...options,
    };
    assert.equal(mayLoseData(ledger, node, primary), expected);
  });
