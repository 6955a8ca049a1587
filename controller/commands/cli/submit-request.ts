import type { Status } from '../../../crd/status.ts';
import { conditionOf } from '../../../reconcilers/facts/condition-of.ts';
import { operatorCommand } from '../../../reconcilers/facts/operator-command.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { isAnswered } from '../../../reconcilers/requests/accept.ts';
import { blocker, type Recorded } from '../../../reconcilers/requests/exclusions.ts';
import type { GroupAccess } from '../../ports/group-access.ts';
import { followStatus, untilTrue } from '../operations/follow-status.ts';
import type { RequestRefusal } from '../operations/move-request.ts';
import { whyCannotStart } from '../operations/who-acts.ts';
import { ExitCode } from './exit-code.ts';
import { LiveProgress } from './live-progress.ts';
import { type CommandOutcome, refused } from './outcome.ts';
import type { Terminal } from './terminal.ts';

/** How long the controller may take to begin or refuse, in seconds. */
const answerSeconds = 10;

/** How long (s) a command waits for a scheduled backup, which is often over in a moment, before it is refused. */
const backupSeconds = 30;

type Kind = 'drill' | 'rollout';

interface Submission {
  readonly kind: Kind;
  readonly annotation: string;
  readonly request: string;
  /** How long to follow the work. */
  readonly seconds: number;
  /** Explains a request that the controller has left waiting. */
  readonly obstacle?: (status: Status) => RequestRefusal | undefined;
  /** Reports the current step, and returns the outcome once status has it. */
  readonly follow: (status: Status, step: (text: string) => void) => CommandOutcome | undefined;
}

export async function whyNobodyActs(access: GroupAccess): Promise<RequestRefusal | undefined> {
  const message = await whyCannotStart(access);
  if (message === undefined) return undefined;
  return { reason: (await access.isControllerRunning()) ? Reason.Paused : 'NoController', message };
}

/** The input for `blocker`, so that a command can refuse a conflicting operation early. The controller checks again. */
export function recordedNow({ commandOptions }: GroupAccess, status: Status): Recorded {
  return { status, commandOptions, now: Date.now(), wall: agreedWall };
}

export async function recordedAfterBackup(terminal: Terminal, access: GroupAccess): Promise<Recorded> {
  const isOver = ({ backups }: Status): boolean => backups?.open === undefined;
  if (!isOver((await access.record()).status)) {
    terminal.err(`Waiting up to ${backupSeconds} s for the scheduled backup to finish.\n`);
    await untilTrue(access, backupSeconds, isOver);
  }
  return recordedNow(access, (await access.record()).status);
}

export const refusedRequest = (kind: Kind, { reason, message }: RequestRefusal): CommandOutcome =>
  refused(`The ${kind} was refused: ${message}`, { reason, message });

/** Submits a request and follows it to its end. The controller decides whether it begins, and carries it out. */
export async function submitAndFollow(
  terminal: Terminal,
  access: GroupAccess,
  submission: Submission,
): Promise<CommandOutcome> {
  const { kind, seconds, follow } = submission;
  const refusal = (await whyNobodyActs(access)) ?? (await submit(terminal, access, submission));
  if (refusal !== undefined) return refusedRequest(kind, refusal);
  const progress = new LiveProgress(terminal);
  const result = await followStatus(access, seconds, (status) =>
    follow(status, (text) => progress.step(text)),
  ).finally(() => progress.end());
  if (typeof result !== 'string') return result;
  const text = `The ${kind} continues without this command. To watch it, run: ${operatorCommand(access, 'status', '--watch')}`;
  return { code: ExitCode.timeout, text, document: { outcome: result } };
}

/** Resolves with undefined once the work has begun. A request without an answer is withdrawn. */
async function submit(
  terminal: Terminal,
  access: GroupAccess,
  { kind, annotation, request, obstacle }: Submission,
): Promise<RequestRefusal | undefined> {
  const running = blocker(await recordedAfterBackup(terminal, access), kind);
  if (running !== undefined) return running;
  await access.request(annotation, () => request);
  if (!(await untilTrue(access, answerSeconds, (status) => isAnswered(status[`${kind}s`], request))))
    await access.request(annotation, (value) => (value === request ? '' : value));
  const { status } = await access.record();
  const records = status[`${kind}s`];
  if (records?.refused?.request === request) return records.refused;
  if (isAnswered(records, request)) return undefined;
  const ready = conditionOf(status, 'Ready');
  if (ready?.reason === Reason.CrdTooOld) return ready;
  const message = `The controller did not respond within ${answerSeconds} s. Check its log, its clock, and that it is not older than this command.`;
  return obstacle?.(status) ?? { reason: 'NotBegun', message };
}
