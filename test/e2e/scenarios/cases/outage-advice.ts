/** Follows the systemctl commands that are printed in an outage, on hosts with data. */
import assert from 'node:assert/strict';
import { printed } from '../../../../reconcilers/facts/advice.ts';
import { advising, followAdviceOf } from '../../../checkers/advice/shell.ts';
import { until } from '../../../support/redis/until.ts';
import { groupName, nodeNames, redisUnit, units } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

/** The commands that these cases run, as test/checkers/advice names them. */
export const followedInOutages: readonly string[] = [
  'unit-stop.ts: systemctl kill',
  'remedy.ts: systemctl start',
  'remedy.ts: systemctl restart',
  'last-resort.sh: systemctl stop',
  'last-resort.sh: systemctl start',
];

const orders = 20_000;

export async function fillOrders({ lab }: Stage): Promise<void> {
  const script = `for at = 1, ${orders} do redis.call('HSET', 'orders', at, at) end`;
  await lab.redis('ct100', 'EVAL', script, '0');
}

/** Reboots each host in turn, and then crashes the primary's Redis. */
export async function restartAndFailOver(stage: Stage): Promise<void> {
  const { lab } = stage;
  for (const [node, other] of [['ct101', 'ct100'], nodeNames] as const) {
    await stage.settled(await stage.primary());
    if ((await stage.primary()) === node) await stage.switchOver(other);
    await lab.shutdown(node);
    await lab.boot(node);
    await stage.replicates(node);
  }
  await stage.settled('ct101');
  await stage.said('FailoverReady', 'WouldSucceed');
  await stage.moves('ct100', () => stage.crash('ct101', redisUnit), 'Failover');
  await stage.settled('ct100');
  assert.equal(await lab.redis('ct100', 'HLEN', 'orders'), String(orders));
}

async function follow(stage: Stage, reason: string, verb: string): Promise<void> {
  const advises = () => advising(reason, stage.status)?.remedies?.[0]?.args[1] === verb;
  await stage.until(`${reason} advises systemctl ${verb}`, advises, 90_000);
  await followAdviceOf(reason, stage.status, (remedy) => stage.on(remedy.on, printed(remedy)));
}

export const outageAdvice: Scenario = {
  name: 'outage-advice',
  about:
    'The commands for a stopped standby, a hung one and a program that does not stop work, and do no harm.',
  before: (stage) => stage.dropIn('ct100', units[0], '[Service]\nKillSignal=SIGWINCH\nTimeoutStopSec=600\n'),
  run: async (stage) => {
    await fillOrders(stage);
    await stage.on('ct101', `systemctl stop ${redisUnit}`);
    await follow(stage, 'CandidateUnreachable', 'start');
    await stage.settled('ct100');

    await stage.dropIn('ct101', redisUnit, '[Service]\nRestart=no\nTimeoutStopSec=5\n');
    await stage.on('ct101', `systemctl kill -s STOP ${redisUnit}`);
    await follow(stage, 'CandidateUnreachable', 'restart');
    await stage.settled('ct100');

    await Promise.all([stage.command('switchover', 'ct101'), follow(stage, 'UnitsStopping', 'kill')]);
    await stage.dropIn('ct100', units[0], '');
    await restartAndFailOver(stage);
    return { primary: 'ct100', mayLose: true };
  },
};

export const stoppedRedisAdvice: Scenario = {
  name: 'stopped-redis-advice',
  about:
    'The watchdog stops a Redis that it cannot close. The command in its log brings it back without a controller.',
  before: (stage) => stage.install(),
  run: async (stage) => {
    const { lab } = stage;
    await fillOrders(stage);
    await stage.writeFenced('ct100');
    await stage.killController();
    // The watchdog can no longer turn the write fence on.
    await lab.redis('ct100', 'ACL', 'SETUSER', 'default', '-config');
    await lab.kill('ct101');
    const log = () => stage.on('ct100', `journalctl -o cat -u understudy-lease-${groupName}`);
    const command = await until(
      'the advice',
      async () => /Stopped Redis.* run: (.*)/s.exec(await log())?.[1],
      { everyMs: 500, timeoutMs: 90_000 },
    );
    await stage.on('ct100', `echo yes | { ${command.split('\n')[0]}; }`);
    assert.equal(await lab.redis('ct100', 'SET', 'after', '1'), 'OK');
    await lab.boot('ct101');
    stage.startController();
    await stage.replicates('ct101');
    await restartAndFailOver(stage);
    return { primary: 'ct100', mayLose: true };
  },
};
