import assert from 'node:assert/strict';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { repository } from '../../docs/reference/extract/source-tree.ts';
import { until } from '../../support/redis/until.ts';
import { lostLeaves } from '../json-leaves.ts';
import { releaseFile, releasesWith } from '../releases.ts';
import { digestOf, places, SnapshotPlaces } from './record-snapshots.ts';

for (const release of releasesWith('snapshots'))
  test(`the stored snapshots of ${release}`, async (context) => {
    await using stores = await SnapshotPlaces.start(repository);
    await cp(releaseFile(release, 'snapshots'), stores.folder, { recursive: true });
    const read = (name: string): Promise<string> => readFile(join(stores.folder, name), 'utf8');
    await stores.postgres.query(await read('dump.sql'));
    const listed = JSON.parse((await read('listed.json')).replaceAll('/var/lib/understudy', stores.folder));
    for (const place of places)
      await context.test(
        `in the ${place} are listed with their history, read whole and deleted`,
        async () => {
          const { copy, sha256 } = listed[place];
          const { path, bytes, epoch } = copy;
          const snapshots = await stores.open(place, {
            preserved: [{ node: 'b', path, bytes, epoch, onController: true }],
          });
          assert.equal(await digestOf(snapshots, path), sha256);
          await until('the listing', async () => snapshots.view().copies?.[0]?.replicationId);
          assert.deepEqual(lostLeaves([copy], snapshots.view().copies), []);
          assert.deepEqual(await snapshots.removeCopy(path), { kind: 'done' });
          await until('the snapshot to be gone', async () => !snapshots.view().copies?.length);
        },
      );
  });
