/** A worker of Celery or RQ exits on the first error reply, so the loss of the standby must cause none. */
import assert from 'node:assert/strict';
import { redisUnit } from '../group-document.ts';
import type { Installation } from '../installation.ts';
import { everyWay, type Scenario, type Way } from '../scenario.ts';
import { outlasts, unplug } from './network.ts';

/** Redis counts every refusal, whichever client got it. */
async function refusals({ lab }: Installation, node: string): Promise<number> {
  return Number(/NOREPLICAS:count=(\d+)/.exec(await lab.redis(node, 'INFO', 'errorstats'))?.[1] ?? 0);
}

export const lostStandby: Scenario<Way> = {
  name: 'standby-lost',
  shippedName: 'lost standby',
  about: "The standby's Redis crashes, stops, hangs and is cut off: the primary refuses no write.",
  on: everyWay.filter((way) => way !== 'two-machines'),
  async run(stage, { primary, standby }) {
    const systemctl = (args: string) => () => stage.on(standby, `systemctl ${args} ${redisUnit}`);
    const outages = {
      crashes: { begin: () => stage.crash(standby, redisUnit), end: () => stage.replicates(standby) },
      stops: { begin: systemctl('stop'), end: systemctl('start') },
      hangs: { begin: systemctl('kill -s STOP'), end: systemctl('kill -s CONT') },
      'is cut off': unplug(stage, standby),
    };
    const writer = 'understudy-test-writer.service';
    const password = `REDISCLI_AUTH="$(sed -n 2p /run/understudy/*/login)"; export REDISCLI_AUTH`;
    const writes = 'redis-cli -r -1 -i 0.002 set lost-standby 1 ex 5';
    await stage.on(
      primary,
      `${password}; systemd-run -q -u ${writer} -E REDISCLI_AUTH -p StandardOutput=null ${writes}`,
    );
    for (const [how, outage] of Object.entries(outages)) {
      await stage.writeFenced(primary);
      const before = await refusals(stage, primary);
      // The controller starts a crashed Redis, maybe before status says that it is down.
      if (how === 'crashes')
        await outage
          .begin()
          .then(outage.end)
          .then(() => stage.settled(primary));
      else await outlasts(stage, primary, outage);
      assert.equal(
        (await refusals(stage, primary)) - before,
        0,
        `writes were refused when the standby ${how}`,
      );
    }
    await stage.on(primary, `systemctl is-active ${writer} && systemctl stop ${writer}`);
  },
};
