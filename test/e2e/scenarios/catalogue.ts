import { standbyRebootsWithoutDatabase } from './cases/absent-database.ts';
import * as address from './cases/address.ts';
import * as changes from './cases/changed-installation.ts';
import * as controller from './cases/controller.ts';
import * as data from './cases/data.ts';
import { distantHosts } from './cases/distant-hosts.ts';
import { doctor } from './cases/doctor.ts';
import * as drills from './cases/drills.ts';
import { exposure } from './cases/exposure.ts';
import * as failing from './cases/failing-fences.ts';
import * as agents from './cases/fence-agents.ts';
import { aofByUpgrade, crashDuringFirstAof } from './cases/first-aof.ts';
import { followedRepository } from './cases/git.ts';
import * as heartbeats from './cases/heartbeats.ts';
import { heldPorts } from './cases/held-ports.ts';
import * as hosts from './cases/hosts.ts';
import { incidents, slowLoad } from './cases/incidents.ts';
import * as installer from './cases/interrupted-install.ts';
import * as lifeCycle from './cases/life-cycle.ts';
import { lostStandby } from './cases/lost-standby.ts';
import * as network from './cases/network.ts';
import * as ordinary from './cases/ordinary-days.ts';
import { outageAdvice, stoppedRedisAdvice } from './cases/outage-advice.ts';
import { reloadsWithoutStandby } from './cases/overload.ts';
import * as programs from './cases/programs.ts';
import * as reboots from './cases/reboots.ts';
import * as redis from './cases/redis.ts';
import * as repairs from './cases/repairs.ts';
import { restartsUnderWrites } from './cases/restarts-under-writes.ts';
import { slowLogin } from './cases/slow-login.ts';
import * as startHook from './cases/start-hook.ts';
import { manualTakeOver } from './cases/take-over.ts';
import { timer } from './cases/timers.ts';
import * as store from './cases/two-machines.ts';
import * as upgrades from './cases/upgrades.ts';
import * as warm from './cases/warm-programs.ts';
import * as weakened from './cases/weakened-fence.ts';
import { leftoverProcesses, recyclingWorkers } from './cases/workers.ts';
import * as wrong from './cases/wrong-fences.ts';
import type { Scenario, ShippedWay, Way } from './scenario.ts';

/**
 * `gate WAY` and `short WAY` put a case into --gate and --short on that installation.
 * A series begins with the cases marked `start`, unless the `other-start` is chosen, by --gate or by name.
 * On the checkout, a `long` case needs --all, and --brief skips a `variant`.
 */
export type Mark = `gate ${Way}` | `short ${ShippedWay}` | 'start' | 'other-start' | 'long' | 'variant';
type Row = readonly [Scenario<Way>, ...Mark[]];

const gate = 'gate checkout';
/** These do not depend on the store, so the short run leaves them out on two machines. */
const short = ['short deb', 'short helm'] as const;
/** CI has no time for a second installation, so the gate plays these. */
const shortOnTwo = ['short two-machines', 'gate two-machines'] as const;

/** Two cases on two machines: with the leading controller on the standby, and on the primary. */
const eitherLeader = (
  failure: store.Failure,
  marks: Partial<Record<'standby' | 'primary', readonly Mark[]>> = {},
): Row[] =>
  (['standby', 'primary'] as const).map((side) => [
    store.withLeaderOn(side, failure),
    ...(marks[side] ?? []),
  ]);

