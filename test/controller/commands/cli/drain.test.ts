import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drainCommand } from '../../../../controller/commands/cli/drain/drain-command.ts';
import type { CommandOutcome } from '../../../../controller/commands/cli/outcome.ts';
import type { Terminal } from '../../../../controller/commands/cli/terminal.ts';
import type { GroupAccess } from '../../../../controller/ports/group-access.ts';
import { plainPaint } from '../../../../controller/serve/render/paint.ts';
import { drainAnnotation } from '../../../../crd/annotations.ts';
import { isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { GroupStage } from './group-stage.ts';

test('a node is drained, switched off, and back: the primary and its program are never there meanwhile', async (t) => {
  const stage = await GroupStage.start({ unit: true });
  t.after(() => stage.stop());
  await stage.runController();

  const drained = await stage.command('drain', 'a', '--wait', '--for', '2h', '--json');
  assert.equal(drained.code, 0, drained.err);
  assert.equal((JSON.parse(drained.out) as { canBeShutDown: boolean }).canBeShutDown, true);
  const { currentPrimary, lastTransition, nodes } = await stage.status();
  assert.deepEqual([currentPrimary, lastTransition?.kind, lastTransition?.lostBytes], ['b', 'Switchover', 0]);
  assert.deepEqual(
    nodes?.find(({ name }) => name === 'a')?.units?.map(({ state }) => state),
    ['stopped'],
  );

  const { out } = await stage.command('status');
  assert.match(out, /NodeDrained\n.*a is drained until .*run:\s+understudy undrain a/s);
  const refused = await stage.command('switchover', 'a');
  assert.equal(refused.code, 3, refused.out);
  assert.match(refused.err + refused.out, /a is drained/);

  await stage.pair.primary.kill('SIGTERM');
  const again = await stage.command('drain', 'a');
  assert.match(again.out, /^a can be shut down now\. The drain ends by itself at/);
  await stage.pair.primary.restart();

  const undrained = await stage.command('undrain', 'a');
  assert.equal(undrained.code, 0, undrained.err);
  assert.match(undrained.out, /may take over again\. To make it primary again, run: .*failback/);
  await stage.untilStatus('a to be in sync', (status) => isTrue(status, 'FailoverReady'));
  const back = await stage.command('failback');
  assert.equal(back.code, 0, back.err);
  assert.equal((await stage.status()).currentPrimary, 'a');
});

test('a node that the group does not have cannot be drained', async (t) => {
  const stage = await GroupStage.start();
  t.after(() => stage.stop());
  const { code, err } = await stage.command('drain', 'c');
  assert.equal(code, 2);
  assert.match(err, /no node c, only a, b/);
});

/** Runs `drain a --wait` on a controller that gives `before` as its obstacle, and `after` once it is asked. */
function drainBlockedBy(before: string | undefined, after: string, drains = ''): Promise<CommandOutcome> {
  let reason = before;
  const condition = { type: 'PrimaryAsRequested', status: 'False', message: 'Repeat it with --force.' };
  const access = {
    group: {
      metadata: { annotations: { [drainAnnotation]: drains } },
      spec: { nodes: [{ name: 'a' }, { name: 'b' }] },
    },
    controllerAdvice: {},
    isControllerRunning: async () => true,
    watch: () => () => undefined,
    record: async () => ({
      status: { currentPrimary: 'a', conditions: reason === undefined ? [] : [{ ...condition, reason }] },
    }),
    request: async () => {
      reason = after;
    },
  } as unknown as GroupAccess;
  const terminal = { err: () => undefined, errPaint: plainPaint } as unknown as Terminal;
  return drainCommand(terminal, access, { node: 'a', wait: true, timeout: 0.1 });
}

test('drain --wait is refused when files or clocks differ, and says how to go on', async () => {
  for (const reason of ['FilesDiffer', 'ClocksDiffer']) {
    const { code, text, document } = await drainBlockedBy(undefined, reason);
    assert.deepEqual([code, document.outcome, document.canBeShutDown], [3, 'refused', false]);
    assert.match(text, /^Do not shut a down yet\..*--force.*\nThe request stays.*undrain a/);
  }
});

test('drain --wait waits for the only other node, whose maintenance may end meanwhile', async () => {
  for (const reason of ['NodeDrained', 'CandidateDiskFailing', 'CandidateUnitMissing'])
    assert.equal(
      (await drainBlockedBy(undefined, reason, reason === 'NodeDrained' ? 'b' : '')).code,
      4,
      reason,
    );
});

test('drain --wait waits for loading programs, and for a difference that may have been mended', async () => {
  assert.equal((await drainBlockedBy(undefined, 'WaitingForPrograms')).code, 4);
  assert.equal((await drainBlockedBy('FilesDiffer', 'FilesDiffer')).code, 4);
});

test('a drain that was rolled back has failed, and is not said to go on', async () => {
  const { code, text } = await drainBlockedBy(undefined, 'SwitchoverFailed');
  assert.equal(code, 1);
  assert.doesNotMatch(text, /as soon as it can/);
});
