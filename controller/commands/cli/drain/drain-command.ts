import { setTimeout as delay } from 'node:timers/promises';
import { drainAnnotation } from '../../../../crd/annotations.ts';
import { formatTimedNames, parseDrains, type TimedName } from '../../../../crd/requests/timed-names.ts';
import type { Status } from '../../../../crd/status.ts';
import { conditionOf } from '../../../../reconcilers/facts/condition-of.ts';
import { wholeSecond } from '../../../../reconcilers/facts/iso-time.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { firstResult, isServing, programsOn, untilTrue } from '../../operations/follow-status.ts';
import { longWindowWait, moveStep } from '../../operations/move-verdict.ts';
import { absenceNote, whyPending } from '../../operations/who-acts.ts';
import { checkNode } from '../check-node.ts';
import { ExitCode } from '../exit-code.ts';
import { LiveProgress } from '../live-progress.ts';
import { type CommandOutcome, refused } from '../outcome.ts';
import type { ForceFlag, WaitFlags } from '../program-frame.ts';
import type { Terminal } from '../terminal.ts';

interface DrainOptions extends WaitFlags, ForceFlag {
  readonly node: string;
  /** How long (ms) it stays drained; absent: until undrain. */
  readonly forMs?: number | undefined;
}

/** Without --wait: how long (s) to check whether the node can already be shut down. */
const checkSeconds = 2;
/** Time (ms) that the controller gets for the actions that follow a drain. */
const settleMs = 1_000;

/** Moves the primary and the programs away from a node, and keeps them away, so that it can be switched off. */
export async function drainCommand(
  terminal: Terminal,
  access: GroupAccess,
  options: DrainOptions,
): Promise<CommandOutcome> {
  const { node, forMs } = options;
  checkNode(access.group, node);
  const known = activeDrains(access.group.metadata.annotations?.[drainAnnotation] ?? '').find(
    ({ name }) => name === node,
  );
  // Repeating the command without --for, as to check progress, keeps the earlier expiry.
  const drained: TimedName =
    forMs === undefined ? (known ?? { name: node }) : { name: node, until: wholeSecond(Date.now() + forMs) };
  const { status: before } = await access.record();
  await access.request(drainAnnotation, (value) => formatTimedNames([...otherDrains(value, node), drained]));
  const { name: _node, ...until } = drained;
  const idleReason = await whyPending(access);
  const seconds = options.wait === true ? options.timeout : checkSeconds;
  const result =
    idleReason === undefined
      ? await followDrain(terminal, access, { ...options, before, seconds })
      : 'timeout';
  const isDrained = result === 'done';
  // The controller writes status before it acts. Give it time to make the other node independent of this one.
  if (isDrained) await delay(settleMs);
  const end = until.until === undefined ? '' : ` The drain ends by itself at ${until.until}.`;
  const undrain = operatorCommand(access, 'undrain', node);
  const { status } = await access.record();
  // After a rollback, the obstacle ends with its own command. Others may too, so the next step gets its own line.
  const next = hasFailed(status, node) ? '' : `\n${nextStep(access, options, undrain)}`;
  const text = isDrained
    ? `${node} can be shut down now.${end} Once it is back, run: ${undrain}`
    : `Do not shut ${node} down yet. ${idleReason ?? (await absenceNote(access)) ?? whyNotDrained(status, node)}${next}`;
  const outcome = isDrained || options.wait === true ? result : 'requested';
  const code = outcome === 'requested' ? ExitCode.done : ExitCode[outcome];
  return { code, text, document: { outcome, node, canBeShutDown: isDrained, ...until } };
}

/** Only the operator ends these obstacles, so a wait is of no use. */
const differences: readonly (string | undefined)[] = [Reason.FilesDiffer, Reason.ClocksDiffer];

/**
 * Shows the progress of the move off the node, until it can be shut down. A difference that status had
 * `before` the request ends no wait: it may have been mended or overridden since.
 */
async function followDrain(
  terminal: Terminal,
  access: GroupAccess,
  { node, force, before, seconds }: DrainOptions & { readonly before: Status; readonly seconds: number },
): Promise<'done' | 'refused' | 'failed' | 'timeout'> {
  const differs = (status: Status): boolean =>
    status.currentPrimary === node && differences.includes(conditionOf(status, 'PrimaryAsRequested')?.reason);
  const progress = new LiveProgress(terminal);
  return firstResult(access, seconds, (status) => {
    if (differs(status) && !differs(before)) return 'refused';
    const mayWait = status.currentPrimary === node && force !== true;
    if (mayWait && longWindowWait(status, access.group.spec, seconds) !== undefined) return 'refused';
    if (hasFailed(status, node) && !hasFailed(before, node)) return 'failed';
    const { transition, currentPrimary } = status;
    const step = (transition?.from ?? currentPrimary) === node && moveStep(status, transition?.to ?? '');
    if (step) progress.step(step);
    return canBeShutDown(status, node) ? 'done' : undefined;
  }).finally(() => progress.end());
}

