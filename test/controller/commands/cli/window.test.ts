import assert from 'node:assert/strict';
import { test } from 'node:test';
import { usingGroup } from '../../../../controller/commands/access/open-group.ts';
import { followGroup } from '../../../../controller/commands/cli/sync/sync-command.ts';
import { GroupStage } from './group-stage.ts';

const hour = (ahead: number): string => new Date(Date.now() + ahead * 3_600_000).toISOString().slice(11, 16);

test('outside switchover.window, the commands say until when a move waits, and --force passes it', async (t) => {
  const stage = await GroupStage.start({
    spec: `  switchover: { window: { from: "${hour(2)}", to: "${hour(3)}" } }\n`,
  });
  t.after(() => stage.stop());
  await stage.runController();
  const waits = /The move to [ab] waits until \S+, when switchover\.window opens\./;

  const asked = await stage.command('switchover', 'b');
  assert.equal(asked.code, 3, asked.err);
  assert.match(asked.err, waits);
  assert.match((await stage.command('status')).out, /The move to b waits until/);
  const synced = await usingGroup({ file: stage.file }, (access) =>
    followGroup(access, { timeout: 5 }, () => undefined),
  );
  assert.equal(synced.code, 0, synced.text);
  assert.match(synced.text, waits);
  const forced = await stage.command('switchover', 'b', '--force');
  assert.equal(forced.code, 0, forced.err);

  const drained = await stage.command('drain', 'b', '--wait');
  assert.equal(drained.code, 3, drained.err);
  assert.match(
    drained.err,
    /^Do not shut b down yet\..* run: understudy drain b --force.*\nThe request stays/m,
  );
  assert.equal((await stage.command('drain', 'b', '--wait', '--force')).code, 0);
});
