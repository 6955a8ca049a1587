import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { runLoop, runPasses, settledGroup } from '../../support/world/sim-steps.ts';

const onRecord = ({ status }: SimGroup) => status.nodes?.find(({ name }) => name === 'a')?.lease?.seconds;
const proofOn = ({ status }: SimGroup) => status.fences?.find(({ node }) => node === 'a')?.proof;
const longLeftMs = ({ world }: SimGroup) => (world.host('a').longLeaseUntil ?? 0) - world.now;
const runsOn = ({ world }: SimGroup, name: string) =>
  [...world.host(name).units.values()].some(({ state }) => state === 'running');

function unplug({ world }: SimGroup, name: string, isCut: boolean): void {
  for (const other of ['@', '@host', name === 'a' ? 'b' : 'a']) world.cut(other, name, isCut);
}

async function withoutStandby(): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b'], 5);
  unplug(group, 'b', true);
  await runLoop(group, 12);
  return group;
}

test('a primary without a standby keeps its programs through 25 s without a renewal', async () => {
  const group = await withoutStandby();
  for (let second = 0; second < 25; second += 1) group.world.advance(1_000);
  assert.ok(runsOn(group, 'a'));
});

test('a long lease is on record whenever it is in force, and ends when the standby returns', async () => {
  const group = await settledGroup(['a', 'b'], 5);
  const afterPass = () => assert.ok(longLeftMs(group) <= 0 || onRecord(group) === 30);
  for (const isCut of [true, false, true, false]) {
    unplug(group, 'b', isCut);
    await runLoop(group, isCut ? 12 : 5, { afterPass });
    assert.deepEqual([onRecord(group), longLeftMs(group) > 0], isCut ? [30, true] : [5, false]);
  }
});

for (const isNew of [false, true])
  test(`${isNew ? 'a new' : 'the'} controller waits for the long lease if the primary leaves as the standby returns`, async () => {
    const group = await withoutStandby();
    unplug(group, 'b', false);
    unplug(group, 'a', true);
    if (isNew) group.restart();
    await runLoop(group, 25);
    assert.deepEqual([runsOn(group, 'a'), proofOn(group)], [true, undefined]);
    // A new controller has not seen the standby in sync.
    if (isNew) group.annotations = { 'understudy.dev/accept-data-of': `b@${group.status.epoch}` };
    await runLoop(group, 60);
    assert.deepEqual([runsOn(group, 'a'), runsOn(group, 'b')], [false, true]);
    assert.deepEqual(group.world.violations, []);
  });

/** The renewals of a's probes arrive, but no probe is answered. */
function stallSystemd(group: SimGroup): void {
  const nodes = group.nodes.bind(group);
  group.nodes = () => {
    const all = nodes();
    const host = all.get('a')?.host ?? assert.fail('no host');
    const observe = host.observe.bind(host);
    host.observe = (lease) => observe(lease).then(() => ({ state: 'silent' }));
    return all;
  };
}

test('a working primary is renewed while its host answers no probe', async () => {
  const group = await withoutStandby();
  stallSystemd(group);
  await runPasses(group, 90);
  assert.ok(runsOn(group, 'a'));
});

test('a failover counts from the last renewal that such a host was sent', async () => {
  const group = await withoutStandby();
  stallSystemd(group);
  await runPasses(group, 90);
  unplug(group, 'b', false);
  await runPasses(group, 1);
  unplug(group, 'a', true);
  await runLoop(group, 90);
  assert.deepEqual([runsOn(group, 'a'), runsOn(group, 'b')], [false, true]);
  assert.deepEqual(group.world.violations, []);
});
