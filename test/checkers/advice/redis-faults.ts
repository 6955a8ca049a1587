/** The setups and faults that the cases on real Redis share. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { Redis } from 'ioredis';
import type { Status } from '../../../crd/status.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import type { RedisStage } from '../../support/redis/redis-stage.ts';

export const patience = { timeoutMs: 90_000, everyMs: 200 };

/** Writes to every server that accepts it. Returns the list of acknowledged keys, which grows. */
export function keepWriting(t: TestContext, { nodes }: RedisStage): string[] {
  const acknowledged = ['key:0', 'key:1', 'key:99'];
  for (const { name, address } of nodes) {
    const options = {
      enableOfflineQueue: false,
      autoResendUnfulfilledCommands: false,
      retryStrategy: () => 50,
    };
    const client = new Redis({ ...address, ...options }).on('error', () => undefined);
    const timer = setInterval(() => {
      const key = `${name}:${performance.now()}`;
      client.set(key, 1, 'EX', 3_600).then(
        () => acknowledged.push(key),
        () => undefined,
      );
    }, 50);
    t.after(() => {
      clearInterval(timer);
      client.disconnect();
    });
  }
  return acknowledged;
}

export const set = (server: RedisServer, name: string, value: string | number) =>
  server.call('CONFIG', 'SET', name, value);
export const kill = async (server: RedisServer) =>
  process.kill(Number(await server.info('process_id')), 'SIGKILL');
export const stop = async (server: RedisServer) =>
  process.kill(Number(await server.info('process_id')), 'SIGTERM');
const marker = ({ folder }: RedisStage, node: string) => join(folder, `broken-on-${node}`);
export const breakOn = (stage: RedisStage, node: string) => writeFileSync(marker(stage, node), '');
export const mendB = (stage: RedisStage) => rmSync(marker(stage, 'b'));

/** A program and its check. Both fail on a node that has the marker. */
export const withBot =
  (unit: object = {}, spec: object = {}) =>
  (stage: RedisStage) => {
    stage.writeFile(
      'bot.sh',
      'until [ -e "$1" ]; do [ -z "$2" ] || exit 0; sleep 0.2; done; echo no such module; exit 1',
    );
    const command = (node: string) => `/bin/sh ${stage.folder}/bot.sh ${marker(stage, node)}`;
    stage.addUnit('bot.service', command);
    stage.addUnit('check.service', (node) => `${command(node)} once`, ['Type=oneshot']);
    return { units: [{ name: 'bot.service', ...unit }], switchover: { trialSeconds: 2 }, ...spec };
  };

export const yearly = '0 0 1 1 *';
export const withBackups = ({ folder }: RedisStage) => ({
  backup: { schedule: yearly, to: { directory: join(folder, 'backups') } },
});

/** For what takes a schedule's period to come about. */
export const recorded = (change: (status: Status) => unknown) => async (stage: RedisStage) => {
  await stage.killController('SIGTERM');
  const document = JSON.parse(readFileSync(join(stage.folder, 'group.status.json'), 'utf8'));
  change(document.status);
  // In place, so that the file keeps its owner.
  writeFileSync(join(stage.folder, 'group.status.json'), JSON.stringify(document));
  stage.startController();
};
export const withoutStatus = recorded((status) =>
  Object.keys(status).map((field) => Reflect.deleteProperty(status, field)),
);
export const longAgo = '2020-01-01T00:00:00.000Z';

/** A folder in the place of the RDB makes every save fail. */
export async function failSaves(server: RedisServer) {
  await server.untilNothingIsSaved();
  rmSync(join(server.directory, 'dump.rdb'), { force: true });
  mkdirSync(join(server.directory, 'dump.rdb'));
  await server.call('BGSAVE');
}
export const allowSaves = ({ directory }: RedisServer) =>
  rmSync(join(directory, 'dump.rdb'), { recursive: true });
export const noSaveRepairs = () => ({ repair: { failedSaves: false, refusedWrites: false } });

/** The standby gets a key of its own while no controller runs. */
export async function diverge(stage: RedisStage) {
  await stage.killController('SIGTERM');
  await stage.b.call('REPLICAOF', 'NO', 'ONE');
  await stage.b.call('SET', 'only-b', 1);
  await stage.a.fill(10, { prefix: 'only-a', replicas: 0 });
}

export async function powerLoss({ a, b }: RedisStage) {
  await b.kill();
  await a.kill();
  rmSync(join(a.directory, 'dump.rdb'), { force: true });
}

/** The standby needs a full resync, during which clients write more than the primary may buffer. */
export async function overflowResyncs({ a }: RedisStage, t: TestContext) {
  await set(a, 'client-output-buffer-limit', 'replica 2mb 0 0');
  await set(a, 'rdb-key-save-delay', 10_000);
  const client = await a.admin();
  const writing = setInterval(() => client.set('large', 'x'.repeat(3_000_000)).catch(() => undefined), 500);
  const stopWriting = () => clearInterval(writing);
  t.after(stopWriting);
  return stopWriting;
}
