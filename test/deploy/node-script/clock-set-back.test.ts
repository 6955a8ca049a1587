import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdir, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { repository } from '../../support/repository.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

test('a resting watchdog asks systemd again once the clock has been set back', async (t) => {
  const root = temporaryFolder(t);
  await mkdir(join(root, 'run/systemd'), { recursive: true });
  const asksAgain = async (times: Record<'systemd/generator' | 'learned' | 'lease', number>) => {
    for (const [name, time] of Object.entries(times)) {
      await writeFile(join(root, 'run', name), '');
      await utimes(join(root, 'run', name), time, time);
    }
    const script = '. ./clock.sh && . ./watchdog/rest.sh && root=$1 run=$1/run && has_reloaded';
    return spawnSync('sh', ['-c', script, 'sh', root], { cwd: join(repository, 'deploy/node') }).status === 0;
  };
  assert.equal(await asksAgain({ 'systemd/generator': 100, learned: 200, lease: 230 }), false);
  assert.equal(await asksAgain({ 'systemd/generator': 100, learned: 200, lease: 130 }), true);
});
