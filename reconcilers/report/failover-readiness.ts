/**
 * The checks behind the FailoverReady condition. Each finds an obstacle to a failover away from the primary, `from`.
 */

import { redisUnitOf } from '../../crd/spec/node-spec.ts';
import { leaseSecondsOf } from '../../crd/spec/policy-spec.ts';
import { type Check, firstAmong } from '../checklist.ts';
import { runOn, say } from '../facts/advice.ts';
import { failedRewrite, failedSave } from '../facts/causes/failed-save.ts';
import { needsStopProof } from '../facts/condition-of.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { installNode, understudy } from '../facts/operator-command.ts';
import { isDependable } from '../facts/power-fence.ts';
import { recoveredMs } from '../facts/programs/unit-failures.ts';
import { grantCommand, groupUser, keepInAcl } from '../facts/redis-command.ts';
import { cannotAdmit } from '../facts/replication/resync-guard.ts';
import { instantOf } from '../facts/time/wall-clock.ts';
import { hostProblem } from '../facts/why-unusable.ts';
import { worded } from '../facts/wording.ts';
import { pendingPowerOff } from '../fencing/fence-commands.ts';
import { hasProvenLease } from '../fencing/lease.ts';
import { unclearContainers } from '../fencing/uncontained-units.ts';
import { withoutRedundant } from '../findings/causes.ts';
import { unprovenStandby } from '../findings/left-faults.ts';
import { isSameFinding } from '../findings/reported.ts';
import { whyNotWritten } from '../findings/settings.ts';
import { poweredOffFinding } from '../plan/switched-off.ts';
import { tooSmallFor, whyNotRunUnits, whyNotTakeOver } from '../primary/candidate.ts';
import { type Failover, policyGuards, temporaryGuards } from '../primary/guards.ts';
import { type Finding, Reason } from '../reasons.ts';
import { doesNotListen, ipConflict, outdatedAddress } from './address-findings.ts';
import {
  controllerOnStandby,
  delaysPrograms,
  lostStandby,
  missingFencing,
  type Place,
} from './fencing-readiness.ts';
import { afterReconnect, loginFindings } from './login-findings.ts';
import { whyNotRehearsed } from './rehearsal-findings.ts';
import { whyNotWarm } from './warm-findings.ts';

type Checks<Input> = (input: Input) => Finding | readonly Finding[] | undefined;

/** Runs a check on the nodes that `isChosen` selects. The node is the default subject of its findings. */
const onNodes =
  (isChosen: (isPrimary: boolean) => boolean) =>
  (check: Checks<Place & Failover>): Checks<Failover> =>
  ({ group, from }) => {
    let all: Finding[] | undefined;
    for (const node of group.nodes) {
      const found = isChosen(node.name === from?.name) ? check({ group, node, from }) : undefined;
      if (found !== undefined)
        all = (all ?? []).concat([found].flat().map((one) => ({ subject: node.name, ...one })));
    }
    return all;
  };

const anyNode = onNodes(() => true);
const anyStandby = onNodes((isPrimary) => !isPrimary);
const thePrimary = onNodes((isPrimary) => isPrimary);

/** Makes a check that stops at the first faulty unit report them all, by rerunning it on a spec with one unit each. */
const eachUnit =
  (check: (group: GroupFacts, node: NodeFacts) => Finding | undefined): Checks<Place> =>
  ({ group, node }) =>
    check(group, node) &&
    group.spec.units.flatMap((unit) => {
      const finding = check({ ...group, spec: { ...group.spec, units: [unit] } }, node);
      return finding === undefined ? [] : { subject: `${node.name}/${unit.name}`, ...finding };
    });

const checkPause: Check<Failover> = ({ group }) =>
  group.spec.paused
    ? worded({
        reason: Reason.Paused,
        fact: 'The group is paused, so no failover would happen.',
        step: say`To resume it, run: ${understudy(group, 'resume')}`,
      })
    : undefined;

const noSuccessor: Checks<Failover> = ({ group, from }) => {
  if (from === undefined) return { reason: Reason.NoPrimaryKnown, message: 'No primary is known.' };
  const findings = othersThan(group.nodes, from).map((node) => {
    const finding =
      poweredOffFinding(node) ??
      whyNotTakeOver({ group, node, from, planned: false }) ??
      notSynced({ group, node, from });
    return finding && { subject: node.name, ...finding };
  });
  return findings.every((finding) => finding !== undefined) ? findings : undefined;
};