/** Every case, in the order of play. The slow ones of the checkout come first, so that no lab is left running alone. */
export const catalogue: readonly Row[] = [
  [controller.roughConditions, 'long'],
  [reloadsWithoutStandby, 'long'],
  [network.brokenCommands('fail', 'exit 1'), 'long', gate],
  [network.brokenCommands('hang', 'trap "" TERM; exec /opt/sleep 60'), 'long'],
  [weakened.partitionAfterEachEvent, 'variant'],
  [installer.interruptedUninstall, 'long'],
  [installer.interruptedUpgrade, 'long'],
  [ordinary.ordinaryDays],
  [programs.missingPackage, 'long'],
  [heartbeats.databaseDown, 'long'],
  [heartbeats.secondCopy, 'long', gate],
  [distantHosts(150), 'variant'],
  [distantHosts(300), 'variant'],
  [doctor, 'variant'],
  [outageAdvice, 'variant'],
  [stoppedRedisAdvice, 'variant'],

  // A shipped installation plays these as one series.
  [lifeCycle.installation, 'start'],
  [lifeCycle.everyFeature, 'start'],
  [upgrades.upgradedInstallation, 'other-start', 'gate deb'],
  [data.scheduledBackup, ...short],
  [redis.switchover, ...short],
  [redis.crash, ...short],
  [hosts.powerLoss, ...short, gate],
  ...eitherLeader(store.primaryLosesPower),
  ...eitherLeader(store.primaryKilled),
  ...eitherLeader(store.standbyLosesPower, { standby: ['short two-machines'] }),
  ...eitherLeader(store.partition, { standby: shortOnTwo }),
  ...eitherLeader(store.primaryIsolated, { primary: ['gate two-machines'] }),
  ...eitherLeader(store.standbyIsolated),
  ...store.outages.flatMap((outage) => eitherLeader(outage)),
  [standbyRebootsWithoutDatabase],
  ...eitherLeader(store.databaseRestarted),
  ...eitherLeader(store.databaseRestored, { standby: ['gate two-machines'] }),
  ...eitherLeader(store.databaseAndLeaderDown, { primary: ['gate two-machines'] }),
  ...eitherLeader(store.leaderFrozen, { standby: ['gate two-machines'] }),
  [reboots.reboot, gate],
  ...incidents.map((one): Row => [one]),
  [slowLoad],
  [slowLogin, 'variant'],
  [drills.scheduledDrill],
  [heartbeats.hungProgram, 'long'],
  [heartbeats.hangAcrossRestart],
  [heartbeats.hangEndedBySystemd],
  [lostStandby, 'gate deb'],
  [repairs.crashedStandby],
  [repairs.standbyLeftAlone, 'variant'],
  [repairs.secondCrash],
  [repairs.refusedWrites],
  [repairs.outdatedPrograms],
  [repairs.failedProgram],
  [programs.brokenStandby],
  [programs.deployment],
  [timer],
  [recyclingWorkers],
  [leftoverProcesses],
  [changes.renamedProgram],
  [changes.addedNode],
  [changes.rebuiltNode],
  [changes.removedNode],
  [failing.deadHypervisor],
  [failing.deadHypervisorBestEffort, 'gate deb'],
  [failing.lockedContainer, 'gate deb'],
  [failing.slowStop, 'gate deb'],
  [failing.refusedKey, 'gate deb'],
  [failing.freezeAfterBoot],
  [wrong.copiedFence],
  [wrong.stoppedCopy, 'gate deb'],
  [wrong.swappedFences, 'gate deb'],
  [wrong.powerOffDrill],
  [agents.throughProxmox, 'gate deb'],
  [agents.throughIpmi],
  [heldPorts],
  [lifeCycle.passwordChange, ...short, ...shortOnTwo],
  [data.restore, ...short, 'variant'],
  [manualTakeOver, 'gate deb'],
  // The group stays in Git until its removal.
  [followedRepository],
  [exposure, 'gate deb'],
  [lifeCycle.rebuiltController, ...short],
  [store.moveToFileAndBack],
  [lifeCycle.removal, ...short],
  [aofByUpgrade],
  [crashDuringFirstAof],
  [upgrades.chartUpgrade],

  [reboots.rollingReboot],
  [drills.drills, 'variant'],
  [data.lostWrites, gate],
  [reboots.redisUpgraded, 'variant'],
  [reboots.shutdownUnwatched, 'variant'],
  [programs.unitStopsSlowly, gate],
  [controller.killedInFailover, 'variant'],
  [controller.killedInSwitchover],
  [redis.redisStopped],
  [redis.staleRestart, gate],
  [hosts.powerLossLease],
  [hosts.powerLossUnfenced, 'variant', gate],
  [hosts.deadHostReturns, 'variant', gate],
  [hosts.unsupportedScript],
  [reboots.rebootWithFence, 'variant'],
  [network.primaryUnplugged('drop')],
  [network.primaryUnplugged('link'), 'variant'],
  [network.replicaUnplugged('drop'), 'variant'],
  [network.replicaUnplugged('link'), 'variant'],
  [network.hostsSplit],
  [weakened.partitionAtMaxclients, gate],
  [weakened.merelyFull],
  [weakened.fencedAndFull],
  [weakened.admitsNobody],
  [controller.cutOffFromPrimary, 'variant', gate],
  [controller.cutOffFromReplica, 'variant'],
  [controller.cutOffFromBoth, gate],
  [redis.redisHung, gate],
  [redis.redisRestarted, 'variant'],
  [startHook.oldConfigFiles, 'variant', gate],
  [startHook.managedConfig],
  [startHook.rewriteAfterCrash, 'variant'],
  [startHook.withoutController, 'variant'],
  [restartsUnderWrites('rdb'), 'variant'],
  [restartsUnderWrites('aof'), gate],
  [hosts.hostFrozen],
  [hosts.sshdDead, 'variant'],
  [programs.unitCrashLoops],
  [programs.switchoverToCrashLoop],
  [programs.switchoverToLateCrash, 'variant'],
  [redis.wrongMasterauth],
  [hosts.diskFull],
  [hosts.wrongClock, gate],
  [warm.warmPrograms],
  [warm.warmPowerLoss, gate],
  [warm.warmControllerKilled, 'variant'],
  [warm.ignoredGate, gate],
  [warm.requiredRedis],
  [warm.fullRun],
  [address.addressKept],
  [address.addressOrphaned, 'variant', gate],
  [address.addressTaken, 'variant'],
  [address.addressMovesDuringSnapshot, 'variant'],
];
