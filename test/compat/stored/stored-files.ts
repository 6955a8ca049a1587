import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { describe, test } from 'node:test';
import { parse, stringify } from 'yaml';
import type { Status } from '../../../crd/status.ts';
import { repository } from '../../docs/reference/extract/source-tree.ts';
import { runCommand } from '../../support/controller/controller-process.ts';
import { info } from '../../support/redis/info.ts';
import { until } from '../../support/redis/until.ts';
import { Deployment } from '../deployment.ts';
import { lostLeaves } from '../json-leaves.ts';
import { releaseFile } from '../releases.ts';
import { advanceOffset, readSampleData, sampleData, writeSampleData } from '../sample-data.ts';
import { assertStatusIsPrinted, assertStatusOpensWhole } from './whole-status.ts';

/** Puts the recorded files in place. Only what identifies the servers is replaced: addresses, paths and the replication ID. */
async function install(group: Deployment, release: string, state: string): Promise<Status> {
  const { pair, file } = group.stage;
  let primary = await pair.primary.admin();
  await advanceOffset(primary);
  await writeSampleData(primary);
  if (state === 'after-failover') {
    await pair.primary.kill();
    primary = await pair.replica.admin();
    await primary.replicaof('NO', 'ONE');
  }
  const document = parse(await readFile(releaseFile(release, state, 'group.yaml'), 'utf8'));
  const { nodes, redis } = parse(await readFile(file, 'utf8')).spec;
  await writeFile(file, stringify({ ...document, spec: { ...document.spec, nodes, redis } }));
  const recorded = await readFile(releaseFile(release, state, 'group.status.json'), 'utf8');
  const { master_replid: id = '' } = await info(primary, 'replication');
  await writeFile(
    group.path('group.status.json'),
    recorded.replaceAll(JSON.parse(recorded).status.primaryReplicationId, id),
  );
  return group.stage.status();
}

async function assertOpensWhole(group: Deployment, stored: Status): Promise<void> {
  await assertStatusOpensWhole(group);
  await assertStatusIsPrinted(group, stored);
}

/** Starts the controller, and waits until `node` accepts writes and runs the program, with all data. */
async function resume(group: Deployment, stored: Status, node: 'a' | 'b'): Promise<Status> {
  const { stage } = group;
  group.startController();
  await group.untilObservedAfter(stored);
  const status = await group.untilPrimary(node, 'UnitsPlaced');
  const redis = await stage.pair[node === 'a' ? 'primary' : 'replica'].admin();
  await until(`${node} to accept writes`, () =>
    redis.set('resumed', 1).then(
      () => true,
      () => false,
    ),
  );
  assert.deepEqual(await readSampleData(redis), sampleData);
  return status;
}

export function testStoredFiles(release: string): void {
  describe(`files written by ${release}`, { concurrency: 2 }, () => {
    test('its example specs are valid', async () => {
      const { code, err } = await runCommand(['validate', releaseFile(release, 'examples')]);
      assert.equal(code, 0, err);
    });

    for (const [state, node] of [
      ['at-rest', 'a'],
      ['after-failover', 'b'],
    ] as const)
      test(`a status ${state} opens whole, and the controller keeps its primary, epoch and history`, async () => {
        await using group = await Deployment.start(repository);
        const stored = await install(group, release, state);
        await assertOpensWhole(group, stored);
        const status = await resume(group, stored, node);
        assert.equal(status.epoch, stored.epoch);
        assert.equal(status.history?.length, stored.history?.length);
        assert.deepEqual(lostLeaves(stored.history, status.history), []);
      });

    test('a status mid-switchover opens whole, and the controller completes that switchover', async () => {
      await using group = await Deployment.start(repository);
      const stored = await install(group, release, 'mid-switchover');
      await assertOpensWhole(group, stored);
      const { lastTransition } = await resume(group, stored, 'b');
      assert.ok(stored.transition !== undefined);
      const { kind, from, to, startTime } = stored.transition;
      assert.deepEqual(lostLeaves({ kind, from, to, startTime }, lastTransition), []);
    });

    if (!existsSync(releaseFile(release, 'backups'))) return;
    test('a backup is listed with its whole manifest, and restores every key', async () => {
      await using group = await Deployment.start(repository);
      const backups = group.path('backups');
      await cp(releaseFile(release, 'backups'), backups, { recursive: true });
      group.startController();
      await group.untilPrimary('a');
      const name = readdirSync(`${backups}/stage`).find((file) => file.endsWith('.json'));
      const manifest = JSON.parse(await readFile(`${backups}/stage/${name}`, 'utf8'));
      assert.deepEqual(
        lostLeaves([manifest], (await group.run('backups', '--to', backups)).document.backups),
        [],
      );
      const { code, document } = await group.run('restore', 'latest', '--keys', '*', '--to', backups);
      assert.equal(code, 0, JSON.stringify(document));
      assert.deepEqual(await readSampleData(await group.stage.pair.primary.admin()), sampleData);
    });
  });
}