function notSynced({ group, node, from }: Place & { readonly from: NodeFacts }): Finding | undefined {
  if (from.primary === undefined || node.inSyncWith === from.name) return undefined;
  const message = `${node.name} is not in sync with ${from.name}.`;
  return whyNotTakeOver({ group, node, from, planned: true }) ?? { reason: Reason.ReplicaLagging, message };
}

const sentinelPresent: Check<Place> = ({ node: { name, data } }) => {
  if (data?.otherAgent !== true) return undefined;
  const message = `A Sentinel watches ${name}, too, so Understudy would not fail over.`;
  return { reason: Reason.OtherFailoverAgent, message };
};

/**
 * A standby with a failing disk takes over only if it has the most data, and stop-writes-on-bgsave-error may block it.
 */
const failingDisk: Check<Place> = ({ group, node }) => {
  const { name, data } = node;
  if (data?.diskFailing !== true) return failedRewrite(group.spec, node);
  const fact = `${name} may refuse writes as a primary.`;
  return worded({ reason: Reason.CandidateDiskFailing, fact }, failedSave(group.spec, node));
};

/** Finds a primary whose watchdog cannot be checked, in a group without programs whose failover relies on the lease. */
const unseenWatchdog: Check<Place> = ({ group: { spec }, node: { name, host, powerFence } }) => {
  if (host.state === 'answers' || host.state === 'none' || leaseSecondsOf(spec) === 0) return undefined;
  if (isDependable(powerFence) || spec.failover.fencing === 'BestEffort') return undefined;
  return worded({
    reason: Reason.OldPrimaryHostSilent,
    fact: `${hostProblem(name, host)}, so nothing shows that its watchdog runs.`,
    why: 'If its machine failed, the failover might wait for an operator.',
  });
};

const unreachableHost: Check<Place> = ({ group, node }) => {
  const { name, host } = node;
  if (host.state === 'answers') return undefined;
  if (group.spec.units.length === 0) return unseenWatchdog({ group, node });
  const message =
    hasProvenLease(node) || isDependable(node.powerFence)
      ? `${hostProblem(name, host)}, so its units can start on another node only after its ${isDependable(node.powerFence) ? 'fence has acted' : 'lease has expired'}.`
      : `${hostProblem(name, host)}, so nothing would prove that its units have stopped there, and they could not start on another node.`;
  return { reason: Reason.OldPrimaryHostSilent, message };
};

/** The host answers, but cannot be used: an unknown host key, a refused login, no sudo. */
const unusableHost: Check<Place & Failover> = ({ group, node, from }) => {
  const { name, host } = node;
  if (host.state !== 'unusable') return undefined;
  const remedy =
    host.refusesKey === true ? 'To set the login up again' : 'To install the present version there';
  const isByInstall = host.refusesKey === true || host.isOutdated === true;
  const isWaitedFor = name !== from?.name && delaysPrograms(group, node);
  return worded({
    reason: Reason.HostUnusable,
    fact: `${name}'s host cannot be used.`,
    why: isWaitedFor ? 'After a failover the programs would wait for it.' : undefined,
    step: isByInstall ? say`${remedy}, run: ${installNode(group, name)}` : undefined,
    // The detail may end with a command, so nothing may follow it.
    more: `The reason: ${host.detail}`,
  });
};

/** The password must work in both directions: each node accepts the group's password, and would use it as a replica. */
const wrongLogin: Check<Place> = ({ group, node: { name, redis } }) => {
  if (redis.state === 'unauthorised') {
    const fact = `Redis on ${name} refuses the group's password.`;
    const step = `Fix spec.redis.auth, or requirepass on ${name}.`;
    return worded({ reason: Reason.LoginWrong, fact, step });
  }
  if (redis.state !== 'answers' || redis.replicationLogin !== 'wrong') return undefined;
  const { passwordRotation } = group.status;
  // During a rotation, all nodes accept the old password until each of them uses the new one.
  if (redis.password === 'former') return undefined;
  if (passwordRotation !== undefined && passwordRotation.formerUntil === undefined) return undefined;
  const fact = `${name} has a missing or wrong masterauth or masteruser and could not replicate from another primary.`;
  const why = 'The controller sets the right one.';
  const step = `If this lasts, allow the controller's Redis user CONFIG SET on ${name}.`;
  return worded({ reason: Reason.LoginWrong, fact, why, step });
};

