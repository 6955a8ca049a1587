import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import type { Examination } from '../../../reconcilers/doctor/examine.ts';
import { GroupStage } from '../../controller/commands/cli/group-stage.ts';
import { deviceOf, fencedGroup, findingOf, run } from '../../reconcilers/fencing/fenced-group.ts';
import { isolate } from '../../support/world/events.ts';
import { advising, followAdviceOf } from './shell.ts';

test('the advice of FenceFailing asks the fence again, with or without the controller', async (t) => {
  const stage = await GroupStage.start();
  t.after(() => stage.stop());
  const fence = '      fence: {agent: {name: fence_not_installed}}\n';
  await writeFile(stage.file, (await readFile(stage.file, 'utf8')).replace('    - name: b\n', `$&${fence}`));
  stage.startController();
  await stage.untilStatus('the finding', (status) => advising('FenceFailing', status) !== undefined);
  const follow = async (): Promise<void> =>
    followAdviceOf('FenceFailing', await stage.status(), async ({ args: [, verb = ''] }) => {
      const { code, out } = await stage.command(verb, '--json');
      const { ailments }: Examination = JSON.parse(out);
      const named = ailments.filter(({ message }) =>
        message.includes('fence_not_installed is not installed'),
      );
      assert.deepEqual([code, named.map(({ reason, about }) => `${reason}/${about}`)], [3, ['fence/b']]);
    });
  await follow();
  await stage.endController();
  await follow();
});

test('the advice of WrongNodeSwitchedOff brings the node back', async () => {
  const group = await fencedGroup();
  group.fences = { a: deviceOf(group, 'b'), b: deviceOf(group, 'a') };
  isolate(group.world, 'a', true);
  await run(group, 15);
  assert.equal(findingOf(group, 'WrongNodeSwitchedOff')?.subject, 'b');
  await followAdviceOf('WrongNodeSwitchedOff', group.status, async ({ args }) => {
    const [verb, named = ''] = args.slice(-2);
    assert.equal(verb, 'start');
    await group.fences[named]?.powerOn();
  });
  await run(group, 15);
  assert.equal(findingOf(group, 'WrongNodeSwitchedOff'), undefined);
  assert.deepEqual(group.world.violations, []);
});

test('the advice of NodeSwitchedOff brings the node back', async () => {
  const group = await fencedGroup();
  isolate(group.world, 'a', true);
  await run(group, 10);
  isolate(group.world, 'a', false);
  await followAdviceOf('NodeSwitchedOff', group.status, async ({ args }) => {
    const [verb, named = ''] = args.slice(-2);
    assert.equal(verb, 'start');
    await deviceOf(group, named).powerOn();
  });
  await run(group, 15);
  assert.equal(group.condition('Ready')?.status, 'True');
});
