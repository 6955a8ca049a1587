/** Release 0.4.0 knows nothing of beats. These tests run its own code beside this checkout's. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import type { RowLease } from '../../../../../controller/adapters/stores/postgres/row-lease.ts';
import type { DatabaseView } from '../../../../../controller/commands/access/database/database-view.ts';
import type { ControllerProcess } from '../../../../support/controller/controller-process.ts';
import { killAndWait } from '../../../../support/kill.ts';
import { startPair } from '../../../../support/redis/redis-pair.ts';
import { until } from '../../../../support/redis/until.ts';
import { unpackSource } from '../../../../support/released-source.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { beatingLease, heldBy, limitMs } from './beating-lease.ts';
import { DatabaseStage, postgresForFile } from './database-stage.ts';

const servers = postgresForFile('directly');
const patience = { timeoutMs: 90_000, everyMs: 100 };

test('a controller of 0.4.0', async (t) => {
  const root = unpackSource('37c08ba1', temporaryFolder(t));
  const load = (file: string) => import(join(root, 'controller', file));
  const files = ['database', 'table', 'mirror', 'row-lease'];
  const old = Object.assign(
    {},
    ...(await Promise.all(files.map((name) => load(`adapters/stores/postgres/${name}.ts`)))),
  );
  const { DatabaseView: OldView } = await load('commands/access/database/database-view.ts');
  const leaderShown = async ({ file }: DatabaseStage, group: string): Promise<string | undefined> => {
    const view: DatabaseView = await OldView.open(file);
    view.close();
    return view.leader(group);
  };

  await t.test('that nobody has noticed must wait again before it takes a beating lease', async (t) => {
    const { stage, lease, renew, beats } = await beatingLease(t, servers());
    const mirror = new old.Mirror(new old.Table(new old.Database(stage.file, limitMs)));
    t.after(() => mirror.stop());
    const released: RowLease = new old.RowLease(mirror, 'one');
    const takeOver = async () => released.write(heldBy('old'), await released.read(limitMs), limitMs);
    for (let round = 0; round < 2; round += 1) {
      const before = await released.read(limitMs);
      assert.ok(await beats());
      const own = await lease.read(limitMs);
      assert.equal(await takeOver(), 'conflict');
      const after = await released.read(limitMs);
      assert.equal(after?.record.holderIdentity, 'first');
      assert.notDeepEqual(after?.record, before?.record);
      assert.equal(await lease.write(heldBy('first'), own, limitMs), 'conflict');
      if (round === 0) await renew();
    }
    assert.notEqual(await takeOver(), 'conflict');
  });

  await t.test('joins, takes over, is upgraded and comes back, with one leader at a time', async (t) => {
    const stage = await DatabaseStage.raise(servers());
    t.after(() => stage.dispose());
    const pair = await startPair();
    t.after(() => pair.stop());
    const password = join(stage.folder, 'password');
    await writeFile(password, pair.primary.password);
    const nodes = Object.entries({ a: pair.primary, b: pair.replica });
    await stage.apply('pair', {
      primary: 'a',
      nodes: nodes.map(([name, { host, port }]) => ({ name, redis: { host, port } })),
      redis: { auth: { passwordFrom: { file: password } } },
    });
    const rows = async () => {
      const found = await stage.sql("SELECT kind, value FROM understudy_state WHERE kind <> 'status'");
      return Object.fromEntries(found.map(({ kind, value }) => [kind, value as Record<string, unknown>]));
    };
    const untilRow = (kind: string, field: string, value: unknown) =>
      until(
        `${field} of ${kind} to be ${value}`,
        async () => (await rows())[kind]?.[field] === value,
        patience,
      );
    const untilLeading = (name: string) =>
      until(`${name} to lead`, async () => (await leaderShown(stage, 'pair')) === name, patience);
    const kill = ({ child }: ControllerProcess) => killAndWait(child.pid ?? assert.fail());
    /** Nothing changes hands for longer than a lease. */
    const stays = async (name: string) => {
      const { leaseTransitions } = (await rows()).lease ?? {};
      await delay(7_000);
      assert.deepEqual(
        [await leaderShown(stage, 'pair'), (await rows()).lease?.leaseTransitions],
        [name, leaseTransitions],
      );
    };

    let one = stage.controller('one');
    await untilRow('lease', 'beats', true);
    await stays('one');
    let two = stage.controller('two', {}, root);
    await untilRow('lease', 'beats', false);
    await stays('one');
    await kill(one);
    await untilLeading('two');
    one = stage.controller('one');
    await until('one to follow', async () => one.log.includes('"following"'), patience);
    await untilRow('controller/one', 'beats', false);
    await stays('two');
    await two.stop();
    await untilLeading('one');
    two = stage.controller('two');
    await untilRow('lease', 'beats', true);
    await untilRow('controller/two', 'beats', true);
    await stays('one');
    await kill(one);
    await untilLeading('two');
    await untilRow('lease', 'beats', true);
    await kill(two);
    stage.controller('one', {}, root);
    await untilLeading('one');
  });
});
