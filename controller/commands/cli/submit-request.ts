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
import { LiveProgress } from './live-progress.ts';
import { type CommandOutcome, refused, timedOut } from './outcome.ts';
import type { Terminal } from './terminal.ts';

/** How long the controller may take to start or refuse a request. */
const responseSeconds = 10;

/** How long a command waits for a running scheduled backup, which often ends quickly, before it is refused. */
const backupWaitSeconds = 30;

type Kind = 'drill' | 'rollout';

interface Submission {
  readonly kind: Kind;
  readonly annotation: string;
  readonly request: string;
  /** How long to wait for the drill or rollout to end. */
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

/** Like `recordedNow`, but first waits briefly for a running scheduled backup to end. */
export async function recordedAfterBackup(terminal: Terminal, access: GroupAccess): Promise<Recorded> {
  const isBackupDone = ({ backups }: Status): boolean => backups?.open === undefined;
  if (!isBackupDone((await access.record()).status)) {
    terminal.err(`Waiting up to ${backupWaitSeconds} s for the scheduled backup to finish.\n`);
    await untilTrue(access, backupWaitSeconds, isBackupDone);
  }
  return recordedNow(access, (await access.record()).status);
}

export const refusedRequest = (kind: Kind, { reason, message }: RequestRefusal): CommandOutcome =>
  refused(`The ${kind} was refused: ${message}`, { reason, message });

/** Requests a drill or rollout with an annotation, and prints its progress until it ends. The controller runs it. */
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
  return timedOut(text, { outcome: result });
}

/**
 * Writes the request, and returns its refusal, or undefined once it has begun. Withdraws it if there is no response.
 */
async function submit(
  terminal: Terminal,
  access: GroupAccess,
  { kind, annotation, request, obstacle }: Submission,
): Promise<RequestRefusal | undefined> {
  const conflict = blocker(await recordedAfterBackup(terminal, access), kind);
  if (conflict !== undefined) return conflict;
  await access.request(annotation, () => request);
  if (!(await untilTrue(access, responseSeconds, (status) => isAnswered(status[`${kind}s`], request))))
    await access.request(annotation, (value) => (value === request ? '' : value));
  const { status } = await access.record();
  const records = status[`${kind}s`];
  if (records?.refused?.request === request) return records.refused;
  if (isAnswered(records, request)) return undefined;
  const ready = conditionOf(status, 'Ready');
  if (ready?.reason === Reason.CrdTooOld) return ready;
  const message = `The controller did not respond within ${responseSeconds} s. Check its log, its clock, and that it is not older than this command.`;
  return obstacle?.(status) ?? { reason: 'NotBegun', message };
}
