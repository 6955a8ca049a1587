import type { Status } from '../../../../crd/status.ts';
import { isTrue } from '../../../../reconcilers/facts/condition-of.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { unreadyReasons } from '../../../../reconcilers/primary/standby-readiness.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { describeChange } from '../../../../reconcilers/report/change-lines.ts';
import { formatTime } from '../../../../reconcilers/report/quantities.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import type { GroupDocument } from '../../../serve/render/group-view.ts';
import {
  type MoveKind,
  moveCosts,
  moveKind,
  recordedFailoverCosts,
} from '../../../serve/render/move-cost.ts';
import { followStatus, type Unfinished } from '../../operations/follow-status.ts';
import {
  isPrimaryAlready,
  type MoveRequest,
  moveRequest,
  type RequestRefusal,
  submitMove,
  whyInactive,
  whyRefused,
} from '../../operations/move-request.ts';
import { longWindowWait, type MoveVerdict, moveStep, moveVerdict } from '../../operations/move-verdict.ts';
import { knowsLessThanController, probeBeforeChange, reliableProbe } from '../../operations/probe.ts';
import { LiveProgress } from '../live-progress.ts';
import { type CommandOutcome, done, failed, refused, timedOut } from '../outcome.ts';
import type { ForceFlag, TimeoutFlags } from '../program-frame.ts';
import { warnOfSyncAndEdit } from '../spec-edit.ts';
import type { Terminal } from '../terminal.ts';
import { declinedFailover, type YesFlag } from './confirm-failover.ts';

/** What is known about a change of primary before it is requested. */
interface CheckedMove {
  readonly recorded: Status;
  readonly from: string | undefined;
  readonly request: MoveRequest;
  /** True if the target is already the primary. */
  readonly isThere: boolean;
  readonly refusal: RequestRefusal | undefined;
  /** Set if the primary is down, so that the move is a failover. */
  readonly failoverCosts: readonly string[] | undefined;
}

/** Predicts from a fresh probe whether a switchover would be refused. If the controller sees more nodes, it decides. */
export async function checkMove(access: GroupAccess, to: string, isForced = false): Promise<CheckedMove> {
  try {
    const view = await (access.isRemote === true ? reliableProbe(access) : probeBeforeChange(access));
    if (knowsLessThanController(view)) return await checkByStatus(access, to);
    const { recorded } = view;
    const from = view.decision.verdict.current;
    const request = moveRequest(recorded, to, from);
    const isThere = isPrimaryAlready(view, to);
    const why = whyRefused(view, request);
    const refusal = isForced && unreadyReasons.includes(why?.reason) ? undefined : why;
    const failoverCosts =
      from !== undefined && from !== to && moveKind(view) === 'failover' ? moveCosts(view, to) : undefined;
    return { recorded, from, request, isThere, refusal, failoverCosts };
  } catch (error) {
    if (access.isRemote === true && error instanceof UnderstudyError) return checkByStatus(access, to);
    throw error;
  }
}

async function checkByStatus(access: GroupAccess, to: string): Promise<CheckedMove> {
  const isRunning = await access.isControllerRunning();
  const { status: recorded } = await access.record();
  const { currentPrimary: from, transition } = recorded;
  return {
    recorded,
    from,
    request: moveRequest(recorded, to, from),
    isThere: isRunning && from === to && transition === undefined && isTrue(recorded, 'PrimaryAvailable'),
    refusal: whyInactive(access, isRunning),
    failoverCosts: recordedFailoverCosts(access.group.spec, recorded, to),
  };
}

/** Requests the switchover unless `checkMove` refused it, and prints its progress from status until it has ended. */
export async function movePrimary(
  terminal: Terminal,
  access: GroupAccess,
  move: CheckedMove,
  flags: TimeoutFlags & ForceFlag & YesFlag,
): Promise<CommandOutcome> {
  const { to } = move.request;
  const { refusal } = move;
  if (refusal !== undefined) {
    const text = `Refused, nothing changed: ${refusal.reason}.\n${refusal.message}`;
    return refused(text, { to, ...refusal });
  }
  const declined = await declinedFailover(terminal, to, move.failoverCosts, flags);
  if (declined !== undefined) return declined;
  return warnOfSyncAndEdit(terminal, access, { primary: to }, () => {
    const progress = new LiveProgress(terminal);
    return submitAndFollow(progress, access, move, flags).finally(() => progress.end());
  });
}

