import assert from 'node:assert/strict';
import { test } from 'node:test';
import { derive, nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { whyNotTakeOver } from '../../../reconcilers/primary/candidate.ts';
import type { Change } from '../../../reconcilers/transition/change.ts';
import { openTransition } from '../../../reconcilers/transition/open-transition.ts';
import { groupView, machine, now, replicaOf } from '../../controller/commands/cli/view-fixture.ts';

const offset = 52_000;
const lastSeen = { replicationId: 'id-1', offset, time: new Date(now - 1_000).toISOString() };
const change: Change = {
  kind: 'Failover',
  from: 'ct100',
  to: 'ct101',
  cause: 'PrimaryProcessDead',
  how: 'promote',
};

/** ct100 is dead, and what ct101 holds is of another history. */
function foreign(more: Partial<Situation> = {}): Situation {
  const other = { ...replicaOf('10.92.3.27'), replicationId: 'id-9', link: 'down' as const };
  const { situation } = groupView({
    nodes: [
      { name: 'ct100', redis: { state: 'refused' }, host: machine('stopped') },
      { name: 'ct101', redis: other, host: machine('stopped') },
    ],
  });
  const { memory } = situation;
  const nodes = { ...memory.nodes, ct100: { ...memory.nodes.ct100, lastSeen } };
  return { ...situation, memory: { ...memory, nodes }, ...more };
}

function refusal(situation: Situation): ReturnType<typeof whyNotTakeOver> {
  const group = derive(situation);
  return whyNotTakeOver({
    group,
    node: nodeOf(group, 'ct101'),
    from: nodeOf(group, 'ct100'),
    planned: false,
  });
}

test('data that does not descend from the lost primary’s is accepted by the command that the message ends with', () => {
  const finding = refusal(foreign({ commandOptions: ['--file', '/x.yaml'] }));
  assert.equal(finding?.reason, 'CandidateHistoryUnknown');
  assert.match(finding?.message ?? '', /: understudy accept-data-of ct101 --file \/x\.yaml$/);
  const overrides = { acceptDataOf: { node: 'ct101', epoch: 7 } };
  assert.equal(refusal(foreign({ overrides })), undefined);
});

test('when it was accepted, all that the lost primary had counts as lost (simulator, seeds 3 and 22)', () => {
  const overrides = { acceptDataOf: { node: 'ct101', epoch: 7 } };
  const { lostBytes, lostBytesExact } = openTransition(derive(foreign({ overrides })), change, 'Promote');
  assert.deepEqual([lostBytes, lostBytesExact], [offset, false]);
});
