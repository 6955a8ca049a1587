import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { PrimaryView, ReplicaView } from '../../../reconcilers/facts/observation.ts';
import type { Plan } from '../../../reconcilers/plan/plan.ts';
import { planFor } from '../../../reconcilers/plan/plan-for.ts';
import { decidePrimary } from '../../../reconcilers/primary/decide-primary.ts';
import { type GroupOptions, groupOf, type NodeOptions, now, primaryView, replicaOf } from '../group-of.ts';

interface Case extends Pick<GroupOptions, 'spec'> {
  readonly primary?: Partial<PrimaryView>;
  readonly replica?: Partial<ReplicaView>;
  readonly ct100?: NodeOptions;
  readonly ct101?: NodeOptions;
}

/** A partition has just healed, and ct101 lacks 4,000 bytes of a backlog of 10,000, but for what the case says. */
function planned({ primary, replica, ct100, ct101, ...options }: Case): Plan {
  const backlog = { start: 1, bytes: 10_000 };
  const guard = { isOn: true, admitted: ['ct101'] };
  const stalled = replicaOf('ct100', { lastIoSeconds: 20, guard, ...replica });
  const nodes = {
    ct100: { redis: primaryView({ offset: 9_000, backlog, guard, ...primary }), ...ct100 },
    ct101: { redis: stalled, reachesPrimary: true, ...ct101 },
  };
  const group = groupOf({ ...options, nodes });
  return planFor(group, decidePrimary(group));
}

const reconnects = (options: Case) =>
  planned(options).actions.filter(({ kind }) => kind === 'reconnectReplica');

test('a stalled link is closed once the standby reaches its primary again', () => {
  assert.deepEqual(reconnects({}), [
    { kind: 'reconnectReplica', node: 'ct101', to: 'ct100', maxLagBytes: 9_000 },
  ]);
});

test('while the partition lasts the link stays, and the controller checks again soon', () => {
  const cut = { ct101: { reachesPrimary: false } };
  assert.deepEqual(reconnects(cut), []);
  assert.equal(planned(cut).retryInMs, 250);
  assert.equal(planned({ ct101: { reachesPrimary: false, host: { state: 'silent' } } }).retryInMs, 250);
  assert.equal(planned({ ct101: { reachesPrimary: false, host: { state: 'none' } } }).retryInMs, undefined);
  assert.equal(planned({ replica: { lastIoSeconds: 0 } }).retryInMs, undefined);
});

const pace = { replicationId: 'id-1', offset: 9_000, at: now, bytesPerSecond: 2_500, measuredAt: now };

const leftAlone: Readonly<Record<string, Case>> = {
  'the controller cannot see the primary': { ct100: { redis: { state: 'silent' } } },
  'the link has been quiet only for a moment': { replica: { lastIoSeconds: 2 } },
  'the replica lacks nothing': { replica: { offset: 9_000 } },
  'a full resync is running': { replica: { link: 'syncing' } },
  'the replica has another replication ID': { replica: { replicationId: 'id-0' } },
  'the replica follows another address': { replica: { of: { host: 'elsewhere', port: 6379 } } },
  'the backlog begins after its offset': { primary: { backlog: { start: 5_002, bytes: 10_000 } } },
  'only the old connection keeps the backlog long enough': { primary: { offset: 20_000 } },
  'the backlog is nearly used up': { primary: { offset: 14_500 } },
  'the next seconds of writes would overrun the backlog': { ct100: { memory: { pace } } },
  'the resync guard would reject the replica': { primary: { guard: { isOn: true, admitted: [] } } },
  'the replica has a wrong login': { replica: { replicationLogin: 'wrong' } },
  'the primary would answer MISCONF': { primary: { diskFailing: true } },
  'the primary has no free connection': { primary: { clients: 10, config: { maxclients: '10' } } },
  'the primary refuses writes without a replica': {
    primary: { config: { 'min-replicas-to-write': fenceValues.fenced, 'min-replicas-max-lag': '3' } },
  },
  'the controller may not run CLIENT KILL on the replica': { replica: { deniedCommands: ['client|kill'] } },
  'the controller may not run CLIENT KILL on the primary': { primary: { deniedCommands: ['client|kill'] } },
  'the group is paused': { spec: { paused: true } },
};

for (const [when, options] of Object.entries(leftAlone))
  test(`the link stays when ${when}`, () => assert.deepEqual(reconnects(options), []));
