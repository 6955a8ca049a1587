import { type GroupFacts, othersThan } from '../facts/group-facts.ts';
import { unitsOn } from '../facts/observation.ts';
import { isHeld, unitsToRun } from '../facts/programs/held-units.ts';
import { missingUnit } from '../facts/programs/missing-unit.ts';
import { openOutage } from '../facts/situation.ts';
import { instantOf } from '../facts/time/wall-clock.ts';
import { worded, wordingOf } from '../facts/wording.ts';
import { backedUpWrites } from '../findings/backed-up-writes.ts';
import { withCauses } from '../findings/causes.ts';
import { discardedData, preservedSnapshots } from '../findings/diverged-data.ts';
import {
  failedProgramFindings,
  failingSinks,
  operatorRequests,
  splitBrain,
} from '../findings/group-state.ts';
import { undoneChanges } from '../findings/manual-changes.ts';
import { membershipFindings, unreachableDns } from '../findings/membership.ts';
import { missingPasswords } from '../findings/missing-passwords.ts';
import { outdatedScripts, unguardedUnits } from '../findings/node-setup.ts';
import { overlappedPrograms } from '../findings/overlapped-programs.ts';
import { persistenceFindings } from '../findings/persistence.ts';
import { podFindings, unresolvedNames } from '../findings/pods.ts';
import { fenceFindings } from '../findings/power-fences.ts';
import { blockedWrites, redisFindings } from '../findings/redis-limits.ts';
import { criticalGraceMs, type Found, isLatent, type Pass, severityOf } from '../findings/reported.ts';
import { scriptFindings } from '../findings/script-writes.ts';
import { setbackFindings } from '../findings/setbacks.ts';
import { pendingSetting, withheldSettings } from '../findings/settings.ts';
import { strayWriters } from '../findings/stray-writers.ts';
import { unitFault, unitsFinding } from '../plan/programs/unit-placement.ts';
import { ineffectiveActions } from '../plan/repeated-actions.ts';
import { leftOverSettings } from '../plan/settings/removed-settings.ts';
import { poweredOffFinding } from '../plan/switched-off.ts';
import { whyNotTakeOver } from '../primary/candidate.ts';
import { cooldownFindings } from '../primary/cooldown.ts';
import { startAdvice } from '../primary/remedy.ts';
import { type ConditionType, Reason } from '../reasons.ts';
import { outdatedAddress, whyNotReached } from './address-findings.ts';
import { everyObstacle } from './failover-readiness.ts';
import { unprovenWriteFence } from './fencing-readiness.ts';
import { guardFindings } from './guard-findings.ts';
import { whyNotAlive } from './hung-units.ts';
import { loginFindings } from './login-findings.ts';
import { changeInProgress, pausedChange, whyNotAsRequested, withSubject } from './primary-as-requested.ts';
import { programsDown } from './programs-down.ts';
import { withRoutineSteps } from './routine-findings.ts';
import { scheduleWarnings, whyNoBackup, whyNotDrilled } from './schedule-findings.ts';
import { settingsDifferences, tuningDifferences } from './settings-alike.ts';
import { unreadyStandbys } from './standby-findings.ts';
import { unprovenGates } from './warm-findings.ts';

interface Check {
  /**
   * The condition that the findings keep from being True, unless they name another. A group without it skips the check.
   */
  readonly keeps?: ConditionType;
  /**
   * `earlier` holds the findings so far. A message must not have a changing number, or every probe would write status.
   */
  readonly find: (pass: Pass, earlier: readonly Found[]) => Found | readonly Found[] | undefined;
}

