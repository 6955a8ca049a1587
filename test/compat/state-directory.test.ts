import assert from 'node:assert/strict';
import { cp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { parse } from 'yaml';
import { KeptText } from '../../controller/adapters/stores/file/group-file.ts';
import { repository } from '../docs/reference/extract/source-tree.ts';
import { until } from '../support/redis/until.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { defaultLocations } from './default-locations.ts';
import { Deployment } from './deployment.ts';
import { lostLeaves } from './json-leaves.ts';
import { installFiles } from './recording.ts';
import { releaseFile, releasesWith } from './releases.ts';
import { advanceOffset } from './sample-data.ts';
import { assertStatusIsPrinted } from './stored/whole-status.ts';

const readJson = async (file: string) => JSON.parse(await readFile(file, 'utf8'));

for (const release of releasesWith('state-directory'))
  describe(`the state directory of ${release}`, () => {
    const recording = releaseFile(release, 'state-directory');

    test('is looked for in the same default places', async () => {
      assert.deepEqual(
        await defaultLocations(repository),
        await readJson(releaseFile(release, 'default-locations.json')),
      );
    });

    // The spec counts only if it still has the hash in the status, which a new default changes.
    test('still supplies the last valid spec', async (context) => {
      const folder = temporaryFolder(context);
      await cp(join(recording, 'state'), join(folder, 'state'), { recursive: true });
      const kept = new KeptText(join(folder, 'group.yaml'), { current: join(folder, 'state'), previous: [] });
      const group = await kept.lastValid();
      await kept.settled();
      assert.deepEqual(lostLeaves(parse(await readFile(join(recording, 'group.yaml'), 'utf8')), group), []);
    });

    test('is found through its lock file, and carried over whole to a new directory', async () => {
      await using group = await Deployment.start(repository, { unit: false });
      await advanceOffset(await group.servers.a.admin());
      await installFiles(group, recording);
      await rm(group.path('.stage.requests.json'));
      const { status: stored } = await readJson(group.path('state/group.status.json'));
      const { requests } = await readJson(group.path('state/.stage.requests.json'));
      await assertStatusIsPrinted(group, stored);

      group.startController('--state-dir', group.path('new-state'));
      const status = await group.untilObservedAfter(stored);
      assert.deepEqual([status.currentPrimary, status.epoch], [stored.currentPrimary, stored.epoch]);
      const carried = await until('the requests to be copied', () =>
        readJson(group.path('new-state/.stage.requests.json')).catch(() => undefined),
      );
      assert.deepEqual(lostLeaves(requests, carried.requests), []);
    });
  });
