import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { compare, extraBytesOf, type Relation } from '../../../reconcilers/lineage/compare.ts';
import type { History, Ledger, Server } from '../../../reconcilers/lineage/history.ts';
import { mayLoseData } from '../../../reconcilers/lineage/resync-risk.ts';
import { processAfter } from '../../../reconcilers/lineage/run.ts';
import { ledgerAfter } from '../../../reconcilers/lineage/update-ledger.ts';
import { propertyRuns } from '../../properties/property-runs.ts';

/** The slow, obvious twin: a data set is the list of all its bytes, each with the history that wrote it. */
interface Copy {
  readonly history: History;
  readonly bytes: readonly string[];
}

const start = (id: string): Copy => ({ history: { replicationId: id, offset: 0 }, bytes: [] });

function grow(copy: Copy, count: number): Copy {
  const { history, bytes } = copy;
  const added = Array.from(
    { length: count },
    (_, index) => `${history.replicationId}:${history.offset + index}`,
  );
  return { history: { ...history, offset: history.offset + count }, bytes: [...bytes, ...added] };
}

/** REPLICAOF NO ONE, or a restart from a snapshot: a new id that continues the old one. */
function branch(copy: Copy, id: string): Copy {
  const { replicationId, offset } = copy.history;
  return {
    history: {
      replicationId: id,
      offset,
      previousReplicationId: replicationId,
      previousEndOffset: offset + 1,
    },
    bytes: copy.bytes,
  };
}

function obviously(node: Copy, reference: Copy): Relation['kind'] {
  const isIn = (one: Copy, other: Copy) => one.bytes.every((byte, index) => other.bytes[index] === byte);
  if (isIn(node, reference)) return 'behind';
  return isIn(reference, node) ? 'contains' : 'diverged';
}

const amount = fc.nat({ max: 30 });

/** A common past, then two copies that part at different points and go on alone. */
const twoCopies = fc
  .record({
    past: amount,
    left: amount,
    right: amount,
    leftAfter: amount,
    rightAfter: amount,
    leftBranches: fc.boolean(),
    rightBranches: fc.boolean(),
  })
  .map(({ past, left, right, leftAfter, rightAfter, leftBranches, rightBranches }) => {
    // One stream: a replica holds a prefix of it, so the shorter of the two is a prefix of the longer.
    const common = grow(start('old'), past);
    const a = grow(common, left);
    const b = grow(common, Math.min(left, right));
    return [
      leftBranches ? grow(branch(a, 'left'), leftAfter) : a,
      rightBranches ? grow(branch(b, 'right'), rightAfter) : b,
    ] as const;
  });

test('replication-id arithmetic agrees with a byte-by-byte comparison of the data', async () => {
  await fc.assert(
    fc.property(twoCopies, ([a, b]) => {
      for (const [node, reference] of [
        [a, b],
        [b, a],
      ] as const) {
        const relation = compare([], node.history, reference.history);
        assert.notEqual(relation.kind, 'unknown');
        assert.equal(relation.kind, obviously(node, reference));
        if (relation.kind === 'behind') continue;
        const same = node.bytes.findIndex((byte, index) => reference.bytes[index] !== byte);
        assert.equal(extraBytesOf(relation), node.bytes.length - same);
      }
    }),
    propertyRuns(),
  );
});

test('histories without a shared id cannot be compared', () => {
  assert.equal(
    compare([], { replicationId: 'x', offset: 5 }, { replicationId: 'y', offset: 9 }).kind,
    'unknown',
  );
});

const server = (history: History, change: Partial<Server> = {}): Server => ({
  runId: 'run',
  role: 'primary',
  keys: 10,
  ...history,
  ...change,
});
const probed = (ledger: Ledger, history: History): Ledger =>
  ledgerAfter(ledger, [{ name: 'a', data: server(history), run: undefined }], []);

test('the ledger relates any two data sets of a tree of histories, as their bytes do', async () => {
  const step = fc.record({ from: fc.nat(), before: amount, after: amount });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
      const copies = [grow(start('root'), 5)];
      let ledger: Ledger = [];
      for (const [at, { from, before, after }] of steps.entries()) {
        const child = grow(branch(grow(copies[from % copies.length] as Copy, before), `id-${at}`), after);
        ledger = probed(ledger, child.history);
        copies.push(child);
      }
      for (const node of copies)
        for (const reference of copies)
          assert.equal(compare(ledger, node.history, reference.history).kind, obviously(node, reference));
    }),
    propertyRuns(),
  );
});

test('the ledger keeps the 16 newest replication IDs, and is unchanged by a probe that shows nothing new', () => {
  let copy = start('root');
  let ledger: Ledger = [];
  for (let at = 1; at <= 20; at += 1) {
    copy = grow(branch(copy, `id-${at}`), 5);
    ledger = probed(ledger, copy.history);
  }
  assert.deepEqual([ledger.length, ledger[0]?.replicationId], [16, 'id-20']);
  assert.equal(probed(ledger, grow(copy, 5).history), ledger);
});

test('equal content proves that a restarted primary has the data of its replica, and no later write', () => {
  const primary = server({ replicationId: 'new', offset: 6 });
  const replica = server({ replicationId: 'old', offset: 900 }, { role: 'replica' });
  const nodes = [
    { name: 'a', data: primary, run: undefined },
    { name: 'b', data: replica, run: undefined },
  ];
  const after = (state: 'equal' | 'running' | 'failed') =>
    ledgerAfter([], nodes, [{ replica: 'b', primary: 'a', state }]);
  assert.equal(mayLoseData(after('running'), replica, primary), true);
  assert.equal(mayLoseData(after('failed'), replica, primary), true);
  assert.equal(mayLoseData(after('equal'), replica, primary), false);
  assert.equal(mayLoseData(after('equal'), { ...replica, offset: 950 }, primary), true);
  assert.equal(mayLoseData(after('equal'), primary, replica), true);
});

test('a primary that takes a new ID for its first replica keeps its past, unless its process is another one', () => {
  const earlier = server({ replicationId: 'old', offset: 900 }, { role: 'replica', link: 'down' });
  const kindAfter = (before: Server, change: Partial<Server>) => {
    const data = server({ replicationId: 'new', offset: 914 }, change);
    const ledger = ledgerAfter([], [{ name: 'a', data, run: processAfter(undefined, before, 0) }], []);
    return compare(ledger, earlier, data).kind;
  };
  assert.equal(kindAfter(earlier, {}), 'behind');
  assert.equal(kindAfter(earlier, { runId: 'next' }), 'unknown');
  assert.equal(kindAfter(earlier, { role: 'replica' }), 'unknown');
  assert.equal(kindAfter({ ...earlier, link: 'syncing' }, {}), 'unknown');
});

test('the offset of a primary without a backlog proves nothing, since its writes do not move it', () => {
  const source = server({ replicationId: 'old', offset: 900 });
  const promoted = server(branch(grow(start('old'), 900), 'new').history);
  assert.equal(mayLoseData([], promoted, source), false);
  assert.equal(mayLoseData([], { ...promoted, hasNoBacklog: true }, source), true);
});
