import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import { freePort } from '../redis/free-port.ts';
import { until } from '../redis/until.ts';
import type { PostgresServer } from './postgres-server.ts';

const unpacked = join(import.meta.dirname, '../../../.cache/debian');

/** A real PgBouncer in transaction mode. It takes turns among its server connections, so session state would be lost. */
export async function startPgBouncer(
  server: PostgresServer,
  user: string,
): Promise<{ port: number; stop(): Promise<void> }> {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-pgbouncer-'));
  await chmod(folder, 0o755);
  const port = await freePort();
  await writeFile(join(folder, 'users'), `"${user}" ""\n`);
  const settings = [
    '[databases]',
    `* = host=127.0.0.1 port=${server.port}`,
    '[pgbouncer]',
    ...['listen_addr = 127.0.0.1', `listen_port = ${port}`, 'unix_socket_dir =', 'auth_type = trust'],
    ...[
      `auth_file = ${folder}/users`,
      'pool_mode = transaction',
      'server_round_robin = 1',
      'default_pool_size = 3',
    ],
    ...['server_reset_query = DISCARD ALL', 'server_reset_query_always = 1', 'server_idle_timeout = 5'],
  ];
  await writeFile(join(folder, 'pgbouncer.ini'), `${settings.join('\n')}\n`);
  const asNobody = process.getuid?.() === 0 ? ['-u', 'nobody'] : [];
  const libraries = ['x86_64', 'aarch64']
    .map((machine) => join(unpacked, `usr/lib/${machine}-linux-gnu`))
    .join(':');
  const child: ChildProcess = spawn(
    join(unpacked, 'usr/sbin/pgbouncer'),
    [...asNobody, join(folder, 'pgbouncer.ini')],
    {
      env: { ...process.env, LD_LIBRARY_PATH: libraries },
      stdio: 'ignore',
    },
  );
  reapOnExit(child);
  const exited = once(child, 'exit');
  await until('PgBouncer to answer', async () => {
    const client = new pg.Client({ host: '127.0.0.1', port, user, database: 'postgres' });
    return client.connect().then(
      () => client.end().then(() => true),
      () => false,
    );
  });
  const stop = async (): Promise<void> => {
    child.kill('SIGKILL');
    await exited;
    await rm(folder, { recursive: true, force: true });
  };
  return { port, stop };
}
