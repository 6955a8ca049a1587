/**
 * Two clients on another machine, through the virtual IP and the Sentinel port. They reconnect, but never repeat a write.
 * All their keys expire: the logged ones after the test, the others during it. The logs have the format of bot-log.ts.
 * usage: node remote-clients.ts FOLDER PASSWORD-FILE VIRTUAL-IP SENTINEL-HOST
 */
import { appendFileSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';

const [folder = '', passwordFile = '', virtualIp = '', sentinel = ''] = process.argv.slice(2);
const routes = {
  address: { host: virtualIp },
  sentinel: { name: 'quantshift', sentinels: [{ host: sentinel, port: 26379 }] },
};
const ignore = (): void => undefined;

for (const [name, route] of Object.entries(routes)) {
  const log = openSync(join(folder, `${name}.log`), 'a');
  const record = (kind: string, detail: string): void =>
    appendFileSync(log, `${process.hrtime.bigint()} ${kind} ${detail}\n`);
  const redis = new Redis({
    ...route,
    password: readFileSync(passwordFile, 'utf8'),
    enableOfflineQueue: false,
    autoResendUnfulfilledCommands: false,
    maxRetriesPerRequest: 0,
    connectTimeout: 2_000,
    socketTimeout: 2_000,
    sentinelCommandTimeout: 10_000,
    retryStrategy: () => 250,
    sentinelRetryStrategy: () => 250,
    reconnectOnError: ({ message }) => message.startsWith('READONLY'),
  }).on('error', ignore);
  setInterval(() => {
    const key = `${name}:${process.hrtime.bigint()}`;
    redis.set(key, 1, 'EX', 3_600).then(
      () => record('acked', key),
      ({ message }: Error) => record('refused', message.split(/\s/)[0] ?? ''),
    );
    redis.set(`brief:${key}`, 1, 'EX', 5).catch(ignore);
  }, 100);
}
process.stdin.resume().on('end', () => process.exit(0));
