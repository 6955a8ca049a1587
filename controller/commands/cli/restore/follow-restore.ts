import { setTimeout as delay } from 'node:timers/promises';
import { restoreAnnotation } from '../../../../crd/annotations.ts';
import {
  type Restore,
  type RestoreRequest,
  type RestoreResult,
  restoreSteps,
} from '../../../../crd/requests/restore-request.ts';
import type { Status } from '../../../../crd/status.ts';
import { isoTime } from '../../../../reconcilers/facts/iso-time.ts';
import { storeCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { isSecondAttempt } from '../../../../reconcilers/facts/replication/restoring.ts';
import { restoreStepText } from '../../../../reconcilers/restore/restore-plan.ts';
import { serialQueue } from '../../../adapters/backup/load-queue.ts';
import { joinBackups } from '../../../adapters/backup/manual-backup.ts';
import { restoreEnded } from '../../../adapters/restore/restore-work.ts';
import { monotonicClock } from '../../../adapters/time/monotonic-clock.ts';
import { RestorePoller, storedBackups } from '../../../loop/pass/pollers/restore-poller.ts';
import { errorText } from '../../../ports/error-code.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { closeNodes, connectNodes } from '../../operations/connect-nodes.ts';
import { untilTrue } from '../../operations/follow-status.ts';
import type { LiveProgress } from '../live-progress.ts';
import { runTask } from '../run-task.ts';
import type { Terminal } from '../terminal.ts';

/** How long to wait for the controller to take the request, or to restart. It exceeds the lifetime of a request. */
const waitSeconds = 65;
/** How long (ms) to wait for a cancellation to be stored. After that, a second signal ends the command. */
const storeTimeoutMs = 5_000;
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

export interface FollowedRestore extends RestoreResult {
  /** The last observed state of the restore while it ran. */
  readonly running?: Restore | undefined;
  /**
   * True if an earlier restore had lost the only copy of its data, so this one stopped no program and took no backup.
   */
  readonly isSecondAttempt: boolean;
}

/**
 * Submits a restore request and prints its steps until it ends. A signal cancels it; a second one kills only
 * this command. Returns undefined if the restore has begun and no controller is running.
 */
export async function followRestore(
  access: GroupAccess,
  request: RestoreRequest,
  say: (step: string) => void,
): Promise<FollowedRestore | undefined> {
  const replaceRequest = (next: string) =>
    access.request(restoreAnnotation, (value) =>
      value === '' || value.includes(request.time) ? next : value,
    );
  let current = request;
  const update = (change: Partial<RestoreRequest>): void => {
    current = { ...current, ...change };
    submitted = submitted
      .then(() => replaceRequest(JSON.stringify(current)))
      .catch((cause: Error) => say(`the request could not be updated: ${cause.message}`));
  };
  const supplier = request.supplier && (await supplyBackup(access, update));
  let submitted = access.request(restoreAnnotation, () => JSON.stringify(request));
  const unlisten = (): void => {
    for (const signal of signals) process.off(signal, cancel);
  };
  const cancel = (): void => {
    if (current.cancel === true) return;
    say('cancelling, unless the standby is already being promoted');
    update({ cancel: true });
    // `timeout` and npm deliver one signal twice, which must not end the command before this is stored.
    void Promise.race([submitted, delay(storeTimeoutMs, undefined, { ref: false })]).then(unlisten);
  };
  for (const signal of signals) process.on(signal, cancel);
  const result = await submitted
    .then(() => awaitResult(access, request, { say, onOpen: (status) => supplier?.follow(status) }))
    .finally(() => {
      unlisten();
      supplier?.close();
    });
  await submitted;
  // A failure to clear the annotation is harmless: the request has no further effect.
  if (result !== undefined) await replaceRequest('').catch(() => undefined);
  return result;
}

async function awaitResult(
  access: GroupAccess,
  { time }: RestoreRequest,
  { say, onOpen }: { readonly say: (step: string) => void; readonly onOpen: (status: Status) => void },
): Promise<FollowedRestore | undefined> {
  let result: RestoreResult | undefined;
  let running: Restore | undefined;
  let isInProgress = false;
  let isSecond = false;
  let shownStepIndex = 0;
  const hasRestoreEnded = (status: Status): boolean => {
    const { open, last, refused } = status.restores ?? {};
    isInProgress = open?.request === time;
    if (open !== undefined && isInProgress) {
      running = open;
      isSecond ||= isSecondAttempt(status, open);
      onOpen(status);
      const at = restoreSteps.indexOf(open.step);
      // Also print short steps that began and ended between two reads of status.
      for (const step of restoreSteps.slice(open.failure === undefined ? shownStepIndex : at, at + 1))
        if (!isSecond || (step !== 'StopPrograms' && step !== 'SaveCurrent'))
          say(restoreStepText({ ...open, step }));
      shownStepIndex = at;
    }
    if (last?.request === time) result = last;
    if (refused?.request === time)
      result = {
        request: time,
        completionTime: time,
        failure: { kind: 'Refused', message: refused.message },
      };
    return result !== undefined;
  };
  let wasRunning = true;
  while (!(await untilTrue(access, waitSeconds, hasRestoreEnded))) {
    if (!isInProgress)
      throw new UnderstudyError(
        'BackupFailed',
        "The controller has no record of this request, which has expired. Check that the controller and its CRD have this command's version, and that the clocks agree.",
      );
    const isRunning = await access.isControllerRunning();
    if (!isRunning && !wasRunning) return undefined;
    if (!isRunning) say('waiting for a controller');
    wasRunning = isRunning;
  }
  return result && { ...result, running, isSecondAttempt: isSecond };
}

const heartbeatMs = 5_000;

/**
 * Reads, writes and serves the backups for the controller, when only this command can reach them (`request.supplier`).
 * It writes its results and a heartbeat into the request. The controller still makes every change to the nodes.
 */
async function supplyBackup(access: GroupAccess, update: (change: Partial<RestoreRequest>) => void) {
  const nodes = await connectNodes(access);
  const byName = new Map(nodes.map((node) => [node.name, node]));
  let latestStatus: Status = {};
  const pollJob = () => poller.runStep(access.group, latestStatus, byName).restoreJob;
  // The controller subtracts these times from each other, so a step of the wall clock must not show in them.
  const clock = monotonicClock();
  const report = (): void => update({ supplier: { time: isoTime(clock.now()), job: pollJob() } });
  const aborter = new AbortController();
  const lifetime = { clock, signal: aborter.signal, wake: report };
  const poller: RestorePoller = new RestorePoller(lifetime, storedBackups(access.secrets, serialQueue()));
  const timer = setInterval(report, heartbeatMs);
  return {
    follow(status: Status): void {
      latestStatus = status;
      pollJob();
    },
    close(): void {
      clearInterval(timer);
      // No other process continues the work of this one.
      aborter.abort(restoreEnded);
      closeNodes(nodes);
    },
  };
}

/** Joins the --undo backup into one RDB for scripts. The controller does so, unless the CLI stored it (`supplied`). */
export async function finishUndoBackup(
  terminal: Terminal,
  access: GroupAccess,
  { ahead, supplied, directory }: Restore,
  progress: LiveProgress,
): Promise<void> {
  // `ahead` names the first part, if there are two.
  if (ahead === undefined) return;
  const { group, secrets } = access;
  const { status } = await access.record();
  const joined =
    supplied === true
      ? joinBackups({ group, status, secrets, say: (step) => progress.step(step) }, directory)
      : runTask(terminal, access, { kind: 'backup', onlyJoin: true }, progress).then(({ result }) => result);
  const { warnings } = await joined.catch((cause: unknown) => ({
    warnings: [`The backup for --undo can be restored, but may be in two parts. ${errorText(cause)}`],
  }));
  progress.end();
  for (const warning of warnings)
    terminal.err(`${warning}\nTo join them, run: ${storeCommand(access, directory, 'backup')}\n`);
}
