import type { ReportedFinding, Severity } from '../../../crd/status/finding-status.ts';
import type { Status } from '../../../crd/status.ts';
import { runOn, say, theController } from '../../../reconcilers/facts/advice.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { agreedWall, onWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { worded } from '../../../reconcilers/facts/wording.ts';
import { currentStatus, recordedFindings } from '../../../reconcilers/findings/current.ts';
import { sortedFindings, toReportedFinding } from '../../../reconcilers/findings/reported.ts';
import { type Advice, Reason } from '../../../reconcilers/reasons.ts';
import { isChangeInProgress } from '../../../reconcilers/report/primary-as-requested.ts';
import type { RecordedStatus } from '../../ports/group-access.ts';
import type { GroupView, LastRecord } from './group-view.ts';

/** What is wrong with a group. Headline, exit codes, `status`, `doctor`, `rehearse` and the web UI show only this. */
export interface GroupHealth extends Pick<Status, 'currentPrimary' | 'transition' | 'conditions'> {
  readonly findings: readonly ReportedFinding[];
}

/** Combines a fresh probe, the stored status and the state of the controller into the group's health. */
export function healthOf(view: GroupView): GroupHealth {
  const { recorded, decision, situation, controllerRunning, isOwnPass } = view;
  const now = onWall(situation.wall, situation.now);
  const isRecordNeeded = controllerRunning && isOwnPass !== true;
  const status = isRecordNeeded ? currentStatus(recorded, decision.status, now) : decision.status;
  const unrecorded = [...controllerFindings(view), ...storeFindings(view.recordProblem, view.leaderProblem)];
  const health = healthFrom(status, unrecorded, now);
  // Use the stored transition: the one in a CLI command's own decision may never be carried out.
  const { transition } = recorded;
  const findings = health.findings.filter((one) => transition !== undefined || !isChangeInProgress(one));
  return { ...health, findings, transition };
}

/** Like `healthOf`, but from the recorded status alone, without a probe. */
export const recordedHealth = (record: LastRecord, now: number): GroupHealth =>
  healthFrom(record.status, record.controllerRunning ? [] : [noController(record.controllerAdvice)], now);

/** `unrecorded`: the findings that status cannot hold, because they are about the controller or the store itself. */
function healthFrom(status: Status, unrecorded: readonly ReportedFinding[], now: number): GroupHealth {
  const conditions = (status.conditions ?? []).map((condition) => {
    const cause = unrecorded.find((one) => one.condition === condition.type);
    return cause === undefined || condition.status !== 'True'
      ? condition
      : { ...condition, status: 'False' as const, reason: cause.reason, message: cause.message };
  });
  const findings = sortedFindings([...unrecorded, ...recordedFindings(status, now, agreedWall)]);
  return { currentPrimary: status.currentPrimary, conditions, findings };
}

/** Whether the group is Ready and has no critical finding. This decides the exit code of `status`. */
export const isReady = ({ conditions, findings = [] }: Partial<GroupHealth> | Status): boolean =>
  isTrue({ conditions }, 'Ready') && findings.every(({ severity }) => severity !== 'critical');

const noFailover = (reason: Reason, advice: Advice, severity: Severity = 'critical'): ReportedFinding =>
  toReportedFinding({}, { reason, severity, condition: 'FailoverReady', ...advice });

const noController = ({ absent, start, isStuck }: LastRecord['controllerAdvice']): ReportedFinding =>
  noFailover(
    isStuck === true ? Reason.ControllerStuck : Reason.NoController,
    worded({ fact: `${absent}, so there is no failover.` }, start),
  );

/** Returns a finding if no controller manages this document, or if several do. */
export function controllerFindings(view: GroupView): ReportedFinding[] {
  const { controllerRunning, controllers, document, situation } = view;
  if (controllers.length > 1) {
    const advice = worded({
      fact: `Several controllers manage this group, from ${controllers.join(' and ')}.`,
      why: 'They work against each other.',
      step: say`Keep one, and stop the others with: ${runOn(theController, 'systemctl', 'stop', 'understudy')}`,
    });
    return [noFailover(Reason.OtherController, advice)];
  }
  if (controllerRunning) return [];
  if (controllers.length === 1 && view.recordProblem !== undefined) {
    const advice = say`A controller is connected, but its record cannot be read from here, so a failover may not be possible.`;
    return [noFailover(Reason.NoController, advice)];
  }
  if (controllers.length === 1) {
    const fact = `This group is managed by the controller at ${controllers[0]}, which uses another file.`;
    const step = 'Run commands on that machine, with that file.';
    return [
      toReportedFinding({}, worded({ reason: Reason.ControllerElsewhere, condition: 'Ready', fact, step })),
    ];
  }
  const { absent, start, isStuck } = document.controllerAdvice;
  // A controller on another machine is seen by its connections to Redis.
  if (isStuck === true || situation.observation.nodes.some(({ redis }) => redis.state === 'answers'))
    return [noController(document.controllerAdvice)];
  const why = 'One may run elsewhere, but no Redis answers, so this command cannot tell.';
  const advice = worded({ fact: `${absent}.`, why }, start);
  return [noFailover(Reason.NoController, advice)];
}

/** Returns findings if the stored status cannot be read, or the leader cannot keep its lease. */
export const storeFindings = (
  problem: RecordedStatus['problem'],
  leaderProblem: RecordedStatus['leaderProblem'],
): ReportedFinding[] => [
  ...(leaderProblem === undefined ? [] : [noFailover(Reason.StoreUnavailable, say`${leaderProblem}`)]),
  ...(problem === undefined ? [] : [noFailover(Reason.RecordUnreadable, say`${problem}`, 'warning')]),
];
