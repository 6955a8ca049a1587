import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { DatabaseStage } from '../../controller/adapters/stores/postgres/database-stage.ts';
import { PostgresServer } from '../../support/postgres/postgres-server.ts';
import { startPair } from '../../support/redis/redis-pair.ts';
import { unpackSource } from '../../support/released-source.ts';

/** Until then (ms), status is still written, and autovacuum works on the catalogs of the new server. */
const settleMs = 130_000;

/** What two controllers at rest cost their database per day: alone, and then beside another client's open transaction. */
export async function benchDatabase(seconds: number, commit?: string): Promise<object> {
  await using cleanup = new AsyncDisposableStack();
  const postgres = cleanup.adopt(await PostgresServer.start(), (server) => server.stop());
  await postgres.query('CREATE ROLE understudy LOGIN');
  const pair = cleanup.adopt(await startPair(), (servers) => servers.stop());
  const stage = await DatabaseStage.raise({ postgres, port: postgres.port });
  cleanup.defer(() => stage.dispose());
  const [password, source] = [join(stage.folder, 'password'), join(stage.folder, 'source')];
  await Promise.all([writeFile(password, pair.primary.password), mkdir(source)]);
  const nodes = Object.entries({ a: pair.primary, b: pair.replica });
  await stage.apply('pair', {
    primary: 'a',
    nodes: nodes.map(([name, { host, port }]) => ({ name, redis: { host, port } })),
    redis: { auth: { passwordFrom: { file: password } } },
  });
  const root = commit && unpackSource(commit, source);
  for (const name of ['one', 'two']) stage.controller(name, { probeMs: 1_000 }, root);
  await delay(settleMs);
  const measure = async (): Promise<object> => {
    const [before, begunAt] = [await stage.usage(), performance.now()];
    await delay(seconds * 1_000);
    const [after, days] = [await stage.usage(), (performance.now() - begunAt) / 86_400_000];
    const perDay = (bytes: number): number => Number((bytes / 1e6 / days).toFixed(1));
    return {
      walMbPerDay: perDay(after.wal - before.wal),
      growthMbPerDay: perDay(after.table - before.table),
    };
  };
  const atRest = await measure();
  cleanup.defer(await stage.openTransaction());
  return { bench: 'database', seconds, atRest, besideOpenTransaction: await measure() };
}
