import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LastSeen } from '../../../crd/status.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { Ledger, Server } from '../../../reconcilers/lineage/history.ts';
import { restartOf } from '../../../reconcilers/lineage/restart.ts';
import { mayLoseData } from '../../../reconcilers/lineage/resync-risk.ts';
import { processAfter } from '../../../reconcilers/lineage/run.ts';
import { lossOf } from '../../../reconcilers/lineage/verdict.ts';
import { lossByRestart } from '../../../reconcilers/transition/restart-loss.ts';
import { ago, groupOf, primaryView } from '../group-of.ts';

const old: Server = {
  runId: '1',
  role: 'primary',
  replicationId: 'id-1',
  offset: 5_000,
  keys: 10,
  unsavedChanges: 3,
};
/** Has the stream of `old` up to 5000. */
const branch = {
  replicationId: 'id-2',
  offset: 5_000,
  previousReplicationId: 'id-1',
  previousEndOffset: 5_001,
};
const successor: Server = { ...old, runId: '2', ...branch };
const seenAt = (offset: number, idleFrom?: number): LastSeen => ({
  replicationId: 'id-1',
  offset,
  keys: 10,
  time: ago(2),
  ...(idleFrom === undefined ? {} : { idleFrom }),
});

function lostInRestart(primaryLastSeen: LastSeen, onReplica?: LastSeen): number | undefined {
  const lastOnReplica = onReplica && { ...onReplica, time: ago(1) };
  const ledger: Ledger = lastOnReplica ? [{ replicationId: 'id-1', node: 'ct100', lastOnReplica }] : [];
  const status = { currentPrimary: 'ct100', primaryReplicationId: 'id-1', primaryLastSeen };
  const group = groupOf({
    ledger,
    status,
    nodes: { ct100: { redis: primaryView({ ...branch, keys: 10 }) } },
  });
  return lossByRestart(group, nodeOf(group, 'ct100'))?.lostBytes;
}

test('one PING after the last save is no loss, even if the primary was not yet known to be idle', () => {
  assert.equal(lostInRestart(seenAt(5_014)), undefined);
  assert.equal(lostInRestart(seenAt(5_000), seenAt(5_014)), undefined);
});

test('the PINGs that a replica holds are no loss if the primary was seen idle over them', () => {
  assert.equal(lostInRestart(seenAt(5_070, 5_000), seenAt(5_042)), undefined);
});

test('a gap of the size of two PINGs is a loss if it may be a write', () => {
  assert.equal(lostInRestart(seenAt(5_028)), 28);
  assert.equal(lostInRestart(seenAt(5_000, 5_000), seenAt(5_028)), 28);
});

test('a primary that is a PING ahead still has to be preserved before a resync', () => {
  assert.equal(mayLoseData([], { ...old, offset: 5_014 }, successor), true);
});

test('PINGs are no loss of a server that has restarted twice between two probes', () => {
  const lost = (idleFrom?: number) =>
    restartOf(
      { ...seenAt(5_042, idleFrom), hadBacklog: true },
      { ...successor, previousReplicationId: 'unseen' },
    ).lostBytes;
  assert.deepEqual([lost(5_000), lost()], [0, 42]);
});

/** The loss of a failover after these probes of the old primary, `gapMs` apart. */
function lostInFailover(gapMs: number, ...changes: readonly Partial<Server>[]): number {
  let [returned, run] = [old, processAfter(undefined, old, 0)];
  for (const [index, change] of changes.entries()) {
    returned = { ...returned, ...change };
    run = processAfter(run, returned, (index + 1) * gapMs);
  }
  return lossOf([], successor, { lastSeen: seenAt(5_000), returned, run }).bytes;
}

test('an exact loss does not grow with the PINGs of the old primary', () => {
  assert.equal(lostInFailover(3_000, { offset: 5_900, unsavedChanges: 9 }, { offset: 5_942 }), 900);
});

test('an old primary that sent only PINGs during a long cut has lost nothing', () => {
  assert.equal(lostInFailover(30_000, { offset: 5_000 + 30 * 14 }), 0);
});

test('a write of the size of two PINGs counts as lost', () => {
  assert.equal(lostInFailover(3_000, { offset: 5_028, unsavedChanges: 4 }), 28);
  assert.equal(lostInFailover(3_000, { offset: 5_028, lastSave: 7 }), 28);
});

test('the PINGs in the RDB of an old primary that was seen idle over them are no loss', () => {
  const returned = { ...successor, replicationId: 'id-3', offset: 5_042, previousEndOffset: 5_043 };
  assert.equal(lossOf([], successor, { lastSeen: seenAt(5_070, 5_000), returned }).bytes, 0);
});
