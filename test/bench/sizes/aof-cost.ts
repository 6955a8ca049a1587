/** What an AOF costs when a crashed primary returns as the standby, beside snapshots only. */
import { monotonicMs } from '../../../controller/commands/demo/traffic/monotonic.ts';
import { Traffic } from '../../../controller/commands/demo/traffic/traffic.ts';
import { putRedisOnPath } from '../../support/redis/redis-binary.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { type Contest, own, ratioOf } from '../contest.ts';
import { hundredths } from '../percentile.ts';
import { writeDataSet } from './data-set.ts';
import { patiently, secondsOf } from './references.ts';
import { crash, unit, untilProtected } from './sizes.ts';

interface Return {
  /** The writer's longest gap in the failover and the return. */
  readonly writeGapSeconds: number;
  /** From the kill until the crashed node is a standby in sync. */
  readonly protectedSeconds: number;
  /** From the kill until that node has also rewritten its AOF, if it has one. */
  readonly durableSeconds: number;
}

export async function benchAofCost(megabytes: number, contest: Contest): Promise<object> {
  putRedisOnPath();
  const attempt = (appendonly: 'no' | 'yes'): Promise<Return | undefined> => {
    contest.progress(`${megabytes} MB with appendonly ${appendonly}`);
    const stage = new RedisStage({ redisUnit: { name: unit, settings: [] } });
    const work = () => measure(stage, megabytes, appendonly);
    return contest.attempt(own, work, 2 * patiently.timeoutMs).finally(() => stage.stop());
  };
  const snapshots = await attempt('no');
  const aof = await attempt('yes');
  const aofTimesSnapshots = ratioOf(aof?.protectedSeconds, snapshots?.protectedSeconds);
  return { bench: 'aof', megabytes, snapshots, aof, aofTimesSnapshots };
}

async function measure(stage: RedisStage, megabytes: number, appendonly: string): Promise<Return> {
  await stage.startServers({ inSync: true });
  const { a, b } = stage;
  await writeDataSet(a, { shape: 'values', megabytes });
  await a.fill(1);
  stage.writeGroup({
    redis: { unit, auth: { passwordFrom: { file: stage.passwordFile } }, config: { appendonly } },
    failover: { cooldownSeconds: 0, leaseSeconds: 0 },
  });
  stage.startController();
  await untilProtected(stage, 'a');
  await stage.untilStatus(
    'the saved settings',
    (status) => !status.internal?.firstAofs && !status.configNotSaved,
    patiently,
  );
  const writer = { writers: 1, restMs: 2, client: { backoffMs: [25] } };
  const traffic = await Traffic.start({ ...writer, endpoints: [a, b], password: a.password });
  try {
    let from = 0;
    const protectedSeconds = await crash(stage, a, b, () => {
      from = monotonicMs();
    });
    const isWritten = async () =>
      !/aof_rewrite_(in_progress|scheduled):1/.test(String(await a.call('INFO', 'persistence')));
    const rewriteSeconds = await secondsOf(() => stage.until('the AOF', isWritten, patiently));
    const { gap } = await traffic.report({ from });
    return {
      writeGapSeconds: hundredths(gap.gapMs / 1000),
      protectedSeconds,
      durableSeconds: hundredths(protectedSeconds + rewriteSeconds),
    };
  } finally {
    await traffic.close();
  }
}
