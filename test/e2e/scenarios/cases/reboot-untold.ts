import assert from 'node:assert/strict';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { until } from '../../../support/redis/until.ts';
import { redisPackage } from '../../lab/root-file-system.ts';
import { address, units } from '../group-document.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

/** The full count takes four minutes: .ci/proof has it. */
const reboots = process.env.UNDERSTUDY_PROOF === undefined ? 2 : 10;

const group = { user: 'understudy', failover: { leaseSeconds: 15 } };
const install = (stage: Stage): Promise<void> => stage.install();

/** Every change of primary so far was a planned one. */
function expectPlanned({ status }: Stage, count: number): void {
  const { history = [] } = status;
  const told = history.map(({ kind, cause }) => `${kind} ${cause}`);
  assert.deepEqual(
    told,
    Array.from({ length: count }, () => 'Switchover NodeStopping'),
  );
}

/** While a bot there takes its time to end, clients go on writing. */
async function keepsAddress(stage: Stage, node: string): Promise<void> {
  await stage.logged('the wait for the bot', ({ reason }) => reason === Reason.UnitsStopping);
  assert.match(await stage.on(node, `ip -o address show dev eth0 to ${address.ip}`), / inet /);
}

const runIdOf = (info: string): string | undefined => /^run_id:(\w+)/m.exec(info)?.[1];

/** Ready does not show that: a node that is shutting down is a replica in sync until its Redis stops. */
async function rejoins({ lab }: Stage, node: string, infoBefore: string): Promise<void> {
  const isBack = async () => {
    const info = await lab.redis(node, 'INFO').catch(() => '');
    return runIdOf(info) !== runIdOf(infoBefore) && info.includes('master_link_status:up');
  };
  await until(`${node} has rebooted and replicates`, isBack, { timeoutMs: 90_000, everyMs: 500 });
}

export const rebootUntold: Scenario = {
  name: 'R2-reboot-untold',
  about: "Somebody types `reboot` on the primary's host and knows nothing of Understudy, again and again.",
  group,
  before: async (stage) => {
    await stage.install();
    await stage.dropIn('ct100', units[0], '[Service]\nExecStop=/bin/sleep 6\n');
  },
  run: async (stage) => {
    let [primary, standby] = ['ct100', 'ct101'];
    for (let count = 1; count <= reboots; count += 1) {
      const before = await stage.lab.redis(primary, 'INFO');
      await stage.on(primary, 'reboot');
      if (count === 1) await keepsAddress(stage, primary);
      await stage.tookOver(standby);
      await stage.written();
      await rejoins(stage, primary, before);
      await stage.settled(standby, 60_000);
      expectPlanned(stage, count);
      [primary, standby] = [standby, primary];
    }
    return { primary };
  },
};

export const redisUpgraded: Scenario = {
  name: 'R2-redis-upgraded',
  about:
    "Debian's package of Redis is upgraded on both nodes, which restarts it: another node is primary before that.",
  group,
  before: install,
  run: async (stage) => {
    // The standby first, and the primary at once after it.
    for (const node of ['ct101', 'ct100'])
      await stage.on(
        node,
        `DEBIAN_FRONTEND=noninteractive apt-get install --reinstall -y -qq ${redisPackage}`,
      );
    await stage.settled('ct101');
    expectPlanned(stage, 1);
    return { primary: 'ct101' };
  },
};

export const shutdownUnwatched: Scenario = {
  name: 'shutdown-without-controller',
  about: "The primary's host shuts down while no controller runs: it is not held for long, and says why.",
  group,
  before: install,
  run: async (stage) => {
    await stage.stopController();
    const began = performance.now();
    await stage.lab.shutdown('ct100');
    const seconds = (performance.now() - began) / 1_000;
    assert.ok(seconds < 20, `it was held for ${seconds} s`);
    await stage.lab.boot('ct100');
    const started = stage.logged('programs that are started', ({ action }) => action === 'startUnits');
    stage.startController();
    await started;
    await stage.settled('ct100');
    const said = await stage.on('ct100', 'journalctl -b -1 -o cat -u understudy-handover-quantshift');
    assert.match(said, /No controller has looked at this node for 5 s/);
    return { primary: 'ct100' };
  },
};
