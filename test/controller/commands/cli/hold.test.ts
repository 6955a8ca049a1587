import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { usingGroup } from '../../../../controller/commands/access/open-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { GroupStage } from './group-stage.ts';

const isBot =
  (state: string) =>
  ({ nodes }: Status): boolean =>
    nodes?.find(({ name }) => name === 'a')?.units?.some((unit) => unit.state === state) === true;

test('a held program stays stopped, also after a switchover, until it is released', async (t) => {
  const stage = await GroupStage.start({ unit: true });
  t.after(() => stage.stop());
  await stage.runController();
  await stage.untilStatus('the bot to run', isBot('running'));

  const held = await stage.command('hold', 'bot', '--for', '2h', '--json');
  assert.equal(held.code, 0, held.err);
  const { unit, until } = JSON.parse(held.out) as { unit: string; until: string };
  assert.equal(unit, 'bot.service');
  assert.ok(Date.parse(until) - Date.now() > 7_100_000);
  assert.ok(isBot('stopped')(await stage.status()), 'the command waits until it has stopped');

  const moved = await stage.command('switchover', 'b');
  assert.equal(moved.code, 0, moved.err);
  const { conditions } = await stage.untilStatus(
    'b to be primary',
    ({ currentPrimary, transition }) => currentPrimary === 'b' && transition === undefined,
  );
  const placed = conditions?.find(({ type }) => type === 'UnitsPlaced');
  assert.equal(placed?.status, 'True');
  assert.match(placed?.message ?? '', /except bot\.service, which you hold/);
  const { out } = await stage.command('status');
  assert.match(out, /1 held/);
  assert.match(
    out,
    /UnitHeld \(bot\.service\)\n {2}bot\.service is held until .*run:\s+understudy release bot\.service/s,
  );

  const released = await stage.command('release', 'bot.service');
  assert.equal(released.code, 0, released.err);
  const { nodes, heldUnits } = await stage.status();
  assert.equal(heldUnits, undefined);
  const [bot] = nodes?.find(({ name }) => name === 'b')?.units ?? [];
  assert.equal(bot?.state, 'running', 'the command waits until it runs');
});

test('a unit that the group does not have cannot be held', async (t) => {
  const stage = await GroupStage.start({ unit: true });
  t.after(() => stage.stop());
  const { code, err } = await stage.command('hold', 'bott');
  assert.equal(code, 2);
  assert.match(err, /The group has no unit bott, only bot\.service\. Did you mean bot\.service\?/);
});

test('two programs that are held at the same moment are both held', async (t) => {
  const stage = await GroupStage.start({ unit: true });
  t.after(() => stage.stop());
  await writeFile(
    stage.file,
    (await readFile(stage.file, 'utf8')).replace(
      '- name: bot.service',
      '- {name: bot.service}\n    - {name: other.service}',
    ),
  );
  const outcomes = await Promise.all(['bot', 'other'].map((unit) => stage.command('hold', unit)));
  for (const { code, err, out } of outcomes) {
    // Nobody has stopped it: whoever deploys next must not take it for stopped.
    assert.equal(code, 4, out);
    assert.match(err, /nothing starts it\. But it may still be running\. No controller is running/);
  }
  assert.match(
    await usingGroup(
      { file: stage.file },
      async ({ group }) => group.metadata.annotations?.['understudy.dev/hold'] ?? '',
    ),
    /^(bot|other)\.service, (bot|other)\.service/,
  );
});

test('hold --all stops every program, and release --all leaves a hold by name in force', async (t) => {
  const stage = await GroupStage.start({ unit: true, unitLines: '    - name: other.service\n' });
  t.after(() => stage.stop());
  stage.addUnit('other.service', () => '/bin/sleep 1000');
  await stage.runController();
  const running = async (...args: string[]): Promise<string[]> => {
    const { code, err } = await stage.command(...args);
    assert.equal(code, 0, err);
    const units = (await stage.status()).nodes?.flatMap((node) => node.units ?? []) ?? [];
    return units.filter(({ state }) => state === 'running').map(({ name }) => name);
  };
  assert.deepEqual(await running('hold', '--all'), []);
  assert.deepEqual(await running('release', 'other'), ['other.service']);
  assert.deepEqual(await running('hold', '--all', '--for', '1h'), []);
  assert.deepEqual(await running('hold', 'other'), []);
  assert.deepEqual(await running('release', '--all'), ['bot.service']);
  assert.match((await stage.command('release', '--all')).out, /other\.service has a hold of its own/);
  for (const args of [['hold'], ['release'], ['hold', 'bot', '--all']])
    assert.equal((await stage.command(...args)).code, 2);
});
