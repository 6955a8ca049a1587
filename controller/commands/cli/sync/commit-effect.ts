/** Reads from status whether a commit has taken effect in a group: its primary, and then its programs. */
import { failbackAnnotation } from '../../../../crd/annotations.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import type { ReportedFinding } from '../../../../crd/status/finding-status.ts';
import type { Status } from '../../../../crd/status.ts';
import { conditionOf, isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { longWindowWait, moveVerdict } from '../../operations/move-verdict.ts';
import { type CommandOutcome, done, failed, refused } from '../outcome.ts';

/** The outcome as far as the primary is concerned, or undefined while it moves. */
export function primaryEffect(status: Status, group: FailoverGroup): CommandOutcome | undefined {
  const {
    findings = [],
    currentPrimary,
    lastRequestedPrimary,
    transition,
    failedAttempt,
    epoch = 0,
  } = status;
  const { primary, paused } = group.spec;
  const unconnected = findings.find(({ reason }) => reason === Reason.Unconnected);
  if (unconnected !== undefined) return failed(unconnected.message, { reason: unconnected.reason });
  const notes = findings
    .filter(({ reason }) => reason === Reason.DiffersFromGit)
    .map(({ message }) => message);
  const inForce = (...lines: string[]): CommandOutcome => done([...lines, ...notes].join('\n'));
  if (paused) return inForce('In force. The group is paused, so nothing changes until it resumes.');
  const wait = longWindowWait(status, group.spec, 0);
  if (wait !== undefined) return inForce(`In force. ${primaryText(status)} ${wait}`);
  const isElsewhere = currentPrimary !== primary;
  const asksFailback = isElsewhere && group.metadata.annotations?.[failbackAnnotation] === String(epoch);
  const isAnswered = lastRequestedPrimary === primary && !asksFailback;
  if (isAnswered && transition === undefined && failedAttempt?.to !== primary)
    return inForce(
      `In force. ${primaryText(status)}`,
      ...(isElsewhere && notes.length === 0 ? [failbackHint(primary, epoch)] : []),
    );
  const verdict = moveVerdict({ epoch }, status, primary);
  if (verdict === undefined || verdict.kind === 'done')
    return verdict && inForce(`In force. ${primary} is primary.`);
  const { kind, reason, message } = verdict;
  const text = `${primary} has not become primary${kind === 'refused' ? ', but will as soon as it can' : ''}. ${message}`;
  return (kind === 'refused' ? refused : failed)(text, { outcome: kind, reason });
}

function primaryText(status: Status): string {
  const available = conditionOf(status, 'PrimaryAvailable');
  return available?.status === 'False' ? available.message : `${status.currentPrimary} is primary.`;
}

const failbackHint = (primary: string, epoch: number): string =>
  `To fail back to ${primary}, commit this annotation: ${failbackAnnotation}: "${epoch}"`;

/** Findings that keep a program from running on some node, until somebody changes that node. */
const lastingReasons: readonly string[] = [
  Reason.UnitNotSetUp,
  Reason.CandidateUnitMissing,
  Reason.UnitRunsOnce,
];

/** Programs that are down for these reasons are expected to start without help. */
const passingReasons: readonly string[] = [Reason.UnitsStarting, Reason.UnitsStopping, Reason.UnitsMisplaced];

/**
 * How long (ms) programs may be down for another reason. The controller first logs in to the hosts, and starts them.
 */
const startMs = 20_000;

/** An outdated script or a lost guard has the same remedy, but no commit causes it. */
const asksForSetup = ({ reason, remedies = [] }: ReportedFinding): boolean =>
  !['script', Reason.UnitUnguarded, Reason.ProgramNotListed].includes(reason) &&
  remedies.some(
    ({ args: [, command, verb] }) => command === 'setup' || (command === 'node' && verb === 'install'),
  );

/** Judges the programs over a series of statuses. */
export class ProgramWatch {
  /** When (ms) the programs were first seen in their present state. */
  #since: { readonly state: 'placed' | 'passing' | 'down'; readonly at: number } | undefined;

  /**
   * Returns `true` once every program runs and has done so for `trialMs`, an outcome if one cannot, and otherwise
   * what it waits for.
   */
  note(status: Status, trialMs: number, now: number): true | CommandOutcome | string {
    const open = (status.findings ?? []).filter(({ acknowledged }) => acknowledged !== true);
    const setup = open.find(asksForSetup);
    if (setup !== undefined)
      return refused(`The commit is stored, but the nodes need setup. ${setup.message}`, {
        reason: setup.reason,
        needsSetup: true,
      });
    const placed = conditionOf(status, 'UnitsPlaced');
    const isPassing = passingReasons.includes(placed?.reason ?? '');
    const state = isTrue(status, 'UnitsPlaced') ? 'placed' : isPassing ? 'passing' : 'down';
    if (this.#since?.state !== state) this.#since = { state, at: now };
    const lastedMs = now - this.#since.at;
    const fault =
      open.find(({ reason }) => lastingReasons.includes(reason)) ??
      (state === 'down' && lastedMs >= startMs ? placed : undefined);
    if (fault !== undefined)
      return failed(`The commit is stored, but a program cannot run. ${fault.message}`, {
        reason: fault.reason,
      });
    if (state === 'placed') return lastedMs >= trialMs || 'checking that the new programs keep running';
    return `waiting: ${placed?.message ?? 'The programs have not started yet.'}`;
  }
}
