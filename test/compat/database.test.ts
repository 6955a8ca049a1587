import assert from 'node:assert/strict';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { readGroupRows } from '../../controller/adapters/stores/postgres/group-rows.ts';
import { membersIn } from '../../controller/adapters/stores/postgres/roster.ts';
import { leaseRecordOf } from '../../controller/adapters/stores/postgres/row-lease.ts';
import { beatsIn, type Row } from '../../controller/adapters/stores/postgres/table.ts';
import { type Status, statusSchema } from '../../crd/status.ts';
import { isTrue } from '../../reconcilers/facts/condition-of.ts';
import { DatabaseStage, postgresForFile } from '../controller/adapters/stores/postgres/database-stage.ts';
import { repository } from '../docs/reference/extract/source-tree.ts';
import { until } from '../support/redis/until.ts';
import { Deployment } from './deployment.ts';
import { lostLeaves } from './json-leaves.ts';
import { installFiles } from './recording.ts';
import { releaseFile, releasesWith } from './releases.ts';
import { advanceOffset, readSampleData, sampleData, writeSampleData } from './sample-data.ts';
import { assertStatusIsPrinted } from './stored/whole-status.ts';

const servers = postgresForFile('directly');

/** Read with SQL of its own, so that it does not depend on the reader under test. */
async function storedRows(database: DatabaseStage): Promise<Row[]> {
  const rows = await database.sql(
    'SELECT group_name AS group, kind, revision::float8, value FROM understudy_state',
  );
  return rows as unknown as Row[];
}

const rowOf = (rows: readonly Row[], kind: string): Row =>
  rows.find((row) => row.kind === kind) ?? assert.fail(`no row of kind ${kind}`);
const statusIn = (rows: readonly Row[]): Status => (rowOf(rows, 'status').value as { status: Status }).status;

function assertOpenWhole(rows: readonly Row[]): void {
  const [spec, lease] = [rowOf(rows, 'spec'), rowOf(rows, 'lease')];
  const read = readGroupRows(spec, rowOf(rows, 'status'));
  assert.ok(read?.parsed.ok, JSON.stringify(read?.parsed));
  statusSchema.parse(read.status);
  assert.deepEqual(lostLeaves(spec.value, read.spec), []);
  assert.deepEqual(lostLeaves(lease.value, { ...leaseRecordOf(lease), beats: beatsIn(lease.value) }), []);
  const { value } = rowOf(rows, 'controller/released');
  assert.deepEqual(lostLeaves(value, { ...membersIn(rows, 'stage')[0], beats: beatsIn(value) }), []);
}

for (const release of releasesWith('database'))
  describe(`the database of ${release}`, () => {
    const recording = releaseFile(release, 'database');

    test('opens whole, and the controller takes over the lease and carries out a pending drain', async (context) => {
      const database = await DatabaseStage.raise(servers());
      context.after(() => database.dispose());
      await using group = await Deployment.start(repository, { unit: false });
      await writeSampleData(await group.servers.a.admin());
      await advanceOffset(await group.servers.a.admin());
      await installFiles(group, recording);
      await database.sql(`SET ROLE understudy; ${await readFile(group.path('dump.sql'), 'utf8')}`);
      const rows = await storedRows(database);
      const stored = statusIn(rows);
      assertOpenWhole(rows);
      const options = ['--database-from', database.file];
      await assertStatusIsPrinted(group, stored, ...options);

      const controller = group.startController(...options, '--identity', 'upgraded');
      const after = await until(
        'b to be primary',
        async () => {
          const now = await storedRows(database);
          const status = statusIn(now);
          const isDone = status.currentPrimary === 'b' && status.transition === undefined;
          return isDone && isTrue(status, 'PrimaryAvailable') && now;
        },
        { everyMs: 200 },
      ).catch((cause: unknown) => Promise.reject(new Error(controller.logTail(), { cause })));
      const { epoch, history = [] } = statusIn(after);
      assert.equal(epoch, (stored.epoch ?? 0) + 1);
      assert.deepEqual(lostLeaves(stored.history, history.slice(1)), []);
      assert.match(leaseRecordOf(rowOf(after, 'lease')).holderIdentity, /^upgraded/);
      assert.deepEqual(rowOf(after, 'spec'), rowOf(rows, 'spec'));
      assert.deepEqual(await readSampleData(await group.servers.b.admin()), sampleData);
    });

    test("is rebuilt from the copy in the controller's state directory", async (context) => {
      const database = await DatabaseStage.raise(servers());
      context.after(() => database.dispose());
      const copy = join(database.folder, 'copy.json');
      await cp(join(recording, 'copy.json'), copy);
      const { rows } = JSON.parse(await readFile(copy, 'utf8'));
      const mirror = database.mirror(copy);
      await mirror.start();
      await mirror.refresh();
      const written = await storedRows(database);
      for (const kind of ['spec', 'status']) assert.deepEqual(rowOf(written, kind), rowOf(rows, kind));
    });
  });
