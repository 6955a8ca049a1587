/** A whole host fails, or something on it other than Redis. */

import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { FencingProof, Status } from '../../../../crd/status.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { followAdviceOf } from '../../../checkers/advice/shell.ts';
import { nodeNames, redisUnit, units } from '../group-document.ts';
import type { Installation } from '../installation.ts';
import type { Scenario, Start, Way } from '../scenario.ts';
import { bootAfterFence } from '../shipped/fences.ts';
import { Stage } from '../stage.ts';
import type { Ending } from '../verdict.ts';
import { beyondLeaseMs, outlasts } from './network.ts';

export const provenBy = ({ fences }: Status, node: string, proof: FencingProof): void =>
  assert.equal(fences?.find((fence) => fence.node === node)?.proof, proof);

/** The standby takes over while the primary's host is off. Then that host boots and rejoins. */
export async function losesPower(
  stage: Installation,
  { primary, standby, check }: Start,
  cause = (): Promise<unknown> => stage.lab.kill(primary),
): Promise<Ending> {
  await stage.undisturbed(standby, async () => {
    const status = await stage.moves(standby, cause, 'Failover');
    // Only there is the lease off. Elsewhere it may expire before the hypervisor answers.
    if (stage instanceof Stage) provenBy(status, primary, 'PoweredOff');
    await check({ primary: standby, notReady: Reason.NoReplica, mayLose: true });
    if (stage instanceof Stage)
      await followAdviceOf('NodeFoundOff', stage.status, ({ args: [, login, ...command] }) => {
        assert.equal(login, `root@${stage.lab.address('hypervisor')}`);
        return stage.on('hypervisor', command.join(' '));
      });
    else await bootAfterFence(stage, primary);
    await stage.settled(standby);
  });
  return { primary: standby, mayLose: true };
}

export const powerLoss: Scenario<Way> = {
  name: 'power-loss-fenced',
  shippedName: 'power loss',
  about: "The primary's host loses power, and the hypervisor confirms that it is off.",
  on: ['checkout', 'deb', 'helm'],
  group: { isFencedOutOfBand: true, failover: { leaseSeconds: 0 } },
  run: (stage, start) => losesPower(stage, start),
};

async function tookOverBy(stage: Stage, proof: FencingProof): Promise<Ending> {
  provenBy(await stage.tookOver('ct101'), 'ct100', proof);
  await stage.written();
  return { primary: 'ct101', notReady: Reason.NoReplica, mayLose: true };
}

export const powerLossLease: Scenario = {
  name: 'power-loss-lease',
  about: "The primary's host loses power, and only its lease can tell that nothing runs there any more.",
  run: async (stage) => {
    await stage.lab.kill('ct100');
    await stage.said('UnitsPlaced', Reason.WaitingForLease);
    return tookOverBy(stage, 'LeaseExpired');
  },
};

export const powerLossUnfenced: Scenario = {
  name: 'power-loss-unfenced',
  about:
    'The host loses power and nothing can prove it: the group waits and says what for, until its operator does.',
  group: { failover: { leaseSeconds: 0 } },
  failoverReady: Reason.FencingMissing,
  run: async (stage) => {
    await stage.lab.kill('ct100');
    await stage.said('Ready', Reason.FencingMissing);
    await stage.nothingMoves(3_000);
    const { message = '' } = stage.condition('Ready') ?? {};
    const command = /understudy confirm-off ct100 --file \S+$/m;
    assert.match(message, command, 'it says what to do');
    await stage.command('confirm-off', 'ct100');
    return tookOverBy(stage, 'OperatorConfirmed');
  },
};

const user = 'understudy';

export const unsupportedScript: Scenario = {
  name: 'unsupported-script',
  about:
    'The nodes have the script of 0.4.0, and the primary is cut off: no lease counts, so the group waits.',
  group: { user },
  failoverReady: Reason.FencingMissing,
  async before(stage) {
    await stage.install();
    const recording = '/opt/understudy/test/compat/releases/37c08ba/node.tar.gz';
    const script = 'usr/local/lib/understudy/understudy-node';
    for (const node of nodeNames) await stage.on(node, `tar -xzOf ${recording} ${script} >/${script}`);
  },
  async run(stage) {
    assert.match(stage.condition('FailoverReady')?.message ?? '', /not one that this controller supports/);
    await stage.lab.cut('ct100');
    await delay(2 * beyondLeaseMs);
    assert.ok(!stage.actions.includes('startUnits ct101'));
    await stage.lab.kill('ct100');
    await stage.command('confirm-off', 'ct100');
    await stage.until('the programs have moved', () => stage.actions.includes('startUnits ct101'));
    return tookOverBy(stage, 'OperatorConfirmed');
  },
};

