import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { GroupStage } from './group-stage.ts';

test('a controller that starts while its file has a mistake fails over all the same, and status names the mistake', async (t) => {
  const stage = await GroupStage.start();
  t.after(() => stage.stop());
  await stage.runController();
  await stage.endController();
  const text = await readFile(stage.file, 'utf8');
  await writeFile(stage.file, text.replace('primary: a', 'primray: a'));

  stage.startController();
  await stage.untilStatus('the mistake to be on record', ({ conditions }) =>
    conditions?.some(({ reason }) => reason === 'SpecInvalid'),
  );
  await stage.pair.primary.kill();
  await stage.untilStatus('the failover', ({ currentPrimary }) => currentPrimary === 'b');
  const { out, err } = await stage.command('status');
  assert.match(out, /goes on with its last\s+valid text[\s\S]*Recorded primary: b/);
  assert.match(err, /group\.yaml:6:3 spec\.primray: is not a field here/);
});
