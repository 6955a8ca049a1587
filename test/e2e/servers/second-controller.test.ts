import assert from 'node:assert/strict';
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { ControllerProcess } from '../../support/controller/controller-process.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { RealGroup } from './real-group.ts';

test('a second controller changes nothing until the first one freezes', async (t) => {
  const group = await RealGroup.withoutController(t);
  const spec = await readFile(group.file, 'utf8');
  const copy = join(group.folder, 'copy.yaml');
  await writeFile(copy, spec);
  const first = new ControllerProcess(['run', '--file', copy]);
  const firstSays = (text: string) =>
    group.until(text, async () =>
      (await readFile(join(group.folder, 'copy.status.json'), 'utf8').catch(() => '')).includes(text),
    );
  try {
    await firstSays('Converged');
    await copyFile(join(group.folder, 'copy.status.json'), join(group.folder, 'group.status.json'));
    await writeFile(group.file, spec.replace('primary: a', 'primary: b'));
    const port = await freePort();
    const isNamed = async (node: string): Promise<boolean> =>
      (await fetch(`http://127.0.0.1:${port}/real/${node}/primary`)).ok;
    group.startController('--http', `127.0.0.1:${port}`);
    await group.untilCondition('Ready', 'OtherController');
    const { code, out } = await group.command('status');
    assert.equal(code, 1);
    assert.match(out, /Another controller, at 127.0.0.1/);
    assert.equal(await group.a.info('role'), 'master');
    await group.until('the waiting controller to lead clients to a', () => isNamed('a'));

    first.freeze();
    await group.untilPrimary(group.b);
    first.thaw();
    await firstSays('OtherController');
    assert.equal(await group.b.info('role'), 'master');
  } finally {
    await first.kill();
  }
});