export const deadHostReturns: Scenario = {
  name: 'dead-host-returns',
  about:
    'A host that lost power comes back with a bot enabled at boot by mistake: the guard keeps it from running.',
  group: { isFencedOutOfBand: true, user },
  failoverReady: Reason.UnitEnabledAtBoot,
  before: async (stage) => {
    for (const node of nodeNames)
      await stage.command('node', 'install', '--node', node, '--as', 'root', '--user', user);
    await stage.on('ct100', `systemctl enable ${units[0]}`);
  },
  run: async (stage) => {
    await stage.moves('ct101', () => stage.lab.kill('ct100'));
    await stage.lab.boot('ct100');
    await stage.settled('ct101');
    const held = await stage.on('ct100', `systemctl show --property=AssertResult --value ${units[0]}`);
    assert.equal(held, 'no', 'systemd has not tried to start the bot: the guard was not needed');
    return { primary: 'ct101', mayLose: true };
  },
};

export const hostFrozen: Scenario = {
  name: 'host-frozen',
  about:
    "Every process of the primary's host stands still: the hypervisor switches it off before anything moves.",
  group: { isFencedOutOfBand: true },
  run: async (stage) => {
    await stage.moves('ct101', () => stage.lab.freeze('ct100'));
    await stage.lab.boot('ct100');
    await stage.settled('ct101');
    return { primary: 'ct101', mayLose: true };
  },
};

export const sshdDead: Scenario = {
  name: 'sshd-dead',
  about:
    'sshd on the primary is dead while Redis lives: nothing moves, the bots outlast the lease, and it is told.',
  run: (stage) =>
    outlasts(stage, 'ct100', {
      begin: () => stage.on('ct100', 'systemctl stop ssh.service; kill -KILL $(pidof sshd) || true'),
      end: () => stage.on('ct100', 'systemctl start ssh.service'),
      reported: ['FailoverReady', Reason.OldPrimaryHostSilent],
      ms: beyondLeaseMs,
    }),
};

async function bootWithWrongClock(stage: Stage): Promise<void> {
  await stage.lab.kill('ct101');
  await stage.lab.boot('ct101', { clockOffset: '+1h' });
  await stage.replicates('ct101');
}

export const wrongClock: Scenario = {
  name: 'wrong-clock',
  about: "One host's clock is an hour ahead: leases and failover are as ever, and a failback needs --force.",
  before: bootWithWrongClock,
  run: async (stage) => {
    await stage.crash('ct100', redisUnit);
    await stage.tookOver('ct101');
    await stage.settled('ct101');
    await assert.rejects(stage.command('failback'), /ClocksDiffer/);
    await stage.command('failback', '--force');
    await stage.settled('ct100');
    return { primary: 'ct100', mayLose: true };
  },
};

export const smallDisk = `set -e
systemctl stop ${redisUnit}
mount -t tmpfs -o size=128m,uid=$(id -u redis),gid=$(id -g redis),mode=750 tmpfs /var/lib/redis
systemctl start ${redisUnit}`;

async function saves(stage: Stage, isFine: boolean): Promise<void> {
  await stage.lab.redis('ct101', 'BGSAVE');
  await stage.redisSays('ct101', `rdb_last_bgsave_status:${isFine ? 'ok' : 'err'}`);
}

/** Fills the small disk of ct101 and frees it again. */
export async function fillStandbyDisk(stage: Stage): Promise<void> {
  await stage.on('ct101', 'cat /dev/zero >/var/lib/redis/full 2>/dev/null || true');
  await saves(stage, false);
  await stage.said('FailoverReady', Reason.CandidateDiskFailing);
  await stage.written();
  await stage.nothingMoves(2_000);
  await stage.on('ct101', 'rm /var/lib/redis/full');
  await saves(stage, true);
}

export const diskFull: Scenario = {
  name: 'disk-full-replica',
  about:
    "The replica's disk is full: writes go on, it is told that it could not take over, and freeing space mends it.",
  before: (stage) => stage.on('ct101', smallDisk),
  run: async (stage) => {
    await fillStandbyDisk(stage);
    await stage.said('FailoverReady', Reason.WouldSucceed);
    await stage.settled('ct100');
  },
};
