import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FencePort } from '../../../../controller/ports/fence.ts';
import { fenceOf } from '../../../reconcilers/group-of.ts';
import { lost } from '../../../support/node/outcomes.ts';
import { endProcess } from '../../../support/node/server.ts';
import { isPastGate } from '../../../support/node/unit.ts';
import { isolate } from '../../../support/world/events.ts';
import { RunningLoop } from './running-loop.ts';

type Change = (fence: FencePort, loop: RunningLoop) => Partial<FencePort>;

/** `change` gives the methods that the fence of a has instead of those that work. */
const fencedLoop = (change: Change): Promise<RunningLoop> =>
  RunningLoop.start((loop) => {
    const { group, nodes } = loop;
    group.world.hasHypervisor = true;
    group.edit({ nodes: group.spec.nodes.map((node) => ({ ...node, fence: fenceOf(node.name) })) });
    const fence = nodes.get('a')?.fence ?? assert.fail('no fence');
    Object.assign(fence, change({ ...fence }, loop));
  });

/** The simulated time (ms) from the loss of a until b is the primary, and until it runs the programs. */
async function downtimes(loop: RunningLoop): Promise<Record<string, number>> {
  const { world } = loop.group;
  const [since, times] = [world.now, {} as Record<string, number>];
  isolate(world, 'a', true);
  await loop.run(14_000, () => {
    if (world.get('b').role === 'primary') times.writes ??= world.now - since;
    if ([...world.host('b').units.values()].some(isPastGate)) times.programs ??= world.now - since;
  });
  return times;
}

const hanging: Change = (_fence, loop) => {
  const hang = () => loop.sleep(15_000).then(() => lost);
  return { powerOff: hang, isOff: hang };
};

test('a fence that hangs delays neither the promotion nor the programs', async () => {
  const [fenced, plain] = [
    await downtimes(await fencedLoop(hanging)),
    await downtimes(await RunningLoop.start()),
  ];
  for (const what of ['writes', 'programs'])
    assert.ok(Number(fenced[what]) <= Number(plain[what]) + 50, JSON.stringify({ fenced, plain }));
});

test('a slow fence gets one order, and the programs start on its confirmation', async () => {
  const loop = await fencedLoop(({ powerOff }, slow) => ({
    powerOff: () => slow.sleep(2_000).then(() => powerOff()),
  }));
  await downtimes(loop);
  const { fences, lastTransition } = loop.group.status;
  assert.deepEqual([loop.count('fence'), fences?.[0]?.proof], [1, 'PoweredOff']);
  assert.equal(Math.round(lastTransition?.fenceSeconds ?? 0), 2);
  assert.notEqual(lastTransition?.unitsSeconds, undefined);
});

test('a fence is asked every 30 s at rest, and at once when a node goes', async () => {
  let asked = 0;
  const loop = await fencedLoop(({ isOff }) => ({
    isOff: (purpose) => {
      if (purpose === 'routine') asked += 1;
      return isOff();
    },
  }));
  await loop.run(40_000);
  asked = 0;
  await loop.run(61_000);
  assert.equal(asked, 2);
  loop.group.world.power('b', false);
  await loop.run(2_000);
  assert.ok(asked > 2);
});

test('no fence is asked during the failover after a crash of Redis, since the host still answers', async () => {
  let asked = 0;
  const loop = await fencedLoop(({ isOff }) => ({
    isOff: () => {
      asked += 1;
      return isOff();
    },
  }));
  await loop.run(40_000);
  asked = 0;
  endProcess(loop.group.world.get('a'), 'crashed', loop.group.world.now);
  await loop.run(2_000);
  assert.deepEqual([loop.group.status.currentPrimary, asked], ['b', 0]);
});

test('a slow fence rests for twice the time of its answer, however often a node comes and goes', async () => {
  let [asked, isSlow] = [0, false];
  const loop = await fencedLoop(({ isOff }, slow) => ({
    isOff: () => {
      asked += 1;
      return isSlow ? slow.sleep(2_000).then(() => isOff()) : isOff();
    },
  }));
  [asked, isSlow] = [0, true];
  for (let second = 0; second < 12; second += 1) {
    loop.group.world.cut('@host', 'b', second % 2 === 0);
    await loop.run(1_000);
  }
  assert.equal(asked, 2);
});
