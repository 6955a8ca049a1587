import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { bootId, group } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const unit = 'bot.service';

onShells('the run folder', (stage) => {
  const files = (): Promise<string[]> => readdir(join(stage().root, 'run/understudy'), { recursive: true });

  it('gains no files from commands that cannot write theirs', async () => {
    await stage().command('mv', '#!/bin/sh\nexit 1\n');
    const arm = async (): Promise<string[]> => {
      const args = ['arm', group, '3', '1010.5', bootId, 'abc1', '3', '6379', '10.92.3.28:6379', unit];
      await stage().run(args, { stdin: 'default\nsecret\n' });
      return files();
    };
    const first = await arm();
    assert.ok(first.includes(`${group}/lock`));
    assert.deepEqual(await arm(), first);
  });

  it('loses the marks of channels that were killed, and keeps those of others', async (t) => {
    const { pid: gone } = spawnSync('true');
    const alive = `.probed-${process.pid}`;
    for (const mark of [`.probed-${gone}`, `.probed-${gone}.now`, alive])
      await stage().put(`root/run/understudy/${mark}`, '');
    await stage().put(`root/etc/understudy/${group}.conf`, `unit ${unit}\n`);
    const held = await stage().serve();
    t.after(() => held.close());
    await held.ask(`1 observe ${group} redis-server.service ${unit}`);
    const marks = (await files()).filter((file) => file.startsWith('.probed-'));
    assert.deepEqual(
      marks.filter((mark) => !mark.startsWith(`.probed-${held.pid}`)),
      [alive],
    );
  });
});
