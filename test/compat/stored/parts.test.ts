import assert from 'node:assert/strict';
import { cp, readdir, readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { repository } from '../../docs/reference/extract/source-tree.ts';
import { Deployment } from '../deployment.ts';
import { lostLeaves } from '../json-leaves.ts';
import { releaseFile, releasesWith } from '../releases.ts';
import { readSampleData, sampleData } from '../sample-data.ts';
import { paddingBytes } from './record-parts.ts';

for (const release of releasesWith('parts'))
  test(`a backup in two parts of ${release} is listed whole, and restores every write before and after it is joined`, async () => {
    await using group = await Deployment.start(repository, { unit: false });
    const { a } = group.servers;
    const backups = group.path('backups');
    await cp(releaseFile(release, 'parts'), backups, { recursive: true });
    const { id, counter } = JSON.parse(await readFile(`${backups}/written.json`, 'utf8'));
    assert.match(String(gunzipSync(await readFile(`${backups}/stage/${id}.aof.gz`))), /counter/);
    const succeed = async (...args: readonly string[]) => {
      const { code, document } = await group.run(...args, '--to', backups);
      assert.equal(code, 0, JSON.stringify(document));
      return document;
    };
    const assertRestores = async (): Promise<void> => {
      await succeed('restore', id, '--keys', '*');
      assert.deepEqual(await a.withClient(readSampleData), sampleData);
      assert.equal(await a.call('GET', 'counter'), String(counter));
      assert.equal(await a.call('STRLEN', 'padding'), paddingBytes);
      await a.call('FLUSHALL');
    };
    const manifest = JSON.parse(await readFile(`${backups}/stage/${id}.parts`, 'utf8'));
    assert.deepEqual(lostLeaves([{ ...manifest, canUndo: true }], (await succeed('backups')).backups), []);
    group.startController();
    await group.untilPrimary('a');
    await assertRestores();
    await succeed('backup');
    assert.ok(!(await readdir(`${backups}/stage`)).includes(`${id}.parts`));
    await assertRestores();
  });