async function submitAndFollow(
  progress: LiveProgress,
  access: GroupAccess,
  { recorded, from, request, failoverCosts }: CheckedMove,
  { timeout, force }: TimeoutFlags & ForceFlag,
): Promise<CommandOutcome> {
  const { to } = request;
  const isNew = await submitMove(access, request);
  const kind = failoverCosts === undefined ? 'switchover' : 'failover';
  let message = `the controller has not started the ${kind} to ${to} yet`;
  const following = followStatus(access, timeout - progress.seconds, (status): MoveVerdict | undefined => {
    const wait = force === true ? undefined : longWindowWait(status, access.group.spec, timeout);
    if (wait !== undefined) return { kind: 'refused', reason: Reason.WaitingForWindow, message: wait };
    const step = moveStep(status, to);
    if (step !== undefined) progress.step(step);
    message = step ?? message;
    return moveVerdict(recorded, status, to);
  });
  // Printed after `followStatus` has installed its handler, since the operator may press Ctrl-C at once.
  progress.step(`${isNew ? 'requested' : 'already requested'} in ${access.location}`);
  const verdict = await following;
  const { seconds } = progress;
  if (verdict === 'timeout' || verdict === 'interrupted')
    return unfinishedOutcome(access, { kind, from }, verdict, { to, seconds, message });
  return finalOutcome(access, { from, to, recorded }, seconds, verdict);
}

/** Adds a full stop, unless the step has one or ends with a command: the stop would be pasted with it. */
const withFullStop = (step: string): string => (/\.$| run(?: there)?: /.test(step) ? step : `${step}.`);

async function unfinishedOutcome(
  access: GroupAccess,
  { kind, from }: { readonly kind: MoveKind; readonly from: string | undefined },
  outcome: Unfinished,
  lastState: { readonly to: string; readonly seconds: number; readonly message: string },
): Promise<CommandOutcome> {
  const { to, seconds, message } = lastState;
  const specPrimary = (await access.read().catch(() => undefined))?.spec.primary ?? to;
  const state =
    outcome === 'interrupted'
      ? 'continues without this command'
      : `is not complete after ${seconds.toFixed(1)} s`;
  const text = [
    `The ${kind} to ${to} ${state}. Last step: ${withFullStop(message)}`,
    ...(specPrimary === to ? [] : [`Another edit or a sync has set spec.primary to ${specPrimary} since.`]),
    ...((await access.isControllerRunning())
      ? []
      : [`The controller has stopped. ${access.controllerAdvice.start.message}`]),
    `To watch it, run: ${operatorCommand(access, 'status', '--watch')}`,
    ...(specPrimary === to ? cancelAdvice(access, from) : []),
  ].join('\n');
  return timedOut(text, { outcome, ...lastState });
}

function finalOutcome(
  document: GroupDocument,
  { from, to, recorded }: Ends,
  seconds: number,
  verdict: MoveVerdict,
): CommandOutcome {
  if (verdict.kind === 'done') {
    const { record } = verdict;
    const change = record && describeChange(record, recorded);
    const details = change === undefined ? [] : [...change.downtime, ...change.losses];
    const text = [`${to} is primary now (${seconds.toFixed(2)} s).`, ...details].join('\n');
    return done(text, { from, to, seconds, change: record });
  }
  const { kind, reason, message } = verdict;
  const text = failureLines(document, verdict, { from, to, recorded }).join('\n');
  return (kind === 'refused' ? refused : failed)(text, { outcome: kind, from, to, seconds, reason, message });
}

type Ends = { readonly from: string | undefined; readonly to: string; readonly recorded: Status };
type Failure = Exclude<MoveVerdict, { kind: 'done' }>;

function failureLines(document: GroupDocument, verdict: Failure, { from, to, recorded }: Ends): string[] {
  const { reason, message } = verdict;
  // For a request that the controller would still carry out by itself.
  const cancel = cancelAdvice(document, from);
  switch (verdict.kind) {
    case 'rolledBack': {
      const fact = `Rolled back${from === undefined ? '' : `, ${from} is primary again`} (${reason}): ${message}`;
      const byHand = `The controller does not try again by itself. Fix the cause, then run: ${operatorCommand(document, 'switchover', to)}`;
      const downtime = verdict.record === undefined ? [] : describeChange(verdict.record, recorded).downtime;
      if (verdict.retryTime === undefined) return [fact, ...downtime, byHand];
      const retry = `spec.primary still names ${to}, so the controller tries again at ${formatTime(verdict.retryTime)}.`;
      return [fact, retry, ...cancel];
    }
    case 'refused':
      return [
        `Not started yet (${reason}): ${message}`,
        `The request stands: spec.primary names ${to}, so the controller switches over as soon as it can.`,
        ...cancel,
      ];
    case 'failed':
      return [`${to} is primary now, but refuses writes (${reason}): ${message}`];
    case 'superseded':
      return [`${message} (${reason})`];
  }
}

const cancelAdvice = (document: GroupDocument, from: string | undefined): string[] =>
  from === undefined ? [] : [`To cancel the request, run: ${operatorCommand(document, 'switchover', from)}`];
