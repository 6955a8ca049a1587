/** Fences that point at the right machine, but are refused, dead, blocked or slow. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { until } from '../../../support/redis/until.ts';
import { monotonicMs } from '../../lab/bot-log.ts';
import { findNode } from '../../lab/lab-nodes.ts';
import { groupName, otherThan } from '../group-document.ts';
import { longestPauseMs } from '../longest-pause.ts';
import type { Scenario } from '../scenario.ts';
import {
  checkWarning,
  expectMessage,
  nodesWith,
  untilFencesWork,
  untilFinding,
  untilPower,
  withSpec,
} from '../shipped/fences.ts';
import type { Site } from '../shipped/site.ts';
import { losesPower, provenBy } from './hosts.ts';

const noLease = { 'failover/leaseSeconds': 0 };
const untilNoLease = (site: Site) =>
  site.until('no node has a lease', ({ nodes = [] }) =>
    nodes.every(({ lease }) => lease === undefined || lease.state === 'absent'),
  );

export const refusedKey: Scenario<'deb'> = {
  name: 'refused key',
  family: 'fences',
  about:
    "The hypervisor refuses the controller's key: that is reported beforehand, and again in the failover.",
  on: ['deb'],
  async run(site, start) {
    const { lab } = site;
    await site.on('hypervisor', "sed -i '/understudy-fence/s/^/#/' .ssh/authorized_keys");
    // The routine checks would log in again by themselves only after six minutes.
    await lab.disconnect('hypervisor');
    const sessions = "ss -Htnp state established sport = :22 | grep -o 'pid=[0-9]*' | cut -d= -f2";
    await lab.console('hypervisor', ['sh', '-c', `kill -KILL $(${sessions})`]);
    await checkWarning(site, Reason.FenceFailing);
    const notified = expectMessage(
      site,
      new RegExp(`The fence has failed to power ${start.primary} off.*\\bkey\\b`),
    );
    await site.moves(start.standby, () => lab.kill(start.primary), 'Failover');
    await notified();
    await site.on('hypervisor', "sed -i '/understudy-fence/s/^#//' .ssh/authorized_keys");
    await site.on('ct102', 'understudy doctor || true');
    await lab.boot(start.primary);
    await untilFencesWork(site);
    await site.settled(start.standby);
    return { primary: start.standby, mayLose: true };
  },
};

export const freezeAfterBoot: Scenario<'deb'> = {
  name: 'freeze after a boot',
  family: 'fences',
  about: 'The primary freezes within two minutes of its boot, and is switched off.',
  on: ['deb'],
  async run(site, { primary: other, standby: node, check }) {
    const { lab } = site;
    // As in a slow shutdown or boot, the controller sees Redis's port refuse while sshd is away.
    await site.on(node, 'systemctl stop ssh redis-server');
    await lab.console(node, ['sh', '-c', 'kill -KILL $(pidof sshd)']);
    await site.until(`${node} is silent`, ({ findings = [] }) =>
      findings.some(({ subject }) => subject === node),
    );
    await delay(2_000);
    await lab.shutdown(node);
    const downAt = monotonicMs();
    await lab.boot(node);
    await site.settled(other);
    await site.switchOver(node);
    return losesPower(site, { primary: node, standby: other, check }, async () => {
      assert.ok(monotonicMs() - downAt < 100_000, 'the boot is too long ago for this case');
      await lab.freeze(node);
      await untilPower(site, node, 'off');
    });
  },
};

const probeMs = 1_000;

/**
 * A failover is timed from the last probe, so faults are comparable only at the same point between two probes. A busy host
 * renews its lease well after the probe began, so only the promptest of five renewals shows that point.
 */
async function untilProbed({ lab }: Site, node: string): Promise<void> {
  const { leader } = (await lab.status()).nodes.find(({ name }) => name === findNode(node).name) ?? {};
  const lease = () => readFileSync(`/proc/${leader}/root/run/understudy/${groupName}/lease`, 'utf8');
  const lags: number[] = [];
  await until(`the lease of ${node} is renewed promptly`, async () => {
    const before = lease();
    await until(`the lease of ${node} is renewed`, async () => lease() !== before);
    const lag = monotonicMs() - lags.length * probeMs;
    lags.push(lag);
    return lags.length >= 5 && lag - Math.min(...lags.slice(-5)) < 50;
  });
  await delay(300);
}

