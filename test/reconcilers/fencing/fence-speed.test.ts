import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SimGroup } from '../../support/world/sim-group.ts';
import { deviceOf, fencedGroup, findingOf, recordOf } from './fenced-group.ts';

/** Lets the fence of a answer its next checks after these times. */
async function answerAfter(group: SimGroup, ...seconds: readonly number[]): Promise<void> {
  const device = deviceOf(group, 'a');
  const asked: { at: number; answer: () => void }[] = [];
  group.fences.a = {
    ...device,
    isOff: () =>
      new Promise((resolve) => asked.push({ at: group.world.now, answer: () => resolve(device.isOff()) })),
  };
  const step = async (): Promise<void> => {
    group.world.advance(1_000);
    await group.pass();
  };
  for (const took of seconds) {
    while (asked[0] === undefined || group.world.now < asked[0].at + took * 1_000) await step();
    asked.shift()?.answer();
    await new Promise(setImmediate);
  }
  group.fences.a = { ...device, isOff: () => device.isOff() };
  await step();
}

const warning = (group: SimGroup): string | undefined => findingOf(group, 'FenceSlow')?.message;

test('two checks in a row that take over a third of the timeout are a finding, until one is clearly faster', async () => {
  const group = await fencedGroup();
  await answerAfter(group, 9, 1, 9);
  assert.equal(warning(group), undefined);
  await answerAfter(group, 9, 9);
  assert.match(warning(group) ?? '', /a takes about 9 s .* after 15 s\..* fence\.timeoutSeconds to 36\.$/);
  assert.deepEqual(
    [recordOf(group, 'a')?.state, group.condition('FailoverReady')?.status],
    ['Working', 'True'],
  );
  await answerAfter(group, 7, 5);
  assert.equal(recordOf(group, 'a')?.slowSeconds, 9);
  await answerAfter(group, 1);
  assert.deepEqual([warning(group), recordOf(group, 'a')?.slowSeconds], [undefined, undefined]);
});

test('the finding outlasts a restart of the controller, and ends with the advised timeout', async () => {
  const group = await fencedGroup();
  await answerAfter(group, 9, 9);
  group.restart();
  await answerAfter(group, 9);
  assert.notEqual(warning(group), undefined);
  group.edit({
    nodes: group.spec.nodes.map((node) => ({ ...node, fence: { ...node.fence, timeoutSeconds: 36 } })),
  });
  await answerAfter(group, 9, 9);
  assert.equal(warning(group), undefined);
});
