/** The upgrade of a chart whose pods have only snapshots, which gives them an AOF. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../support/redis/until.ts';
import { type PodGroup, patience } from '../pod-group.ts';
import { withClient } from '../writer.ts';
import { infoField, type PodEvent, rollOut, type Scene } from './scene.ts';

const keys = 100_000;
/** The writer uses database 0. */
const database = 1;

const persistence = async (group: PodGroup, pod: string, field: string): Promise<number> =>
  infoField(await group.atPod(pod, (client) => client.info('persistence')), field);

const fill: NonNullable<PodEvent['arrange']> = async (group, { primary, standby }) => {
  const script = `redis.call('select', ${database}) for n = ARGV[1], ARGV[1] + 999 do redis.call('set', 'order:' .. n, n) end`;
  await withClient(group.toPrimary, async (client) => {
    for (let first = 0; first < keys; first += 1_000) await client.eval(script, 0, first);
    await group.until('the keys on the standby', async () => (await client.wait(1, 500)) === 1);
  });
  for (const pod of [primary, standby]) {
    assert.equal(await persistence(group, pod, 'aof_enabled'), 0);
    await group.until('a snapshot', () => group.atPod(pod, (client) => client.save()).catch(() => undefined));
  }
};

/** Upgrades with --reuse-values, while `meanwhile` runs. */
async function upgrade(
  { group, primary, standby }: Scene,
  meanwhile?: () => Promise<unknown>,
): Promise<void> {
  await rollOut(group, () => Promise.all([group.helm({}), meanwhile?.()]));
  for (const pod of [primary, standby]) {
    await group.until('an AOF', async () => (await persistence(group, pod, 'aof_enabled')) === 1);
    const keyspace = await group.atPod(pod, (client) => client.info('keyspace'));
    assert.match(keyspace, new RegExp(`^db${database}:keys=${keys},`, 'm'), `on ${pod}`);
  }
}

export const firstAof: PodEvent = { isPlanned: true, arrange: fill, play: (scene) => upgrade(scene) };

/** The primary still has the scripts of the release. */
export const killedInFirstAof: PodEvent = {
  isLossless: true,
  arrange: fill,
  play: (scene) =>
    upgrade(scene, async () => {
      const { group, primary } = scene;
      const pid = group.redisPid(primary);
      await group.atPod(primary, (client) =>
        until(
          'the first rewrite',
          async () => infoField(await client.info('persistence'), 'aof_enabled') === 1,
          { ...patience, everyMs: 5 },
        ),
      );
      process.kill(pid, 'SIGKILL');
    }),
};

/** The primary has accepted writes alone, while the rollout replaces the standby. */
export const killedInRollout: PodEvent = {
  isLossless: true,
  arrange: fill,
  play: (scene) =>
    upgrade(scene, async () => {
      const { group, primary } = scene;
      await group.atPod(primary, (client) =>
        until(
          'the standby to leave',
          async () => infoField(await client.info('replication'), 'connected_slaves') === 0,
          { ...patience, everyMs: 50 },
        ),
      );
      await delay(300);
      process.kill(group.redisPid(primary), 'SIGKILL');
    }),
};
