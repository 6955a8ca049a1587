/**
 * A trading bot: it reads its settings, loads slowly, waits at its gate, and then writes orders as keys to the local
 * Redis, writes a heartbeat to PostgreSQL and resets systemd's watchdog. Its log has the format of ../../lab/bot-log.ts.
 * SIGUSR2 hangs the work but not the watchdog resets. SIGHUP hangs the whole process.
 * usage: node bot.ts NAME
 */
import { execFile } from 'node:child_process';
import { appendFileSync, openSync, readFileSync } from 'node:fs';
import { Redis } from 'ioredis';
import pg from 'pg';

const name = process.argv[2];
const { env } = process;
const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
const ignore = (): void => undefined;

const version = readFileSync('/opt/quantshift/version', 'utf8').trim();
readFileSync('/opt/quantshift/library');
block(Number(env.LOAD_SECONDS) * 1_000);
readFileSync(env.UNDERSTUDY_GATE ?? '/dev/null');

const log = openSync(`/var/lib/quantshift/${name}.log`, 'a');
const record = (kind: string, detail: string): void =>
  appendFileSync(log, `${process.hrtime.bigint()} ${kind} ${detail}\n`);
const recordRefusal = ({ message }: Error): void => record('refused', message.split(/\s/)[0] ?? '');
record('start', version);

const redis = new Redis({
  host: '127.0.0.1',
  password: env.REDIS_PASSWORD ?? '',
  enableOfflineQueue: false,
  autoResendUnfulfilledCommands: false,
  maxRetriesPerRequest: 0,
  retryStrategy: () => 50,
}).on('error', recordRefusal);
const database = new pg.Pool({ connectionString: env.DATABASE_URL, max: 1 }).on('error', ignore);

function trade(): void {
  record('tick', version);
  if (redis.status !== 'ready') return;
  const order = `${name}:${process.hrtime.bigint()}`;
  redis.set(order, version).then(() => record('acked', order), recordRefusal);
}

function beat(): void {
  const statement = "UPDATE bot_status SET last_heartbeat = now() AT TIME ZONE 'utc' WHERE bot_name = $1";
  database.query(statement, [`quantshift-${name}`]).catch(ignore);
}

function every(ms: number, work: () => void): NodeJS.Timeout {
  work();
  return setInterval(work, ms);
}

const work = [every(25, trade), every(Number(env.HEARTBEAT_SECONDS) * 1_000, beat)];
every(Number(env.WATCHDOG_USEC) / 4_000, () => execFile('systemd-notify', ['WATCHDOG=1'], ignore));
process.on('SIGUSR2', () => work.forEach(clearInterval));
process.on('SIGHUP', () => block(Number.POSITIVE_INFINITY));
process.on('SIGTERM', () => {
  record('stop', version);
  process.exit(0);
});
