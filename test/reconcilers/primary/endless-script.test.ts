import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Action, Outcome } from '../../../reconcilers/action.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { noteOutcome } from '../../../reconcilers/note-outcome.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { endProcess } from '../../support/node/server.ts';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';

const notBusy: Outcome = { kind: 'refused', reason: 'CommandRefused', message: 'UNKILLABLE' };

/** Probes a group in which one node says BUSY for so long; gives what was done about it, second by second. */
async function busyFor(
  seconds: number,
  busy = 'a',
  prepare?: (group: SimGroup) => unknown,
): Promise<{ at: number; kind: Action['kind'] }[]> {
  const group = await settledGroup(['a', 'b']);
  await prepare?.(group);
  const before = await group.situation();
  const nodes = before.observation.nodes.map((node) =>
    node.name === busy ? { ...node, redis: { state: 'busy' as const } } : node,
  );
  const acted: { at: number; kind: Action['kind'] }[] = [];
  let seen: Situation = { ...before, observation: { nodes } };
  for (let at = 0; at <= seconds; at += 1) {
    const { actions, memory, status } = reconcile(seen);
    acted.push(...actions.map(({ kind }) => ({ at, kind })));
    const tried = actions.find(({ kind }) => kind === 'endScript');
    const noted =
      tried === undefined ? memory : noteOutcome(memory, tried, notBusy, { endedAt: seen.now, epoch: 1 });
    seen = { ...seen, now: seen.now + 1_000, memory: noted, status };
  }
  return acted;
}

test('a script that keeps the primary busy is ended after half of blockedAfterSeconds, and only then the primary is fenced', async () => {
  const acted = await busyFor(20);
  const [first] = acted.filter(({ kind }) => kind !== 'record' && kind !== 'applyConfig');
  assert.deepEqual(first, { at: 15, kind: 'endScript' });
  assert.equal(acted.find(({ kind }) => kind === 'fence')?.at, 16);
});

const endOnStandby = async (prepare?: (group: SimGroup) => unknown) =>
  (await busyFor(20, 'b', prepare)).find(({ kind }) => kind === 'endScript')?.at;

test('a script that blocks the standby is ended after the same time', async () => {
  assert.equal(await endOnStandby(), 15);
});

test('a script that blocks the standby is ended at once if the primary has crashed', async () => {
  assert.equal(await endOnStandby(({ world }) => endProcess(world.get('a'), 'crashed', world.now)), 0);
});

test('a standby keeps its script if the group is paused, or it is never promoted', async () => {
  assert.equal(await endOnStandby((group) => group.edit({ paused: true })), undefined);
  const neverPromote = (group: SimGroup) => {
    group.world.get('b').config['replica-priority'] = '0';
    return group.settle(20);
  };
  assert.equal(await endOnStandby(neverPromote), undefined);
});