/** True if the move off the node was rolled back, and the controller does not try again. */
const hasFailed = (status: Status, node: string): boolean =>
  status.currentPrimary === node &&
  status.transition === undefined &&
  conditionOf(status, 'PrimaryAsRequested')?.reason === Reason.SwitchoverFailed;

const nextStep = (access: GroupAccess, { node, wait }: DrainOptions, undrain: string): string =>
  wait === true
    ? `The request stays, so it moves as soon as it can. To take it back, run: ${undrain}`
    : `To wait for it, run: ${operatorCommand(access, 'drain', node, '--wait')}`;

export async function undrainCommand(access: GroupAccess, options: DrainOptions): Promise<CommandOutcome> {
  const { node } = options;
  checkNode(access.group, node);
  await access.request(drainAnnotation, (value) => formatTimedNames(otherDrains(value, node)));
  if (access.group.spec.nodes.find(({ name }) => name === node)?.drain === true) {
    const message = `the spec drains ${node}, too: remove "drain: true" from it in spec.nodes.`;
    return refused(`Refused: ${message}`, { reason: 'DrainedBySpec', message, node });
  }
  const idleReason = await whyPending(access);
  const isUndrained =
    idleReason === undefined &&
    (await untilTrue(access, options.timeout, ({ drainedNodes = [] }) =>
      drainedNodes.every(({ name }) => name !== node),
    ));
  const { currentPrimary, lastRequestedPrimary } = (await access.record()).status;
  const isElsewhere = access.group.spec.primary === node && currentPrimary !== node;
  const next =
    lastRequestedPrimary === node
      ? `To make it primary again, run: ${operatorCommand(access, 'failback')}`
      : 'spec.primary has asked for it meanwhile, so a switchover follows.';
  const failbackHint = isElsewhere ? ` ${next}` : '';
  const why = idleReason ?? (isUndrained ? undefined : await absenceNote(access));
  const text = isUndrained
    ? `${node} is no longer drained: it may take over again.${failbackHint}`
    : `The drain of ${node} is withdrawn. ${why ?? 'The controller has not taken that up yet.'}`;
  const code = idleReason !== undefined || isUndrained ? ExitCode.done : ExitCode.timeout;
  return { code, text, document: { outcome: isUndrained ? 'done' : 'requested', node } };
}

const activeDrains = (value: string): readonly TimedName[] =>
  parseDrains(value).names.filter(({ until }) => until === undefined || Date.now() < Date.parse(until));

const otherDrains = (value: string, node: string): readonly TimedName[] =>
  activeDrains(value).filter(({ name }) => name !== node);

/**
 * True once the drain is recorded, another node is a working primary, and every program is proved to run only there.
 */
function canBeShutDown(status: Status, node: string): boolean {
  const { drainedNodes = [], currentPrimary, failedAttempt } = status;
  const isDrainRecorded = drainedNodes.some(({ name }) => name === node);
  const hasMoved = currentPrimary !== undefined && currentPrimary !== node && isServing(status);
  const isStillNeeded = failedAttempt?.back === node || status.restores?.open?.to === node;
  return isDrainRecorded && hasMoved && !isStillNeeded && programsOn(status, node).length === 0;
}

function whyNotDrained(status: Status, node: string): string {
  const { currentPrimary, transition } = status;
  if (transition !== undefined) return 'The primary is on its way to another node.';
  if (status.restores?.open?.to === node) return 'A restore is still using it.';
  if (currentPrimary === node) {
    const condition = conditionOf(status, 'PrimaryAsRequested');
    const why = condition?.status === 'False' ? ` ${condition.message}` : '';
    return `It is still the primary.${why}`;
  }
  const programs = programsOn(status, node);
  if (programs.length > 0) return `These programs still run there: ${programs.join(', ')}.`;
  const ready = conditionOf(status, 'Ready');
  return ready?.status === 'False' ? ready.message : 'The controller has not taken the request up yet.';
}
