import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restoreStage, sizes } from './restore-stage.ts';

test('a second signal right after the first does not keep a restore from being cancelled', async (context) => {
  const { stage, start, untilStatus, endsWith } = await restoreStage(context);
  await stage.b.call('CONFIG', 'SET', 'key-load-delay', '8000');
  const { child, ended } = start('restore', '--yes', 'latest');
  await untilStatus('the load', ({ restores }) => restores?.open?.step === 'Load');
  const signals = setInterval(() => child.kill('SIGINT'), 1);
  await ended.finally(() => clearInterval(signals));
  await stage.b.call('CONFIG', 'SET', 'key-load-delay', '0').catch(() => undefined);
  assert.equal((await endsWith(sizes.today)).restores?.last?.failure?.kind, 'Cancelled');
});
