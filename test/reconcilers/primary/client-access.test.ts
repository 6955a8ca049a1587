import assert from 'node:assert/strict';
import { test } from 'node:test';
import { usersIn } from '../../../controller/adapters/redis/probe/user-list.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { PrimaryView } from '../../../reconcilers/facts/observation.ts';
import { whyNotSwitchOver } from '../../../reconcilers/primary/guards.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { groupOf, primaryView, replicaOf } from '../group-of.ts';

function refusal(cause: Reason, view: Partial<PrimaryView> = {}): string | undefined {
  const users = usersIn(['user app on nopass +@all']);
  const group = groupOf({
    nodes: {
      ct100: { redis: primaryView({ users, connectedUsers: ['app'], ...view }) },
      ct101: { redis: replicaOf('ct100', { users: {} }) },
    },
  });
  return whyNotSwitchOver({ group, from: nodeOf(group, 'ct100'), to: nodeOf(group, 'ct101'), cause })?.reason;
}

test('a switchover that can wait does not lock a connected client out', () => {
  const { Requested, FailbackRequested, FailbackPolicy, NodeDrained, Drill, Rollout } = Reason;
  for (const cause of [Requested, FailbackRequested, FailbackPolicy, NodeDrained, Drill, Rollout])
    assert.equal(refusal(cause), Reason.ClientsLockedOut, cause);
  assert.equal(refusal(Requested, { connectedUsers: [] }), undefined);
});

test('a switchover that ends or prevents an outage goes ahead', () => {
  const { NodeStopping, PutBack, ProgramHung, ProgramFailed, PrimaryRefusesWrites } = Reason;
  for (const cause of [NodeStopping, PutBack, ProgramHung, ProgramFailed, PrimaryRefusesWrites])
    assert.equal(refusal(cause), undefined, cause);
});