/** Finds Redis commands that an ACL denies or `rename-command` hides. Otherwise only a failover would reveal them. */
function missingCommand({ group: { spec }, node }: Place): Finding | undefined {
  const { name, data } = node;
  const { deniedCommands = [], renamedCommands = [] } = data ?? {};
  const reason = Reason.CommandDenied;
  if (renamedCommands.length > 0) {
    const fact = `${name}'s redis.conf renames ${renamedCommands.join(', ')}: a failover would fail there.`;
    const step = 'Remove those rename-command lines and restart Redis.';
    return worded({ reason, fact, step });
  }
  if (deniedCommands.length === 0) return undefined;
  const command = grantCommand(spec, node, deniedCommands);
  const fact = `The Redis user ${groupUser(spec)} may not run ${deniedCommands.join(', ')} on ${name}.`;
  const why = 'A failover would fail there.';
  const step = say`To allow it, run on ${name}: ${command}`;
  const more = keepInAcl;
  return worded({ reason, fact, why, step, more });
}

/** A missing unit is a finding per unit; the other reasons concern the whole node. */
const cannotRunUnits: Checks<Place> = (place) => {
  const finding = whyNotRunUnits(place.group, place.node);
  return finding?.reason === Reason.CandidateUnitMissing ? eachUnit(whyNotRunUnits)(place) : finding;
};

/** Finds a standby whose last switchover was rolled back because a program exited. A failover would not roll back. */
const programsFail: Check<Place> = ({ group, node: { name } }) => {
  const attempt = group.status.failedAttempt;
  if (attempt?.to !== name || attempt.reason !== Reason.UnitsNotRunning) return undefined;
  const isOld = group.now - instantOf(group.wall, attempt.time) > recoveredMs;
  // Excuse a single failure if a signal killed the program, or if its cause is unknown and it is `recoveredMs` old.
  if (attempt.count === 1 && (attempt.unitResult === undefined ? isOld : attempt.unitResult === 'signal'))
    return undefined;
  return worded({
    reason: Reason.UnitsNotRunning,
    fact: `The programs would not all run on ${name}: the last switchover there was rolled back.`,
    why: attempt,
    step: say`To show that they do, run: ${understudy(group, 'switchover', name)}`,
  });
};

const enabledAtBoot: Checks<Place> = ({ node: { name, host } }) => {
  const enabled = host.state === 'answers' ? host.units.filter((seen) => seen.enabledAtBoot) : [];
  if (enabled.length === 0) return undefined;
  return enabled.map((unit) =>
    worded({
      reason: Reason.UnitEnabledAtBoot,
      subject: `${name}/${unit.name}`,
      fact: `${unit.name} is enabled at boot on ${name}.`,
      why: 'After a reboot, systemd would try to start it even on a standby.',
      step: say`Run there: ${runOn(name, 'systemctl', 'disable', unit.name)}`,
    }),
  );
};

/**
 * Finds a disk too full for the snapshot that preserves diverged data before a resync. It needs about `used_memory`.
 */
const lacksDiskSpace: Check<Place> = ({ node: { name, host, data } }) => {
  if (host.state !== 'answers' || host.freeDiskBytes === undefined || data === undefined) return undefined;
  if (host.freeDiskBytes >= data.usedMemoryBytes) return undefined;
  // The message has no figures: they change all the time, and status would be written each time.
  const fact = `${name} has less disk free than its data takes in memory.`;
  const why = 'After a failover its diverged data could not be copied aside.';
  const step = 'Free space there.';
  return worded({ reason: Reason.NoRoomForCopy, fact, why, step });
};

const fullRun: Check<Place> = ({ node: { name, host } }) => {
  if (host.state !== 'answers' || host.isRunFull !== true) return undefined;
  const fact = `/run on ${name} is out of space or inodes.`;
  const why = 'systemd may fail to start programs there, and a shutdown would not wait for a switchover.';
  const step = `Free space in /run, or drain ${name} and reboot it.`;
  return worded({ reason: Reason.RunDirectoryFull, fact, why, step });
};

const cannotPreserve: Check<Place> = ({ group, node: { name, host, data } }) => {
  if (host.state !== 'answers' || host.dataNotSetUp === undefined) return undefined;
  // A Redis that is starting has not changed to its data folder yet.
  if (data === undefined || host.redisUnit?.state === 'starting') return undefined;
  const fact = `${name} keeps its data in ${host.dataNotSetUp}, which is not set up.`;
  const why =
    'After a failover its diverged data could not be copied aside, and it could not become a replica.';
  const step = say`To set it up, run: ${installNode(group, name)}`;
  return worded({ reason: Reason.PreserveImpossible, fact, why, step });
};

