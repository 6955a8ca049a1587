/** A host, or its Redis, shuts down in an orderly way. */
import assert from 'node:assert/strict';
import type { Status } from '../../../../crd/status.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { until } from '../../../support/redis/until.ts';
import { blocksOf, guide } from '../../lab/page-blocks.ts';
import { redisPackage } from '../../lab/root-file-system.ts';
import { address, units } from '../group-document.ts';
import type { Installation } from '../installation.ts';
import { everyWay, type Scenario, type Way } from '../scenario.ts';
import { Stage } from '../stage.ts';
import { changesOf } from '../verdict.ts';

/** On the checkout. The full count takes four minutes. */
const reboots = process.env.UNDERSTUDY_PROOF === undefined ? 2 : 10;

const group = { user: 'understudy', failover: { leaseSeconds: 15 } };
const install = (stage: Stage): Promise<void> => stage.install();

/** Since that epoch, there were so many changes of primary, and all were planned. */
function expectPlanned(status: Status, count: number, epoch = 0): void {
  const changes = changesOf(status, epoch).map(({ kind, cause }) => `${kind} ${cause}`);
  assert.deepEqual(changes, Array(count).fill('Switchover NodeStopping'));
}

/** While a bot there takes its time to end, clients go on writing. */
async function keepsAddress(stage: Stage, node: string): Promise<void> {
  await stage.logged('the wait for the bot', ({ reason }) => reason === Reason.UnitsStopping);
  assert.match(await stage.on(node, `ip -o address show dev eth0 to ${address.ip}`), / inet /);
}

const runIdOf = (info: string): string | undefined => /^run_id:(\w+)/m.exec(info)?.[1];

/** Ready does not show that: a node that is shutting down is a replica in sync until its Redis stops. */
async function rejoins({ lab }: Installation, node: string, infoBefore: string): Promise<void> {
  const isBack = async () => {
    const info = await lab.redis(node, 'INFO').catch(() => '');
    return runIdOf(info) !== runIdOf(infoBefore) && info.includes('master_link_status:up');
  };
  await until(`${node} has rebooted and replicates`, isBack, { timeoutMs: 180_000, everyMs: 500 });
}

export const reboot: Scenario<Way> = {
  name: 'R2-reboot-untold',
  shippedName: 'reboot',
  on: everyWay,
  about: "Somebody types `reboot` on the primary's host and knows nothing of Understudy, again and again.",
  group,
  before: async (stage) => {
    await stage.install();
    await stage.dropIn('ct100', units[0], '[Service]\nExecStop=/bin/sleep 6\n');
  },
  async run(stage, { primary, standby }) {
    const { epoch } = await stage.settled(primary);
    for (let count = 1; count <= (stage instanceof Stage ? reboots : 1); count += 1) {
      const bootId = () => stage.on(primary, 'cat /proc/sys/kernel/random/boot_id');
      const [info, boot] = [await stage.lab.redis(primary, 'INFO'), await bootId()];
      await stage.undisturbed(standby, async () => {
        await stage.moves(standby, async () => {
          await stage.lab.console(primary, ['systemctl', 'reboot']);
          if (count === 1 && stage instanceof Stage) await keepsAddress(stage, primary);
        });
        await rejoins(stage, primary, info);
        expectPlanned(await stage.settled(standby), count, epoch);
      });
      assert.notEqual(await bootId(), boot);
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
    expectPlanned(await stage.settled('ct101'), 1);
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

export const rebootWithFence: Scenario = {
  name: 'reboot-with-fence',
  about:
    "The primary's host is rebooted without telling anybody: the hypervisor does not switch it off for good.",
  group: { isFencedOutOfBand: true },
  run: async (stage) => {
    await stage.moves('ct101', () => stage.lab.shutdown('ct100'));
    await stage.lab.boot('ct100');
    await stage.settled('ct101');
    assert.ok(!stage.actions.some((action) => action.startsWith('fence')), stage.actions.join(', '));
    return { primary: 'ct101', mayLose: true };
  },
};

/** The guide's commands for ct100, adapted to this node. */
const commandsFor = (node: string): string[][] =>
  blocksOf(guide('maintenance'), 'Reboot a node').map(({ script }) =>
    script.trim().replace('understudy ', '').replace('ct100', node).split(' '),
  );

export const rollingReboot: Scenario = {
  name: 'R2-rolling-reboot',
  about:
    'Both hosts are drained, rebooted and undrained, one after the other, as docs/maintenance.md has it.',
  run: async (stage) => {
    for (const [node, other] of [
      ['ct100', 'ct101'],
      ['ct101', 'ct100'],
    ] as const) {
      const [drain = [], undrain = []] = commandsFor(node);
      await stage.command(...drain);
      await stage.lab.shutdown(node);
      await stage.written();
      await stage.lab.boot(node);
      await stage.command(...undrain);
      await stage.settled(other);
    }
    return { primary: 'ct100' };
  },
};
