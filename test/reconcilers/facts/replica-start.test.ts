import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../crd/status.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { ReplicaView } from '../../../reconcilers/facts/observation.ts';
import { whyNotTakeOver } from '../../../reconcilers/primary/candidate.ts';
import { groupOf, machine, type NodeOptions, replicaOf } from '../group-of.ts';

const unwritable = { unwritable: { message: 'Read-only file system', count: 1, at: 0 }, saved: false };
const server = (isOn: boolean, roleCommands: number, more: Partial<ReplicaView> = {}): ReplicaView =>
  replicaOf('ct100', { runId: 'run', configFile: '/r.conf', guard: { isOn, roleCommands }, ...more });
const recorded = (runId: string): Status => ({ internal: { replicaStarts: [{ node: 'ct101', runId }] } });
const cache = { config: { save: '', appendonly: 'no' } };

/** Each case changes a standby whose file is unwritable. The pattern matches the refusal, if there is one. */
const cases: readonly (readonly [string, NodeOptions, Status?, RegExp?])[] = [
  ['started as a replica', { redis: server(false, 0) }, {}, /was started with replicaof/],
  ['started as a primary', { redis: server(false, 1) }],
  ['started with the guard from its file', { redis: server(true, 0) }],
  ['got several roles before the controller came', { redis: server(false, 2) }, {}, /may have been started/],
  ['got several roles from the controller', { redis: server(true, 3) }],
  ['started as a replica, and has had other roles since', { redis: server(true, 1) }, recorded('run'), /was/],
  ['has restarted as a primary', { redis: server(true, 1) }, recorded('earlier run')],
  ['has not tried to save yet', { redis: server(false, 0), memory: {} }],
  ['has saved its guard after all', { redis: server(true, 0), memory: { saved: true } }, recorded('run')],
  ['has the start hook', { redis: server(false, 0), host: machine('stopped', { hasStartHook: true }) }],
  ['is a cache', { redis: server(false, 0, cache) }],
];

for (const [what, options, status = {}, refusal] of cases)
  test(`a standby with an unwritten file that ${what} may ${refusal ? 'not ' : ''}be promoted`, () => {
    const group = groupOf({ nodes: { ct101: { memory: unwritable, ...options } }, status });
    const [from, node] = [nodeOf(group, 'ct100'), nodeOf(group, 'ct101')];
    for (const planned of [true, false])
      assert.match(whyNotTakeOver({ group, node, from, planned })?.message ?? 'none', refusal ?? /^none$/);
  });

test('with fencing BestEffort, a standby that starts as a replica may be promoted', () => {
  const nodes = { ct101: { memory: unwritable, redis: server(false, 0) } };
  const group = groupOf({ nodes, failover: { fencing: 'BestEffort' } });
  const [from, node] = [nodeOf(group, 'ct100'), nodeOf(group, 'ct101')];
  assert.equal(whyNotTakeOver({ group, node, from, planned: false }), undefined);
});
