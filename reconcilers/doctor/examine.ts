import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import { type Found, isAcknowledged, underCauses } from '../findings/reported.ts';
import { type Finding, Reason, traitsOf } from '../reasons.ts';
import { rewriteFindings } from './config-leftovers.ts';
import { containerFindings } from './container-checks.ts';
import {
  asDoctorFinding,
  byUrgency,
  type DoctorFinding,
  faultOf,
  type WithFix,
  withDefaults,
} from './doctor-finding.ts';
import type { ExaminedGroup } from './examined-group.ts';
import { fenceQueryFindings, isOutdatedFailure } from './fence-checks.ts';
import { groupFindings } from './group-checks.ts';
import { machineFindings } from './machine-checks.ts';
import { redisFindings } from './redis-checks.ts';

/**
 * The result of `understudy doctor`. Each finding, from status or doctor's checks, is in one of the first three lists.
 */
export interface Examination {
  /** The findings that need fixing, the most urgent first. */
  readonly ailments: readonly DoctorFinding[];
  readonly notes: readonly DoctorFinding[];
  readonly acknowledged: readonly DoctorFinding[];
  /** The list that status shows. */
  readonly findings: readonly ReportedFinding[];
}

/** True for an `info` finding that needs no fix: it blocks no failover, and its reason is not marked `failsDoctor`. */
const isNote = ({ severity, reason, condition }: ReportedFinding): boolean =>
  severity === 'info' && condition !== 'FailoverReady' && traitsOf(reason).failsDoctor !== true;

/** Sorts findings into the lists. Doctor's more detailed ones replace those of status on the same fault and subject. */
export function examination(
  findings: readonly ReportedFinding[],
  fromDoctor: readonly WithFix<ReportedFinding>[] = [],
): Examination {
  const fromStatus = findings.filter(
    ({ reason, subject }) =>
      !fromDoctor.some((one) => faultOf(one.reason) === reason && one.subject === subject),
  );
  const lists = Object.groupBy(underCauses([...fromStatus, ...fromDoctor]), (one) =>
    one.acknowledged === true ? 'acknowledged' : isNote(one) ? 'notes' : 'ailments',
  );
  return {
    ailments: (lists.ailments ?? []).map(asDoctorFinding).sort(byUrgency),
    notes: (lists.notes ?? []).map(asDoctorFinding),
    acknowledged: (lists.acknowledged ?? []).map(asDoctorFinding),
    findings,
  };
}

/** Adds the end of each stopped program's log to the finding that names them. */
const withLogs = (findings: readonly ReportedFinding[], { nodes }: ExaminedGroup): Found[] =>
  nodes.flatMap(({ facts: { name }, logs }) => {
    const notRunning = findings.find(
      ({ reason, subject }) => reason === Reason.UnitsNotRunning && subject === name,
    );
    const tails = Object.entries(logs)
      .filter(([, lines]) => lines.length > 0)
      .map(([unit, lines]) => [`The log of ${unit} ends with:`, ...lines].join('\n  '));
    if (notRunning === undefined || Object.keys(logs).length === 0) return [];
    return { ...notRunning, reason: 'program', message: [notRunning.message, ...tails].join('\n') };
  });

/** Adds the output of the failed checks to their finding. Status lacks it, since it may hold a secret. */
function withCheckLogs(findings: readonly ReportedFinding[], { nodes }: ExaminedGroup): Found[] {
  const failed = findings.find(({ reason }) => reason === Reason.CheckFailed);
  const tails = nodes.flatMap(({ facts: { name }, checkLogs = {} }) =>
    Object.entries(checkLogs).map(([unit, log]) => `The log of ${unit} on ${name} ends with:\n  ${log}`),
  );
  if (failed === undefined || tails.length === 0) return [];
  return [{ ...failed, reason: Reason.CheckFailed, message: [failed.message, ...tails].join('\n') }];
}

/** Runs doctor's checks, and merges them with the `findings` of status. `more`: the results of checks that need I/O. */
export function examine(
  examined: ExaminedGroup,
  findings: readonly ReportedFinding[],
  more: readonly Finding[] = [],
): Examination {
  const checks = [
    groupFindings,
    fenceQueryFindings,
    machineFindings,
    containerFindings,
    redisFindings,
    rewriteFindings,
  ];
  const oldFenceFailures = findings.filter((finding) => isOutdatedFailure(finding, examined));
  const fromDoctor = [
    ...withLogs(findings, examined),
    ...withCheckLogs(findings, examined),
    ...checks.flatMap((check) => check(examined, findings)),
    ...more,
  ].map((one) => {
    const finding = withDefaults(one);
    // Doctor's newer query of a power fence replaces `FenceFailing`. It is as urgent, and either name acknowledges it.
    const superseded =
      one.reason === 'fence' ? oldFenceFailures.find(({ subject }) => subject === one.subject) : undefined;
    const acknowledged =
      superseded?.acknowledged === true ||
      isAcknowledged(examined.group.spec, { ...finding, reason: faultOf(one.reason) });
    return { ...finding, ...(superseded?.condition && { condition: superseded.condition }), acknowledged };
  });
  const current = findings.filter((finding) => !oldFenceFailures.includes(finding));
  return { ...examination(current, fromDoctor), findings };
}
