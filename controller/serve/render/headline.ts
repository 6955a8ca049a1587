import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { forCount, plural } from '../../../crd/plural.ts';
import { isAddressUnit } from '../../../crd/spec/address-spec.ts';
import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import { joined, say } from '../../../reconcilers/facts/advice.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { type Advice, hasMoved, Reason } from '../../../reconcilers/reasons.ts';
import { formatAgo } from '../../../reconcilers/report/quantities.ts';
import { causeOf, type GroupHealth } from './conditions.ts';

export interface Headline {
  readonly level: 'good' | 'warn' | 'bad';
  /** The group's state, then the operator's next step, if any. A finding used here is left out of the list of findings. */
  readonly text: Advice;
}

/** The top of `status` and the web UI: a line per blocker (a pause, a controller or store problem), then the state. */
export function headlines(health: GroupHealth, spec: FailoverGroupSpec, now: number): readonly Headline[] {
  const blockers = health.findings.filter(
    (one) => health.unrecorded.includes(one) || one.reason === Reason.Paused,
  );
  const critical = health.findings.filter((one) => isCritical(one) && !blockers.includes(one));
  // Show at most two critical findings: enough for a fault and for what blocks its repair.
  const problem = problemOf(health, spec, now, critical.slice(0, 2));
  const summary = summaryOf(health, spec);
  // undefined: the group is healthy. '': it is not, but the blockers already say why. Otherwise the reason to append.
  const caveat = blockers.length > 0 ? '' : caveatOf(health);
  const state: Headline =
    problem !== undefined
      ? { level: critical.length > 0 ? 'bad' : 'warn', text: problem }
      : caveat === undefined
        ? { level: 'good', text: say`Healthy: ${summary}` }
        : { level: 'warn', text: caveat === '' ? say`${summary}` : say`${summary} ${caveat}` };
  return [...blockers.map((text): Headline => ({ level: isCritical(text) ? 'bad' : 'warn', text })), state];
}

const isCritical = ({ severity }: ReportedFinding): boolean => severity === 'critical';

/** The group's main problem. undefined: the requested primary works, its standbys are in sync, and its programs run. */
function problemOf(
  health: GroupHealth,
  spec: FailoverGroupSpec,
  now: number,
  critical: readonly ReportedFinding[],
): Advice | undefined {
  const { currentPrimary: primary, transition, findings, unrecorded } = health;
  const faults = critical.length === 0 ? undefined : joined(critical, '\n');
  if (transition !== undefined) {
    const { kind, from, to, startTime } = transition;
    const change = `${kind}${from === undefined ? '' : ` from ${from}`} to ${to} in progress, started ${formatAgo(startTime, now)}.`;
    // Add the critical findings, or else a warning that is neither a condition's cause nor a past event (`until`).
    const detail =
      faults ??
      findings.find(({ severity, condition, until }) => severity === 'warning' && !condition && !until);
    return detail === undefined ? say`${change}` : say`${change} ${detail}`;
  }
  const cause = faults ?? causeOf(health, 'Ready');
  if (primary === undefined || !isTrue(health, 'PrimaryAvailable')) return cause ?? say`No primary is known.`;
  if (cause !== undefined && !unrecorded.some((one) => one === cause))
    return say`${primary} is primary. ${cause}`;
  const unmet = causeOf(health, 'PrimaryAsRequested');
  if (unmet === undefined || findings.some((one) => one === unmet && one.acknowledged)) return undefined;
  if ('reason' in unmet && hasMoved(unmet.reason)) return unmet;
  return say`${primary} is primary${spec.primary === primary ? '' : `, but ${spec.primary} was requested`}. ${unmet}`;
}

function summaryOf({ currentPrimary: primary, findings }: GroupHealth, spec: FailoverGroupSpec): string {
  const standbys = spec.nodes.map(({ name }) => name).filter((name) => name !== primary);
  const sync = `${standbys.join(', ')} ${forCount(standbys.length, 'is', 'are')} in sync`;
  const programs = spec.units.filter(({ name }) => !isAddressUnit(name));
  const running = programs.filter(
    ({ name }) => !findings.some(({ reason, subject }) => reason === Reason.UnitHeld && subject === name),
  ).length;
  const units =
    programs.length === 0
      ? ''
      : `, ${plural(running, 'program')} ${forCount(running, 'runs', 'run')} on ${primary}`;
  const vip = spec.address === undefined ? '' : ` ${spec.address.ip.replace(/\/.*/, '')} leads there.`;
  return `${primary} is primary, ${sync}${units}.${vip}`;
}

/** Why a working group is not called healthy: it could not fail over, or it has warnings. undefined: it is healthy. */
function caveatOf({ findings }: GroupHealth): Advice | undefined {
  // Ignore acknowledged findings, except a pending power-off: that node may go off at any moment.
  const open = findings.filter(
    ({ acknowledged, reason }) => acknowledged !== true || reason === Reason.PowerOffPending,
  );
  const obstacle = open.find(({ condition }) => condition === 'FailoverReady');
  if (obstacle !== undefined) return say`Not ready for a failover: ${obstacle}`;
  const reasons = new Set(open.filter(({ severity }) => severity === 'warning').map(({ reason }) => reason));
  return reasons.size === 0 ? undefined : say`Needs attention: ${[...reasons].join(', ')}.`;
}
