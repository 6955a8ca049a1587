import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { stringify } from 'yaml';
import { DatabaseStage, postgresForFile } from '../../controller/adapters/stores/postgres/database-stage.ts';
import { Origin } from '../../controller/commands/git/origin.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { groupManifest } from '../../support/redis/group-manifest.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { assertLevel, byOwner, repeat } from './growth.ts';
import type { Counts } from './heap-census.ts';
import { MeasuredController } from './measured-controller.ts';

const servers = postgresForFile('directly');

test('nothing grows in a controller that follows Git into PostgreSQL', async (t) => {
  const [origin, redis] = [new Origin(), new RedisStage({ server: { password: '' } })];
  const database = await DatabaseStage.raise(servers());
  const controllers: MeasuredController[] = [];
  t.after(async () => {
    for (const controller of controllers) await controller.stop();
    await Promise.all([redis.stop(), database.dispose()]);
    origin.remove();
  });
  await redis.startServers({ inSync: true });
  let commits = 0;
  const commit = (): string => {
    commits += 1;
    const spec = { primary: 'a', nodes: redis.nodeSpecs, failover: { cooldownSeconds: commits } };
    return origin.commit({ 'group.yaml': stringify(groupManifest('pair', spec)) });
  };
  commit();
  const start = async (identity: string): Promise<MeasuredController> => {
    const [http, sentinel] = [await freePort(), await freePort()];
    const args = [
      ...[
        '--database-from',
        database.file,
        '--state-dir',
        database.stateDir(identity),
        '--identity',
        identity,
      ],
      ...[
        '--git',
        origin.url,
        '--git-interval',
        '1',
        '--http',
        `${http}`,
        '--sentinel',
        `127.0.0.1:${sentinel}`,
      ],
    ];
    const host = '127.0.0.1';
    const controller = new MeasuredController(args, {
      http: { host, port: http },
      sentinel: { host, port: sentinel },
    });
    controllers.push(controller);
    return controller;
  };
  const controller = await start('one');
  await controller.untilCondition('Ready');

  const measureWith = (census: () => Promise<Counts>) => async (): Promise<Counts> => {
    // Git repacks its objects by itself.
    const files = readdirSync(database.stateDir('one'), { recursive: true, encoding: 'utf8' }).filter(
      (file) => !file.includes('/objects/'),
    );
    const [{ rows, sessions } = {}] = await database.sql(
      'SELECT (SELECT count(*) FROM understudy_state) AS rows, (SELECT count(*) FROM pg_stat_activity) AS sessions',
    );
    assert.ok(Number(rows) > 0);
    const stored = new Map(
      Object.entries({ files: files.length, rows: Number(rows), sessions: Number(sessions) }),
    );
    return byOwner({
      store: [stored],
      controller: [await controller.resources(), await census()],
    });
  };

  await t.test('at rest', (t) =>
    assertLevel(t, {
      unit: 'passes',
      count: 300,
      limit: 100,
      work: (count) => controller.passes(count),
      measure: measureWith(() => controller.census()),
    }),
  );

  await t.test('while commits arrive, the database drops it, and clients come and go', (t) => {
    const round = async (): Promise<void> => {
      await database.sql(
        `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'understudy'`,
      );
      const id = commit();
      await controller.until('the commit is in force', async () => {
        const found = await database.sql(
          `SELECT FROM understudy_state AS one WHERE one::text LIKE '%${id}%'`,
        );
        return found.length > 0;
      });
      await controller.untilCondition('Ready');
      await controller.serveClients('pair', 'a');
    };
    return assertLevel(t, {
      unit: 'rounds',
      count: 10,
      limit: 8,
      work: repeat(round),
      measure: measureWith(() => controller.lastingCensus()),
    });
  });
});