/** Every check, the most important first. Where several report the same fault, the first one gives the message. */
const checks: readonly Check[] = [
  { find: ({ group }) => operatorRequests(group) },
  { find: ({ group }) => unresolvedNames(group) ?? unreachableDns(group) },
  { keeps: 'PrimaryAvailable', find: primaryFaults },
  { keeps: 'UnitsPlaced', find: unitFaults },
  { keeps: 'UnitsPlaced', find: programsDown },
  { keeps: 'ProgramsAlive', find: ({ group, primary }) => primary && whyNotAlive(group, primary) },
  { keeps: 'FailoverReady', find: ({ group, primary }) => everyObstacle(group, primary) },
  { keeps: 'FailoverReady', find: stuckFailover },
  {
    keeps: 'FailoverReady',
    find: ({ group, primary }) => primary && unprovenWriteFence({ group, node: primary }),
  },
  { keeps: 'SettingsAlike', find: ({ group, primary }) => settingsDifferences(group, primary) },
  { keeps: 'ResyncGuarded', find: ({ group }) => guardFindings(group) },
  { keeps: 'DrillsPass', find: ({ group }) => whyNotDrilled(group) },
  { keeps: 'BackupsGood', find: ({ group }) => whyNoBackup(group) },
  { find: ({ group }) => scheduleWarnings(group) },
  { keeps: 'NotificationsDelivered', find: ({ group }) => failingSinks(group) },
  { keeps: 'ReplicaInSync', find: replicasOutOfSync },
  { keeps: 'PrimaryAsRequested', find: whyNotAsRequested },
  { keeps: 'Ready', find: (pass) => overriding(pausedChange(pass)) },
  // An old CRD is not urgent, since everything still works.
  { keeps: 'Ready', find: ({ group: { problem } }) => (isOldCrd(problem) ? [] : overriding(problem)) },
  { keeps: 'Ready', find: (pass) => withSubject(pass, pass.plan.blocked) },
  { keeps: 'Ready', find: ({ group, primary }) => blockedWrites(group, primary) },
  { find: ({ group, primary }) => redisFindings(group, primary) },
  { find: unreadyStandbys },
  { find: ({ group, primary }) => primary && unprovenGates(group, primary) },
  { find: ({ group }) => loginFindings(group) },
  { find: ({ group }) => missingPasswords(group) },
  { find: ({ group }) => persistenceFindings(group) },
  { find: ({ group }) => setbackFindings(group) },
  { find: ({ group, primary }) => splitBrain(group, primary) },
  { find: ({ group, primary }) => failedProgramFindings(group, primary) },
  { find: ({ group }) => fenceFindings(group) },
  { find: ({ group }) => membershipFindings(group) },
  { find: podFindings },
  { find: ({ group }) => strayWriters(group) },
  { find: ({ group }) => unguardedUnits(group) },
  { find: ({ group }) => outdatedScripts(group) },
  { find: ({ group }) => withheldSettings(group) },
  { find: ({ group }) => leftOverSettings(group) },
  { find: ({ group, primary }) => tuningDifferences(group, primary) },
  { find: ({ group }) => cooldownFindings(group) },
  { find: ({ group }) => preservedSnapshots(group) },
  { find: ({ group }) => backedUpWrites(group) },
  { find: discardedData },
  { find: ({ group }) => overlappedPrograms(group) },
  { find: ({ group, plan }) => undoneChanges(group, plan.actions) },
  { find: ({ group }) => ineffectiveActions(group) },
  { find: ({ group }) => scriptFindings(group) },
  { keeps: 'Ready', find: ({ group, primary }) => primary && whyNotReached(group, primary) },
  { keeps: 'Ready', find: (pass, earlier) => (earlier.some(blocksReady) ? [] : changeInProgress(pass)) },
  { keeps: 'Ready', find: ({ group: { problem } }) => (isOldCrd(problem) ? problem : []) },
  { keeps: 'Ready', find: (pass, earlier) => (earlier.some(blocksReady) ? [] : pendingSetting(pass)) },
];

/** Runs the checks and returns their findings. A fault that affects several conditions appears once for each. */
export function findingList(pass: Pass, conditions: readonly ConditionType[]): Found[] {
  const found: Found[] = [];
  for (const { keeps, find } of checks) {
    const result = keeps === undefined || conditions.includes(keeps) ? find(pass, found) : undefined;
    if (result === undefined) continue;
    for (const one of 'reason' in result ? [result] : result)
      found.push({ ...one, condition: one.condition ?? keeps ?? (isOutage(one) ? 'Ready' : undefined) });
  }
  return withCauses(withRoutineSteps(pass, found).concat(pass.group.reports.findings ?? []));
}

/** The conditions that Ready requires, most important first: stopped programs are worse than a missing standby. */
export const partsOfReady = ['PrimaryAvailable', 'UnitsPlaced', 'ReplicaInSync', 'ProgramsAlive'] as const;

const blocksReady = ({ condition, isUncertain }: Found): boolean =>
  condition === 'Ready' || (isUncertain !== true && partsOfReady.some((part) => part === condition));

/**
 * True if the finding is critical, and neither past nor latent. It then blocks Ready, unless it has another condition.
 */
const isOutage = (found: Found): boolean =>
  severityOf(found) === 'critical' && found.until === undefined && !isLatent(found);

/** Makes the finding the reason of the Ready condition, even if the primary is down. */
const overriding = (found: Found | undefined): Found | undefined => found && { ...found, overrides: true };

const isOldCrd = (problem: Found | undefined): boolean => problem?.reason === Reason.CrdTooOld;

/**
 * Returns the findings for PrimaryAvailable: the primary's fault, followed by the reason why no other node takes over.
 */
