import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { stat } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { isControllerRunning } from '../../../../../controller/adapters/stores/file/announcement.ts';
import { claimPath } from '../../../../../controller/adapters/stores/file/exclusive.ts';
import { folderStage } from './file-stage.ts';

test('a path is given to one controller at a time', async () => {
  const { folder, dispose } = await folderStage();
  assert.equal(await isControllerRunning(folder), false);
  const { release } = await claimPath(folder);
  await assert.rejects(claimPath(folder), /already manages/);
  assert.equal(await isControllerRunning(folder), true);
  await release();
  await (await claimPath(folder)).release();
  await dispose();
});

test('another login cannot keep a controller from its files, whatever it listens on', async () => {
  const { folder, dispose } = await folderStage();
  const name = createHash('sha256').update(folder).digest('hex').slice(0, 32);
  const squatter = createServer().listen(`\0understudy:${name}`);
  await once(squatter, 'listening');
  const { release } = await claimPath(folder);
  assert.equal((await stat(join(folder, '.understudy.lock'))).mode & 0o777, 0o600);
  await release();
  squatter.close();
  await dispose();
});

test('a path is free again when its controller is killed', async () => {
  const { folder, dispose } = await folderStage();
  const source = join(import.meta.dirname, '../../../../../controller/adapters/stores/file/exclusive.ts');
  const code = `import { claimPath } from ${JSON.stringify(source)}; await claimPath(${JSON.stringify(folder)}); console.log('held');`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', code], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(child.stdout, 'data');
  assert.equal(await isControllerRunning(folder), true);
  child.kill('SIGKILL');
  await once(child, 'exit');
  const { release } = await claimPath(folder);
  await release();
  await dispose();
});
