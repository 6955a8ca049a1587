import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupSource, type ProbedNode } from '../../../../controller/adapters/backup/acting-primary.ts';
import type { Status } from '../../../../crd/status.ts';

const probed = (name: string, view: object) =>
  ({ node: { name }, view: { keys: 10, ...view } }) as ProbedNode;
const primary = (name: string, replicationId: string, more = {}) =>
  probed(name, { role: 'primary', replicationId, ...more });
const replica = (name: string, replicationId: string, link = 'up') =>
  probed(name, { role: 'replica', replicationId, link });

const recorded: Status = {
  currentPrimary: 'b',
  primaryReplicationId: 'now',
  primaryLastSeen: { replicationId: 'now', offset: 1, keys: 10, time: '2030-01-01T00:00:00Z' },
};

const cases: Record<string, readonly [answering: ProbedNode[], source: string | RegExp, status?: Status]> = {
  'comes from a standby of the primary': [[replica('a', 'now'), primary('b', 'now')], 'a'],
  'comes from that standby if the primary is unreachable': [[replica('a', 'now')], 'a'],
  'does not come from a replaced primary': [[primary('a', 'old'), primary('b', 'now')], 'b'],
  'does not come from the replica of a replaced primary': [
    [primary('a', 'old'), replica('c', 'old'), primary('b', 'now')],
    'b',
  ],
  'fails if only a replaced primary answers': [[primary('a', 'old')], /Neither the primary b nor.*--from/],
  'fails if only a disconnected standby answers': [[replica('a', 'now', 'down')], /nor a connected standby/],
  'comes from a standby that took over without the controller': [
    [primary('a', 'new', { previousReplicationId: 'now' })],
    'a',
  ],
  'fails if that standby and the recorded primary both answer': [
    [primary('a', 'new', { previousReplicationId: 'now' }), primary('b', 'now')],
    /a and b each answer as a primary/,
  ],
  'follows roles that were swapped without the controller': [[primary('a', 'new'), replica('b', 'new')], 'b'],
  'fails if the primary has restarted and its standby still has the recorded data': [
    [replica('a', 'now', 'down'), primary('b', 'new')],
    /b has a replication ID that the controller has not accepted/,
  ],
  'fails if the primary has restarted empty, alone': [[primary('b', 'new', { keys: 0 })], /may lack data/],
  'comes from a primary that has restarted with its keys': [[primary('b', 'new')], 'b'],
  'without a record comes from the only primary with data': [
    [primary('a', 'x', { keys: 0 }), primary('b', 'y')],
    'b',
    {},
  ],
  'without a record fails if two primaries have data': [[primary('a', 'x'), primary('b', 'y')], /each/, {}],
};

for (const [name, [answering, source, status = recorded]] of Object.entries(cases))
  test(`a backup ${name}`, () => {
    if (typeof source === 'string') assert.equal(backupSource(answering, status).node.name, source);
    else assert.throws(() => backupSource(answering, status), source);
  });
