import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { cp, writeFile } from 'node:fs/promises';
import { sourceIn } from '../docs/reference/extract/source-tree.ts';
import { Deployment } from './deployment.ts';
import { saveFiles } from './recording.ts';
import { releaseFile } from './releases.ts';
import { writeSampleData } from './sample-data.ts';

/** Has the release in `root` write a status file in each state, and a backup if it can. */
export async function recordGroups(root: string, release: string): Promise<void> {
  const record = async (state: string, reach: (group: Deployment) => Promise<unknown>): Promise<void> => {
    await using group = await Deployment.start(root);
    // A program that is slow to stop keeps a switchover open.
    const unit = '[Service]\nExecStart=/usr/bin/env --ignore-signal=TERM /bin/sleep 1000\nTimeoutStopSec=2\n';
    await writeFile(group.path('a/bot.service'), unit);
    await writeSampleData(await group.stage.pair.primary.admin());
    group.startController();
    await group.untilPrimary('a');
    await reach(group);
    await group.killController();
    await saveFiles(group, releaseFile(release, state), ['group.yaml', 'group.status.json']);
  };

  await record('at-rest', async (group) => {
    if (!existsSync(sourceIn(root, 'controller/adapters/backup'))) return;
    const { code, document } = await group.run('backup', '--to', group.path('backups'));
    assert.equal(code, 0, JSON.stringify(document));
    await cp(group.path('backups'), releaseFile(release, 'backups'), { recursive: true });
  });
  await record('after-failover', async (group) => {
    await group.stage.pair.primary.kill();
    await group.untilPrimary('b', 'UnitsPlaced');
  });
  await record('mid-switchover', async (group) => {
    await group.editSpec('primary: a', 'primary: b');
    await group.until('the switchover to begin', ({ transition }) => transition !== undefined);
  });
}
