import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import type { PreservedSnapshot } from '../../../../crd/status.ts';
import { keptId } from '../../../../reconcilers/facts/replication/kept-copies.ts';
import { GroupStage } from './group-stage.ts';

/** The standby has twice accepted a write of its own. Returns its snapshots, newest first. */
async function stageWithSnapshots(
  context: TestContext,
): Promise<[GroupStage, PreservedSnapshot, PreservedSnapshot]> {
  const stage = await GroupStage.start({ unit: true });
  context.after(() => stage.stop());
  const { primary, replica } = stage.pair;
  await primary.call('CONFIG', 'SET', 'repl-diskless-sync-delay', '0');
  await stage.runController();
  let preserved: readonly PreservedSnapshot[] = [];
  for (const count of [1, 2]) {
    await replica.withClient((b) => b.pipeline().replicaof('NO', 'ONE').set(`order:${count}`, 'x').exec());
    await stage.untilStatus('a snapshot', (status) => {
      preserved = status.preserved ?? [];
      return preserved.length === count && preserved.every(({ comparison }) => comparison !== undefined);
    });
    await stage.until('b to replicate', async () => (await replica.info('master_link_status')) === 'up');
  }
  const [newer, older] = preserved;
  assert.ok(newer && older);
  return [stage, newer, older];
}

async function json(stage: GroupStage, ...args: readonly string[]): Promise<Record<string, unknown>> {
  const { out } = await stage.command(...args, '--json');
  return JSON.parse(out.trim().split('\n').at(-1) ?? '');
}

test('status names the waiting snapshots, and dismiss deletes only those that it is given', async (context) => {
  const [stage, newer, older] = await stageWithSnapshots(context);
  const { out } = await stage.command('status');
  for (const command of ['diff', 'restore', 'dismiss'])
    assert.ok(out.includes(`understudy ${command} ${keptId(newer)}`), out);
  assert.ok(out.includes(keptId(older)), out);

  for (const [args, message] of [
    [[keptId(older)], /add --yes/],
    [['--yes'], /--all/],
    [[keptId(older), '--all', '--yes'], /--all/],
    [[keptId(older), 'b/other', '--yes'], /No preserved snapshot has the ID "b\/other"/],
  ] as const) {
    const refusal = await json(stage, 'dismiss', ...args);
    assert.equal(refusal.exitCode, 2);
    assert.match(String(refusal.message), message);
  }
  assert.ok(existsSync(older.path));

  assert.partialDeepStrictEqual(await json(stage, 'dismiss', keptId(older), '--yes'), {
    exitCode: 0,
    outcome: 'done',
    runBy: 'controller',
    dismissed: [keptId(older)],
  });
  assert.deepEqual([existsSync(newer.path), existsSync(older.path)], [true, false]);
  assert.deepEqual((await json(stage, 'backups')).kept, [{ id: keptId(newer), ...newer }]);
  assert.match((await stage.command('backups')).out, /Keys that differ:[\s│]+1[\s│]+missing/);

  await stage.endController();
  assert.partialDeepStrictEqual(await json(stage, 'dismiss', '--all', '--yes'), {
    exitCode: 0,
    runBy: 'command',
    dismissed: [keptId(newer)],
  });
  assert.equal(existsSync(newer.path), false);
});
