import { rolloutAnnotation } from '../../../crd/annotations.ts';
import { formatRolloutRequest, type RolloutRecord } from '../../../crd/requests/rollout-request.ts';
import type { Status } from '../../../crd/status.ts';
import { conditionOf } from '../../../reconcilers/facts/condition-of.ts';
import { operatorCommand } from '../../../reconcilers/facts/operator-command.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { followStatus, type Unfinished, untilTrue } from '../../operations/follow-status.ts';
import { whyNotNow } from '../../operations/who-acts.ts';
import type { GroupAccess } from '../../ports/group-access.ts';
import { stepText } from '../../render/rollout-text.ts';
import { ExitCode } from '../exit-code.ts';
import { LiveProgress } from '../live-progress.ts';
import { type CommandOutcome, type OutputOptions, printOutcome } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';

interface RolloutOptions extends OutputOptions {
  readonly timeout: number;
}

interface Refusal {
  readonly reason: string;
  readonly message: string;
}

/** How long the controller may take to begin or refuse, in seconds. */
const answerSeconds = 10;

/** Requests a rollout and waits for its result. The controller decides whether it may begin, and carries it out. */
export async function rolloutCommand(
  terminal: Terminal,
  access: GroupAccess,
  options: RolloutOptions,
): Promise<ExitCode> {
  const request = formatRolloutRequest(Date.now());
  const refusal = (await whyNobodyActs(access)) ?? (await submit(access, request));
  if (refusal !== undefined) return printOutcome(terminal, options, refused(refusal));
  const progress = new LiveProgress(terminal);
  const result = await followStatus(
    access,
    options.timeout,
    ({ rollouts, currentPrimary, failedAttempt }) => {
      const { open, last } = rollouts ?? {};
      if (open?.request === request) progress.step(stepText(open));
      // After a failed trial the primary is still on its way back.
      const primary = failedAttempt?.back ?? currentPrimary;
      return last?.request === request ? ended(access, last, primary) : undefined;
    },
  ).finally(() => progress.end());
  return printOutcome(terminal, options, typeof result === 'string' ? unfinished(access, result) : result);
}

async function whyNobodyActs(access: GroupAccess): Promise<Refusal | undefined> {
  const message = await whyNotNow(access);
  if (message === undefined) return undefined;
  return { reason: (await access.isControllerRunning()) ? Reason.Paused : 'NoController', message };
}

/** Resolves with undefined once the rollout has begun. */
async function submit(access: GroupAccess, request: string): Promise<Refusal | undefined> {
  const isAnswered = ({ rollouts = {} }: Status): boolean =>
    [rollouts.open, rollouts.last, rollouts.refused].some((one) => one?.request === request);
  await access.request(rolloutAnnotation, () => request);
  if (!(await untilTrue(access, answerSeconds, isAnswered)))
    await access.request(rolloutAnnotation, (value) => (value === request ? '' : value));
  const { status } = await access.record();
  if (status.rollouts?.refused?.request === request) return status.rollouts.refused;
  if (isAnswered(status)) return undefined;
  const ready = conditionOf(status, 'Ready');
  if (ready?.reason === Reason.CrdTooOld) return ready;
  const message = `The controller did not respond within ${answerSeconds} s. Check its log, its clock, and that it is not older than this command.`;
  return { reason: 'NotBegun', message };
}

const refused = ({ reason, message }: Refusal): CommandOutcome => ({
  code: ExitCode.refused,
  text: `The rollout was refused: ${message}`,
  document: { outcome: 'refused', reason, message },
});

const unfinished = (access: GroupAccess, outcome: Unfinished): CommandOutcome => ({
  code: ExitCode.timeout,
  text: `The rollout continues without this command. To watch it, run: ${operatorCommand(access, 'status', '--watch')}`,
  document: { outcome },
});

function ended(access: GroupAccess, rollout: RolloutRecord, primary: string | undefined): CommandOutcome {
  const { outcome, message } = rollout;
  const details = { message, primary, rollout };
  if (outcome === 'Completed')
    return { code: ExitCode.done, text: message, document: { outcome: 'done', ...details } };
  const [word, verb] = outcome === 'Failed' ? ['failed', 'failed'] : ['stopped', 'was stopped'];
  const text = `The rollout ${verb} while ${stepText(rollout)}: ${message}\nThe primary is ${primary ?? 'unknown'}. Once the cause is fixed, run: ${operatorCommand(access, 'rollout')}`;
  return { code: ExitCode.failed, text, document: { outcome: word, ...details } };
}
