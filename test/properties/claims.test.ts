/** Compares what status claims with the simulated world, which knows the truth. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isTrue } from '../../reconcilers/facts/condition-of.ts';
import { endProcess } from '../support/node/server.ts';
import { anything, happen, healEverything, type WorldEvent } from '../support/world/events.ts';
import { type SimGroup, units } from '../support/world/sim-group.ts';
import { runPasses, settledGroup } from '../support/world/sim-steps.ts';
import { propertyRuns } from './property-runs.ts';

const [program = ''] = units;
const histories = fc.array(anything, { maxLength: 8 });

/** Each case needs minutes of passes before its history, so there are fewer of them. */
function fewerRuns() {
  const runs = propertyRuns();
  return { ...runs, numRuns: Math.ceil((runs.numRuns ?? 0) / 20) };
}

/** Plays the events and heals their faults, with passes after each. */
async function play(group: SimGroup, events: readonly WorldEvent[], second: () => Promise<void>) {
  for (const event of events) {
    await happen(group, event);
    for (let count = 0; count < 3; count += 1) await second();
  }
  healEverything(group);
  for (let count = 0; count < 30; count += 1) await second();
}

test('no failover is promised to a node that the primary has left for a program that still fails there', async () => {
  await fc.assert(
    fc.property(histories, async (events) => {
      const group = await settledGroup(['a', 'b']);
      const second = async (): Promise<void> => {
        const unit = group.world.host('b').units.get(program);
        if (unit?.state === 'running') unit.state = 'failed';
        await runPasses(group, 1);
      };
      endProcess(group.world.get('a'), 'crashed', group.world.now);
      const hasLeft = () => group.status.lastTransition?.cause === 'ProgramFailed';
      for (let count = 0; count < 120 && !hasLeft(); count += 1) await second();
      assert.ok(hasLeft());
      await play(group, events, async () => {
        await second();
        const { status } = group;
        assert.ok(status.currentPrimary === 'b' || !isTrue(status, 'FailoverReady'));
      });
    }),
    fewerRuns(),
  );
});

test('a snapshot that a probe has found deleted is never listed again', async () => {
  await fc.assert(
    fc.property(histories, async (events) => {
      const group = await settledGroup(['a', 'b']);
      const { world } = group;
      // A simulated host without any snapshot reports no index, so an older one stays.
      for (let round = 0; round < 2; round += 1) {
        world.promote(world.get('b'));
        world.get('b').config = { ...world.get('b').config, 'min-replicas-to-write': '0' };
        world.write();
        assert.ok(await group.settle());
      }
      const [deleted, ...older] = world.host('b').copies;
      assert.ok(deleted !== undefined && older.length > 0);
      world.host('b').copies = older;
      await runPasses(group, 2);
      await play(group, [...events, { kind: 'cutHost', node: 1, on: true }], async () => {
        await runPasses(group, 1);
        assert.ok(!group.status.preserved?.some(({ path }) => path === deleted.file.path));
      });
    }),
    fewerRuns(),
  );
});
