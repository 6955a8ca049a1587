import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdir, rename, writeFile } from 'node:fs/promises';
import { PostgresServer } from '../support/postgres/postgres-server.ts';
import { until } from '../support/redis/until.ts';
import { Deployment } from './deployment.ts';
import { originOf, saveFiles } from './recording.ts';
import { releaseFile } from './releases.ts';

export function dumpOf({ url }: PostgresServer): string {
  const dump = execFileSync('pg_dump', ['--column-inserts', '--no-owner', url], { encoding: 'utf8' });
  // Comments, session settings and psql's own commands depend on the version of pg_dump.
  return dump.replaceAll(/^(--|\\|SET |SELECT pg_catalog|$).*\n/gm, '');
}

/** Has the release in `root` switch over and back with its state in PostgreSQL, crash with the lease, and request a drain. */
export async function recordDatabase(root: string, release: string): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const postgres = cleanup.adopt(await PostgresServer.start(), (server) => server.stop());
  await using group = await Deployment.start(root, { unit: false });
  await writeFile(group.path('database'), postgres.url);
  const options = ['--database-from', group.path('database'), '--state-dir', group.path('state')];
  const succeed = async (...args: readonly string[]): Promise<void> => {
    const { code, document } = await group.run(...args, ...options);
    assert.equal(code, 0, JSON.stringify(document));
  };
  const untilReady = (): Promise<unknown> =>
    until('the group to be ready', async () => (await group.run('status', ...options)).code === 0);

  await succeed('apply');
  group.startController(...options, '--identity', 'released');
  for (const node of ['b', 'a']) {
    await untilReady();
    await succeed('switchover', node);
  }
  await untilReady();
  await group.killController();
  await succeed('drain', 'a');

  await writeFile(group.path('dump.sql'), dumpOf(postgres));
  // The name of the copy depends on the path of the connection string. default-locations.ts covers it.
  const copy = (await readdir(group.path('state'))).find((name) => /^database-\w+\.json$/.test(name));
  await rename(group.path(`state/${copy}`), group.path('copy.json'));
  await saveFiles(group, releaseFile(release, 'database'), ['dump.sql', 'copy.json'], await originOf(group));
}
