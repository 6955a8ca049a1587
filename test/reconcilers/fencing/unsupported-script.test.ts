import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import type { LeaseView } from '../../../reconcilers/facts/observation.ts';
import { killAfterSecondsOnRecord } from '../../../reconcilers/fencing/lease.ts';
import { SimGroup } from '../../support/world/sim-group.ts';
import { groupOf } from '../group-of.ts';

async function run(group: SimGroup, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second += 1, group.world.advance(1000)) await group.pass();
  assert.deepEqual(group.world.violations, []);
}

async function unsupportedGroup(): Promise<SimGroup> {
  const group = new SimGroup(['a', 'b'], 15);
  assert.ok(await group.settle());
  group.world.hasUnsupportedScripts = true;
  await run(group, 3);
  return group;
}

function isolatePrimary({ world }: SimGroup): void {
  for (const other of ['@', '@host', 'b']) world.cut('a', other, true);
}

test('with an unsupported script, the lease is renewed, the write fence is awake, and status gives the command', async () => {
  const group = await unsupportedGroup();
  await run(group, 30);
  assert.equal(group.status.nodes?.[0]?.lease?.state, 'armed');
  assert.equal(group.world.get('a').config['min-replicas-max-lag'], '3');
  assert.match(
    group.condition('FailoverReady')?.message ?? '',
    /not one that this controller supports.*understudy /,
  );
});

for (const restarts of [false, true])
  test(`with an unsupported script, a partition leaves the primary in place${restarts ? ', also for a new controller' : ''}`, async () => {
    const group = await unsupportedGroup();
    isolatePrimary(group);
    if (restarts) group.restart();
    group.annotations = { 'understudy.dev/accept-data-of': `b@${group.status.epoch}` };
    await run(group, 60);
    assert.equal(group.status.currentPrimary, 'a');
    assert.match(group.condition('Ready')?.message ?? '', /node script was not a supported one/);
  });

test('after setup, the lease is a proof again', async () => {
  const group = await unsupportedGroup();
  group.world.hasUnsupportedScripts = false;
  await run(group, 3);
  isolatePrimary(group);
  await run(group, 30);
  assert.equal(group.status.fences?.[0]?.proof, 'LeaseExpired');
});

const records: readonly (readonly [
  string,
  Omit<LeaseView, 'state'>,
  number | undefined,
  number | undefined,
])[] = [
  ['a supported script', { killAfterSeconds: 2 }, undefined, 2],
  ['options that are changing', {}, 2, 3],
  ['an unsupported script', { script: 'unsupported', killAfterSeconds: 2 }, 2, undefined],
  ['a replaced script that was supported', { script: 'unknown', killAfterSeconds: 2 }, 2, 2],
  ['a replaced script that was not', { script: 'unknown', killAfterSeconds: 2 }, undefined, undefined],
];

for (const [what, view, killAfterSeconds, expected] of records)
  test(`the time of the kill on record is ${expected ?? 'absent'} for a watchdog with ${what}`, () => {
    const recorded = { lease: { state: 'armed', seconds: 15, killAfterSeconds } } as const;
    const node = nodeOf(groupOf({ nodes: { ct100: { recorded } } }), 'ct100');
    assert.equal(killAfterSecondsOnRecord(node, { state: 'armed', ...view }), expected);
  });
