import assert from 'node:assert/strict';
import type { SiteEvent } from '../event.ts';

/** History, an edit and an operator's request go along both ways. */
export const moveToFileAndBack: SiteEvent = {
  name: 'move to a file and back',
  isInShortRun: false,
  async play(site, { primary, standby }) {
    const run = (line: string) => site.on(standby, `understudy ${line}`);
    const status = async () => JSON.parse((await site.lab.ssh(standby, 'understudy status --json')).stdout);
    const move = async (options: string, location: RegExp): Promise<void> => {
      await run(`drain ${standby} --wait`);
      await run('pause');
      const { epoch, history, lastTransition } = (await status()).status;
      await run(`setup --yes ${options}`);
      const moved = await status();
      assert.match(moved.file, location);
      assert.partialDeepStrictEqual(moved, {
        spec: { paused: true },
        status: { epoch, history, lastTransition },
      });
      await run('resume');
      assert.equal((await status()).status.drainedNodes?.length, 1);
      await run(`undrain ${standby}`);
    };
    await site.undisturbed(primary, async () => {
      await move('--file-mode', /quantshift\.yaml$/);
      assert.equal(
        (await site.lab.ssh(primary, 'systemctl is-active understudy || ls /etc/understudy/ssh-key')).code,
        2,
      );
      await site.on(standby, 'test ! -e /etc/understudy/store-url');
      await move('--database-from /root/store-url', /^database/);
      await site.untilHealthy(primary);
    });
    await site.switchOver(standby);
  },
};