/** Finds a Redis that systemd restarts. Without the resync guard, that restart races against the failover. */
const restartsItself: Check<Place> = ({ group, node: { name, host } }) => {
  const unit = host.state === 'answers' ? host.redisUnit : undefined;
  if (unit?.restartsItself !== true || !group.nodes.some(cannotAdmit)) return undefined;
  const fact = `${unit.name} on ${name} restarts by itself.`;
  const why = 'After a crash it may come back with an old snapshot before another node takes over.';
  const step = 'Set Restart=no for it, or grant the permissions that the condition ResyncGuarded names.';
  return worded({ reason: Reason.RedisRestartsItself, fact, why, step });
};

const outsideUnit: Check<Place> = ({ group, node }) => {
  const { name, runsOutsideUnit, spec } = node;
  if (!runsOutsideUnit) return undefined;
  const unit = redisUnitOf(group.spec, name);
  const reason = Reason.RedisOutsideUnit;
  if (spec?.local !== undefined)
    return worded({
      reason,
      fact: `Redis on ${name} runs, but there is no record of its start in ${spec.local.directory}.`,
      why: 'The controller cannot tell whether it has ended, or stop it when it hangs.',
      // Any other node may hold the only copy of some data.
      step: 'Restart it only while it is a standby in sync.',
    });
  return worded({
    reason,
    fact: `Redis on ${name} runs, but not as ${unit}.`,
    why: 'Its host cannot tell whether it has ended, or stop it when it hangs.',
    step: 'Name the unit that runs it in spec.redis.unit, or for this node alone in spec.nodes[].redis.unit.',
  });
};

/**
 * Reports that new logins fail, but only if a failover would meet a new obstacle once the open connections were lost.
 */
const failingLogins: Checks<Failover> = ({ group, from }) => {
  const { failedLogins, ...reports } = group.reports;
  if (failedLogins === undefined) return undefined;
  // An unusable primary is never judged dead (primary/analysis.ts), so that alone would prevent a failover.
  if (from !== undefined && failedLogins[from.name]?.redis?.state === 'unusable') return loginFindings(group);
  const obstaclesNow = everyObstacle({ ...group, reports }, from);
  const reconnected = afterReconnect(group);
  const obstaclesLater = everyObstacle(reconnected, from && nodeOf(reconnected, from.name));
  const isWorse = obstaclesLater.some((one) => !obstaclesNow.some((other) => isSameFinding(one, other)));
  return isWorse ? loginFindings(group) : undefined;
};

/** In order of importance. */
const checks: readonly Checks<Failover>[] = [
  checkPause,
  ...policyGuards,
  noSuccessor,
  anyNode(sentinelPresent),
  anyNode(({ group, node }) => pendingPowerOff(group, node)),
  anyStandby(failingDisk),
  anyNode(unusableHost),
  thePrimary(unreachableHost),
  anyNode(wrongLogin),
  anyNode(missingCommand),
  anyNode(({ group, node }) => whyNotWritten(node, group.status)),
  anyStandby(({ group, node, from }) => from && tooSmallFor(node, from, group)),
  thePrimary((place) => (needsStopProof(place.group.spec) ? missingFencing(place) : undefined)),
  thePrimary(controllerOnStandby),
  outdatedAddress,
  ({ group }) => firstAmong(group.nodes, (node) => ipConflict({ group, node })),
  doesNotListen,
  ...temporaryGuards,
  anyStandby(cannotRunUnits),
  thePrimary(({ node }) => unclearContainers(node)),
  anyStandby(eachUnit(whyNotRehearsed)),
  anyStandby(eachUnit(whyNotWarm)),
  anyStandby((place) => programsFail(place) ?? unprovenStandby(place.group, place.node)),
  anyNode(enabledAtBoot),
  anyNode(lacksDiskSpace),
  anyNode(fullRun),
  anyNode(cannotPreserve),
  anyNode(outsideUnit),
  thePrimary(restartsItself),
  anyStandby(lostStandby),
  failingLogins,
  // Listed last because such a group may do without fencing permanently, and that must not hide a new obstacle.
  thePrimary((place) => (needsStopProof(place.group.spec) ? undefined : missingFencing(place))),
];

export function everyObstacle(group: GroupFacts, from: NodeFacts | undefined): readonly Finding[] {
  let all: readonly Finding[] = [];
  for (const check of checks) {
    const found = check({ group, from });
    if (found !== undefined) all = all.concat(found);
  }
  return withoutRedundant(all);
}
