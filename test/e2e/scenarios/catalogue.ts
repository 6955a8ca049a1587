import { addressKept, addressOrphaned, addressTaken } from './cases/address.ts';
import { databaseDown, secondCopy } from './cases/bots-database.ts';
import { brokenCommands } from './cases/broken-commands.ts';
import { cablePulled } from './cases/cable-pulled.ts';
import { cutOffFromBoth, cutOffFromPrimary, cutOffFromReplica } from './cases/controller-cut-off.ts';
import { killedInFailover, killedInSwitchover } from './cases/controller-killed.ts';
import { deadHostReturns } from './cases/dead-host-returns.ts';
import { diskFull } from './cases/disk-full.ts';
import { doctor } from './cases/doctor.ts';
import { drill } from './cases/drill.ts';
import { drills } from './cases/drills.ts';
import { failback } from './cases/failback.ts';
import { hostFrozen } from './cases/host-frozen.ts';
import { hostsSplit } from './cases/hosts-split.ts';
import { hungProgram } from './cases/hung-program.ts';
import { interruptedUninstall, interruptedUpgrade } from './cases/interrupted-install.ts';
import { lostWrites, restored } from './cases/lost-data.ts';
import { measuredDrill } from './cases/measured-drill.ts';
import { missingPackage } from './cases/missing-package.ts';
import { ordinaryDays } from './cases/ordinary-days.ts';
import { plannedSwitchover } from './cases/planned-switchover.ts';
import { powerLossFenced, powerLossLease, powerLossUnfenced } from './cases/power-loss.ts';
import { rebootUntold, redisUpgraded, shutdownUnwatched } from './cases/reboot-untold.ts';
import { rebootWithFence } from './cases/reboot-with-fence.ts';
import { redisHung } from './cases/redis-hung.ts';
import { redisKilled } from './cases/redis-killed.ts';
import { redisRestarted } from './cases/redis-restarted.ts';
import { redisStopped } from './cases/redis-stopped.ts';
import { rollingReboot } from './cases/rolling-reboot.ts';
import { roughConditions } from './cases/rough-conditions.ts';
import { sshdDead } from './cases/sshd-dead.ts';
import { staleRestart } from './cases/stale-restart.ts';
import { switchoverToCrashLoop, switchoverToLateCrash, unitCrashLoops } from './cases/unit-crash-loops.ts';
import { unitStopsSlowly } from './cases/unit-stops-slowly.ts';
import { ignoredGate, warmControllerKilled, warmPowerLoss, warmPrograms } from './cases/warm-programs.ts';
import { wrongClock } from './cases/wrong-clock.ts';
import { wrongMasterauth } from './cases/wrong-masterauth.ts';
import type { Scenario } from './scenario.ts';

/** Every scenario. They are begun in this order: first those that take long, so that none is waited for alone. */
export const catalogue: readonly Scenario[] = [
  roughConditions,
  ...brokenCommands,
  interruptedUninstall,
  interruptedUpgrade,
  ordinaryDays,
  hungProgram,
  missingPackage,
  databaseDown,
  secondCopy,
  rebootUntold,
  rollingReboot,
  drills,
  restored,
  lostWrites,
  doctor,
  redisUpgraded,
  shutdownUnwatched,
  unitStopsSlowly,
  killedInFailover,
  killedInSwitchover,
  redisKilled,
  plannedSwitchover,
  redisStopped,
  failback,
  drill,
  measuredDrill,
  staleRestart,
  powerLossFenced,
  powerLossLease,
  powerLossUnfenced,
  deadHostReturns,
  rebootWithFence,
  ...cablePulled,
  hostsSplit,
  cutOffFromPrimary,
  cutOffFromReplica,
  cutOffFromBoth,
  redisHung,
  redisRestarted,
  hostFrozen,
  sshdDead,
  unitCrashLoops,
  switchoverToCrashLoop,
  switchoverToLateCrash,
  wrongMasterauth,
  diskFull,
  wrongClock,
  warmPrograms,
  warmPowerLoss,
  warmControllerKilled,
  ignoredGate,
  addressKept,
  addressOrphaned,
  addressTaken,
];

/** Much like another one of the list, or of test:hosts: --brief leaves them out. */
export const variants: ReadonlySet<Scenario> = new Set([
  ...cablePulled.slice(1),
  addressOrphaned,
  addressTaken,
  cutOffFromPrimary,
  cutOffFromReplica,
  deadHostReturns,
  doctor,
  drill,
  drills,
  killedInFailover,
  powerLossUnfenced,
  rebootWithFence,
  redisStopped,
  redisUpgraded,
  restored,
  redisRestarted,
  shutdownUnwatched,
  sshdDead,
  switchoverToLateCrash,
  warmControllerKilled,
]);