function primaryFaults(pass: Pass): Found | Found[] {
  const { group, verdict, primary, plan } = pass;
  const { analysis } = verdict;
  if (analysis?.verdict === 'alive' && analysis.reason !== Reason.PrimaryDiskFailing) return [];
  const blocked = withSubject(pass, plan.blocked ?? verdict.blocked);
  if (analysis === undefined || primary === undefined)
    return { reason: Reason.NoPrimaryKnown, message: 'No primary is known.', ...blocked, isUncertain: true };
  const { reason } = analysis;
  const isUncertain = reason === Reason.PrimaryIsolatedFromController;
  const fault = worded({ reason, subject: primary.name, isUncertain, ...wordingOf(analysis) });
  if (blocked === undefined || blocked.reason === reason)
    return { subject: primary.name, isUncertain, ...(blocked ?? fault) };
  if (blocked.reason !== Reason.NoEligibleCandidate) return [fault, { ...blocked, isUncertain }];
  const fact = `No node can take over from ${primary.name}.`;
  const summary = worded({ fact }, startAdvice(group, primary, verdict.remedy));
  return [fault, { ...blocked, summary }];
}

/** Obstacles to a failover that end by themselves, or when the primary dies. */
const temporaryReasons: readonly Reason[] = [
  Reason.PrimaryNotAnswering,
  Reason.PrimaryIsolatedFromController,
  Reason.PrimaryBlocked,
  Reason.PreservingData,
];

/** Fails FailoverReady while a needed failover is blocked indefinitely, for a reason that no earlier check found. */
function stuckFailover(pass: Pass, earlier: readonly Found[]): Found | undefined {
  const { verdict, plan } = pass;
  const blocked = plan.blocked ?? verdict.blocked;
  if (verdict.settled || blocked === undefined || temporaryReasons.includes(blocked.reason)) return undefined;
  const hasDeadline = (plan.blocked === undefined ? verdict.decidesInMs : plan.retryInMs) !== undefined;
  const isForeseen = earlier.some(({ condition }) => condition === 'FailoverReady');
  return hasDeadline || isForeseen ? undefined : withSubject(pass, blocked);
}

/** Returns the main fault of the primary's programs, then a finding for each failing program that it does not name. */
function unitFaults({ group, verdict, primary, plan }: Pass): Found[] {
  if (group.spec.units.length === 0 || primary === undefined || !verdict.settled) return [];
  const { host, name } = primary;
  const fault = plan.unitsBlocked ?? unitsFinding(group, primary) ?? missingUnit(unitsToRun(group), primary);
  if (fault === undefined) return [];
  const first =
    outdatedAddress({ group }) ??
    (fault.reason === Reason.UnitsStopping ? slowStop(group, fault) : { ...fault, subject: name });
  const others = unitsOn(host).flatMap((unit) => {
    const finding = isHeld(group, unit.name) ? undefined : unitFault(group, primary, unit);
    return finding === undefined ? [] : { ...finding, subject: `${name}/${unit.name}` };
  });
  // Avoid duplicates: a main fault of UnitsNotRunning covers every program with that reason, any other only the first.
  const withSameReason = others.filter(({ reason }) => reason === first.reason);
  const alreadyNamed = first.reason === Reason.UnitsNotRunning ? withSameReason : withSameReason.slice(0, 1);
  const found = [first, ...others.filter((one) => !alreadyNamed.includes(one))];
  return verdict.change !== undefined && host.state === 'answers' ? found.map(duringMove) : found;
}

/** A move stops the programs, which may exit with any code. `programsDown` reports a long move, or a crash before it. */
const duringMove = (found: Found): Found =>
  found.reason === Reason.UnitsNotRunning ? { ...found, severity: 'info' } : found;

/**
 * Makes UnitsStopping critical once the outage has lasted `criticalGraceMs`: no program starts until the stop is over.
 */
function slowStop({ status, now, wall }: GroupFacts, stop: Found): Found {
  const outage = openOutage(status);
  return outage !== undefined && now - instantOf(wall, outage.startTime) >= criticalGraceMs
    ? { ...stop, severity: 'critical' }
    : stop;
}

function replicasOutOfSync({ group, primary, plan }: Pass): Found[] {
  if (primary?.primary === undefined) return [];
  return othersThan(group.nodes, primary)
    .filter(({ inSyncWith }) => inSyncWith !== primary.name)
    .map((node) => ({
      subject: node.name,
      ...(plan.notFollowing?.[node.name] ??
        poweredOffFinding(node) ??
        whyNotTakeOver({ group, node, from: primary, planned: true }) ?? {
          reason: Reason.ReplicaLagging,
          message: `${node.name} is not in sync yet.`,
        }),
    }));
}
