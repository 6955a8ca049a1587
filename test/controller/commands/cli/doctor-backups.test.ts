import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Examination } from '../../../../reconcilers/doctor/examine.ts';
import { GroupStage } from './group-stage.ts';

/** A running group whose backups go to `to`, in which FOLDER is the stage's. */
async function backedUp(t: TestContext, to: string): Promise<GroupStage> {
  const stage = await GroupStage.start({ spec: `  backup: {to: ${to}}\n` });
  t.after(() => stage.stop());
  await writeFile(join(stage.folder, 'key'), 'some-key', { mode: 0o600 });
  await writeFile(stage.file, (await readFile(stage.file, 'utf8')).replaceAll('FOLDER', stage.folder));
  stage.startController();
  await stage.untilStatus('a primary', ({ currentPrimary }) => currentPrimary !== undefined);
  return stage;
}

async function storeProblems(stage: GroupStage): Promise<string[]> {
  const { ailments }: Examination = JSON.parse((await stage.command('doctor', '--json')).out);
  return ailments.filter(({ subject }) => subject === 'backup-store').map(({ message }) => message);
}

test('doctor reports a backup directory that cannot be listed, until it is repaired', async (t) => {
  const stage = await backedUp(t, '{directory: FOLDER/backups}');
  const directory = join(stage.folder, 'backups');
  await writeFile(directory, 'a file');
  assert.match((await storeProblems(stage)).join(), /^The next backup will fail: .*ENOTDIR/);
  await rm(directory);
  await mkdir(directory);
  assert.deepEqual(await storeProblems(stage), []);
});

test('doctor reports an S3 store that never answers', async (t) => {
  const unreachable = createServer((socket) => socket.on('error', () => undefined).resume());
  await once(unreachable.listen(0, '127.0.0.1'), 'listening');
  t.after(() => unreachable.close());
  const endpoint = `http://127.0.0.1:${(unreachable.address() as AddressInfo).port}/backups`;
  const keys = 'accessKeyIdFrom: {file: FOLDER/key}, secretAccessKeyFrom: {file: FOLDER/key}';
  const stage = await backedUp(t, `{s3: {endpoint: "${endpoint}", region: auto, ${keys}}}`);
  assert.match((await storeProblems(stage)).join(), /^The next backup will fail: .*timed out/);
});
