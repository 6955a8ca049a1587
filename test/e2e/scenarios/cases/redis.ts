/** Redis on the primary is moved, or fails while its host stays up. */
import assert from 'node:assert/strict';
import type { Status } from '../../../../crd/status.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { until } from '../../../support/redis/until.ts';
import { runsOf } from '../../lab/bot-log.ts';
import { nodeNames, redisUnit, units } from '../group-document.ts';
import type { Installation } from '../installation.ts';
import { everyWay, type Scenario, type Way } from '../scenario.ts';
import { Stage } from '../stage.ts';

export const switchover: Scenario<Way> = {
  name: 'R2-planned-switchover',
  shippedName: 'switchover',
  about: 'An operator moves the primary while bots and others write: nothing is lost.',
  on: everyWay,
  run: (stage, { standby }) => stage.undisturbed(standby, () => stage.switchOver(standby)),
};

/** The limit for a whole failover, which a practised operator would meet by hand. */
const promisedSeconds = 30;

/** A failover reports how long each part took, and that agrees with what external writers saw. */
async function checkTimes(stage: Installation, { lastTransition }: Status): Promise<void> {
  const {
    detectSeconds = -1,
    promoteSeconds = -1,
    unitsSeconds = -1,
    writeGapSeconds = -1,
  } = lastTransition ?? {};
  for (const seconds of [detectSeconds, promoteSeconds, unitsSeconds, writeGapSeconds])
    assert.ok(seconds >= 0 && seconds < promisedSeconds, JSON.stringify(lastTransition));
  assert.ok(writeGapSeconds >= promoteSeconds, JSON.stringify(lastTransition));
  if (!(stage instanceof Stage)) return;
  // Clients must reconnect after the promotion, so they see somewhat more.
  const seen = ((await stage.traffic?.report())?.gap.gapMs ?? 0) / 1_000;
  assert.ok(
    writeGapSeconds >= seen / 2 - 0.02 && writeGapSeconds <= seen + 0.1,
    `writeGapSeconds is ${writeGapSeconds}, and writers saw ${seen}`,
  );
}

export const crash: Scenario<Way> = {
  name: 'R1-redis-killed',
  shippedName: 'crash',
  aliases: ['R5-drill', 'R6-measured-drill'],
  about:
    "The primary's Redis is killed: the standby takes over, and the controller starts the old primary as a replica.",
  on: everyWay,
  async run(stage, { primary, standby }) {
    await stage.undisturbed(standby, async () => {
      const status = await stage.moves(standby, () => stage.crash(primary, redisUnit), 'Failover');
      assert.equal(status.lastTransition?.cause, Reason.PrimaryProcessDead);
      await checkTimes(stage, status);
      await stage.settled(standby);
      await stage.replicates(primary);
    });
    return { primary: standby, mayLose: true };
  },
};

/** Several probes fit into it, so a controller that failed over again would show. */
const watchedMs = 5_000;

const equityRuns = (stage: Stage) =>
  stage
    .records()
    .filter(({ node, bot }) => node === 'ct101' && bot === 'equity')
    .flatMap(runsOf).length;

export const redisStopped: Scenario = {
  name: 'R3-automated-monitor',
  aliases: ['R4-failback'],
  about:
    "The primary's Redis is stopped: one failover and no more, a bot that crashes is started again, and a failback works.",
  // systemd shall not do it: the controller does.
  before: async (stage) => {
    for (const node of nodeNames) await stage.dropIn(node, units[0], '[Service]\nRestart=no\n');
  },
  run: async (stage, { check }) => {
    await stage.on('ct100', `systemctl stop ${redisUnit}`);
    const { lastTransition } = await stage.tookOver('ct101');
    assert.equal(lastTransition?.cause, Reason.PrimaryStopped);
    await stage.said('Ready', Reason.NoReplica);
    await stage.written();
    await stage.nothingMoves(watchedMs);
    assert.equal(equityRuns(stage), 1);
    await stage.crash('ct101', units[0]);
    await until('the bot is started again', async () => equityRuns(stage) === 2);
    await stage.tookOver('ct101');
    await check({ primary: 'ct101', notReady: Reason.NoReplica });
    await stage.on('ct100', `systemctl start ${redisUnit}`);
    await stage.settled('ct101');
    await stage.written();
    await stage.command('failback');
    await stage.settled('ct100');
  },
};

/** For how long the better copy would have survived without anybody: repl-diskless-sync-delay, and a bit. */
const wipedAfterMs = 7_000;

export const staleRestart: Scenario = {
  name: 'R12-stale-restart',
  about: 'Redis is killed and systemd brings it back at once with an old snapshot: the newer copy survives.',
  group: { appendonly: 'no' },
  redisRestartsItself: true,
  run: async (stage) => {
    await stage.written(500);
    const keys = async (node: string) => Number(await stage.lab.redis(node, 'DBSIZE'));
    const before = await keys('ct101');
    await stage.crash('ct100', redisUnit);
    await stage.settled('ct101');
    await stage.nothingMoves(wipedAfterMs);
    await stage.settled('ct101');
    for (const node of ['ct100', 'ct101'])
      assert.ok(
        (await keys(node)) >= before,
        `${node} holds ${await keys(node)} keys, and ${before} were there`,
      );
    return { primary: 'ct101', mayLose: true };
  },
};

export const redisHung: Scenario = {
  name: 'redis-hung',
  about:
    "The primary's Redis hangs (SIGSTOP): it is stopped by its host, its replica leads, and it comes back as a replica.",
  run: async (stage) => {
    await stage.on('ct100', `systemctl kill --signal=STOP --kill-whom=main ${redisUnit}`);
    const { lastTransition } = await stage.tookOver('ct101');
    assert.equal(lastTransition?.cause, Reason.PrimaryHung);
    await stage.settled('ct101');
    return { primary: 'ct101', mayLose: true };
  },
};

export const redisRestarted: Scenario = {
  name: 'redis-restarted',
  about:
    "The primary's Redis is restarted, as by a package upgrade: it is back within the grace, and nothing moves.",
  group: { failover: { stoppedGraceSeconds: 3 } },
  run: async (stage) => {
    await stage.on('ct100', `systemctl restart ${redisUnit}`);
    await stage.nothingMoves(5_000);
    await stage.written();
    await stage.settled('ct100');
  },
};

async function spoil(stage: Stage): Promise<void> {
  for (const node of nodeNames) {
    await stage.lab.redis(node, 'CONFIG', 'SET', 'masterauth', 'wrong');
    await stage.lab.redis(node, 'CONFIG', 'REWRITE');
  }
  // The replica logs in anew, and is refused.
  await stage.lab.redis('ct100', 'CLIENT', 'KILL', 'TYPE', 'replica');
  await stage.redisSays('ct101', 'master_link_status:down');
}

export const wrongMasterauth: Scenario = {
  name: 'wrong-masterauth',
  about: 'Neither node could log in to the other: that is mended before it matters, and a switchover works.',
  before: spoil,
  run: async (stage) => {
    await stage.replicates('ct101');
    await stage.command('switchover', 'ct101');
    await stage.settled('ct101');
  },
};