/** Returns how long it took until the standby accepted writes, and how long the bots wrote nothing. */
async function diesWithHypervisor(
  site: Site,
  primary: string,
  untilDue?: () => Promise<void>,
): Promise<{ redis: number; programs: number }> {
  const { lab } = site;
  const standby = otherThan(primary);
  const downMs = { redis: 0, programs: 0 };
  const cause = async () => {
    await untilDue?.();
    const from = monotonicMs();
    await Promise.all([lab.kill(primary), lab.kill('hypervisor')]);
    await site.redisSays(standby, 'role:master');
    downMs.redis = Math.round(monotonicMs() - from);
    await site.bots.untilWriting(standby);
    downMs.programs = Math.round(longestPauseMs(site.records(), 'acked', { from, to: monotonicMs() }));
    await lab.boot('hypervisor');
  };
  await site.moves(standby, cause, 'Failover');
  await lab.boot(primary);
  await site.settled(standby);
  return downMs;
}

export const deadHypervisor: Scenario<'deb'> = {
  name: 'dead hypervisor',
  family: 'fences',
  about: 'The hypervisor dies with the primary: the downtime is at most 1 s longer than without a fence.',
  on: ['deb'],
  async run(site, { primary, standby, check }) {
    const measure = async (node: string) => {
      await site.writeFenced(node);
      return diesWithHypervisor(site, node, () => untilProbed(site, node));
    };
    const unfenced = await withSpec(site, { nodes: nodesWith(() => undefined) }, () => measure(primary));
    await check({ primary: standby, mayLose: true });
    await untilFencesWork(site);
    const fenced = await measure(standby);
    const stoodStillMs = {
      'Redis with a fence': fenced.redis,
      'Redis without': unfenced.redis,
      'programs with a fence': fenced.programs,
      'programs without': unfenced.programs,
    };
    const laterMs = Math.max(fenced.redis - unfenced.redis, fenced.programs - unfenced.programs);
    assert.ok(laterMs <= 1_000, JSON.stringify(stoodStillMs));
    await untilFencesWork(site);
    return { primary, mayLose: true, stoodStillMs };
  },
};

export const deadHypervisorBestEffort: Scenario<'deb'> = {
  name: 'dead hypervisor, BestEffort',
  family: 'fences',
  about: 'The hypervisor dies with a primary that has no lease: the timeout of BestEffort is enough.',
  on: ['deb'],
  async run(site, { primary, standby }) {
    const stoodStillMs = await withSpec(site, { ...noLease, 'failover/fencing': 'BestEffort' }, async () => {
      await untilNoLease(site);
      return diesWithHypervisor(site, primary);
    });
    await untilFencesWork(site);
    return { primary: standby, mayLose: true, stoodStillMs };
  },
};

export const lockedContainer: Scenario<'deb'> = {
  name: 'locked container',
  family: 'fences',
  about:
    'A backup locks a frozen primary that has no lease: status says why nothing moves, until the lock is gone.',
  on: ['deb'],
  run: (site, start) =>
    withSpec(site, noLease, async () => {
      const { primary, standby } = start;
      await untilNoLease(site);
      return losesPower(site, start, async () => {
        site.lab.breakPct(primary, 'locked');
        await site.lab.freeze(primary);
        assert.match(await untilFinding(site, Reason.FenceFailed), /CT is locked \(backup\)/);
        assert.match((await site.target.understudy('status')).stdout, /CT\s+is\s+locked\s+\(backup\)/);
        assert.match(await site.lab.redis(standby, 'ROLE'), /^slave/);
        site.lab.breakPct(primary);
        provenBy(await site.tookOver(standby), primary, 'PoweredOff');
      });
    }),
};

export const slowStop: Scenario<'deb'> = {
  name: 'slow stop',
  family: 'fences',
  about:
    '`pct stop` takes 30 s: the node that rejoins meanwhile is not called healthy, and its end is explained.',
  on: ['deb'],
  async run(site, { primary, standby }) {
    const { lab } = site;
    lab.breakPct(primary, 'slow');
    await site.moves(standby, () => lab.cut(primary), 'Failover');
    await lab.heal(primary);
    await site.replicates(primary);
    await untilFinding(site, Reason.PowerOffPending);
    const { stdout } = await site.target.understudy('status');
    assert.doesNotMatch(stdout, /^Healthy/);
    assert.match(stdout, /may\s+go\s+off/);
    // People's sinks may hold it back for three minutes, since they know of the incident.
    const notified = site.expectNotification(
      'ProtectionLost',
      new RegExp(`${primary} is off\\. The controller switched it off`),
    );
    lab.breakPct(primary);
    await untilPower(site, primary, 'off');
    await untilFinding(site, Reason.NodeSwitchedOff);
    await notified();
    await lab.boot(primary);
    await untilFencesWork(site);
    await site.settled(standby);
    return { primary: standby, mayLose: true, keepsCopy: true };
  },
};
