import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HostCopy, SnapshotDisk } from '../../../reconcilers/facts/observation.ts';
import { preserveStep } from '../../../reconcilers/plan/preserve.ts';
import { groupOf, machine, replicaOf } from '../group-of.ts';

const gb = 1e9;

const snapshots = (count: number, folder = '/preserved', bytes = gb): HostCopy[] =>
  Array.from({ length: count }, (_, epoch) => ({
    path: `${folder}/epoch${epoch}.rdb`,
    bytes,
    epoch,
    replicationId: `id-of-${epoch}`,
    offset: 10,
  }));

const replaced = snapshots(1).map((copy) => ({ ...copy, path: '/preserved/own.rdb', replicationId: 'own' }));

interface Case extends SnapshotDisk {
  readonly appendonly?: 'yes';
  readonly isPulled?: true;
}

/** The next step for ct101, which has 2 GB of diverged data in memory. */
function nextStep({ appendonly, isPulled, ...disk }: Case) {
  const view = replicaOf('ct109', { replicationId: 'own', link: 'down', usedMemoryBytes: 2 * gb });
  const redis = { ...view, config: { ...view.config, appendonly: appendonly ?? 'no' } };
  const place = isPulled
    ? { host: { state: 'none' as const }, pulled: disk }
    : { host: machine('stopped', disk) };
  const group = groupOf({ nodes: { ct101: { redis, ...place } } });
  return preserveStep(group, group.nodes[1] ?? assert.fail(), 'ct100');
}

const fitting: Readonly<Record<string, Case>> = {
  'it leaves room for a save of Redis': { copies: snapshots(45), freeDiskBytes: 2.1 * gb },
  'it leaves room for an AOF to double': { copies: snapshots(5), freeDiskBytes: 3.1 * gb, appendonly: 'yes' },
  'the free space is unknown': { copies: snapshots(5) },
  'there is no older one to dismiss': { copies: [], freeDiskBytes: 0.3 * gb },
  'the one that it replaces makes the room': {
    copies: [...replaced, ...snapshots(5)],
    freeDiskBytes: 1.5 * gb,
  },
  'the data is far smaller than it was': {
    copies: snapshots(1, '/preserved', 50 * gb),
    freeDiskBytes: 5 * gb,
  },
  'its disk is not that of Redis': { copies: snapshots(5), freeDiskBytes: 1.5 * gb, isPulled: true },
};

for (const [what, disk] of Object.entries(fitting))
  test(`another snapshot is preserved if ${what}`, () => {
    const { action, finding } = nextStep(disk) ?? assert.fail();
    assert.deepEqual([action?.step, finding.reason], [disk.isPulled ? 'pull' : 'save', 'PreservingData']);
  });

const short: Readonly<Record<string, Case>> = {
  'cannot fit': { copies: snapshots(5), freeDiskBytes: 0.1 * gb, isPulled: true },
  'would leave Redis no room to save': { copies: snapshots(5), freeDiskBytes: 1.5 * gb },
  'would leave an AOF no room to double': {
    copies: snapshots(5),
    freeDiskBytes: 2.5 * gb,
    appendonly: 'yes',
  },
  "would fill a pod's volume": {
    copies: snapshots(5, 'volume:/data/preserved'),
    freeDiskBytes: 1.5 * gb,
    isPulled: true,
  },
};

for (const [what, disk] of Object.entries(short))
  test(`the operator is asked if another snapshot ${what}`, () => {
    const { action, finding } = nextStep(disk) ?? assert.fail();
    assert.deepEqual([action, finding.reason, finding.uncopied], [undefined, 'PreserveImpossible', 'ct101']);
    assert.match(finding.message, /dismiss its older snapshots/);
  });

test('the space that a running copy has taken raises no question', () => {
  const step = nextStep({ copies: snapshots(5), freeDiskBytes: 0.1 * gb, copying: { state: 'running' } });
  assert.equal(step?.finding.reason, 'PreservingData');
});
