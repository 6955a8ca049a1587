import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { noteOutcome } from '../../../reconcilers/note-outcome.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { endProcess } from '../../support/node/server.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';

/** The first probe after the standby of a write-fenced primary has died. */
async function standbyLost() {
  const group = await settledGroup(['a', 'b'], 15);
  group.world.host('a').wakesFence = false;
  await group.settle();
  group.leaveCrashedRedisDown();
  endProcess(group.world.get('b'), 'crashed', group.world.now);
  group.world.advance(4_000);
  return group.situation();
}

const kinds = ({ actions }: ReturnType<typeof reconcile>) => actions.map(({ kind }) => kind);

test('the write fence is lifted before status is written', async () => {
  assert.deepEqual(kinds(reconcile(await standbyLost())), ['applyConfig', 'record']);
});

test('the lift waits for the store while the record of a failover may have arrived there', async () => {
  const situation = await standbyLost();
  const opening = { kind: 'record', status: situation.status, opens: true } as const;
  const deed = { endedAt: situation.now, epoch: 1 };
  const timedOut = { kind: 'unknown', reason: 'OutcomeUnknown', message: '' } as const;
  const memory = noteOutcome(situation.memory, opening, timedOut, deed);
  assert.deepEqual(kinds(reconcile({ ...situation, memory })), ['record', 'applyConfig']);
  const settled = noteOutcome(memory, { ...opening, opens: false }, { kind: 'done' }, deed);
  assert.deepEqual(kinds(reconcile({ ...situation, memory: settled })), ['applyConfig', 'record']);
});

test('the write fence is lifted beside a Sentinel too, where nothing else is changed', async () => {
  const situation = await standbyLost();
  const nodes = situation.observation.nodes.map((node) =>
    node.redis.state === 'answers' ? { ...node, redis: { ...node.redis, otherAgent: true } } : node,
  );
  const { plan, verdict } = reconcile({ ...situation, observation: { ...situation.observation, nodes } });
  assert.equal(verdict.blocked?.reason, 'OtherFailoverAgent');
  assert.deepEqual(
    plan.actions.map((action) => action.kind === 'applyConfig' && action.settings),
    [{ 'min-replicas-to-write': fenceValues.off }],
  );
});
