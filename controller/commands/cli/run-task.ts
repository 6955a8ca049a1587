import type { Task } from '../../../crd/requests/task-request.ts';
import { serialQueue } from '../../adapters/backup/load-queue.ts';
import { refusalOf } from '../../loop/tasks/task-runner.ts';
import type { GroupAccess } from '../../ports/group-access.ts';
import type { TaskContext } from '../../ports/task.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { askController } from '../operations/tasks/ask-controller.ts';
import { type LocalOptions, performTask, type TaskResults } from '../operations/tasks/perform-task.ts';
import { LiveProgress } from './live-progress.ts';
import { recordedNow } from './submit-request.ts';
import type { Terminal } from './terminal.ts';

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Asks the controller to run a task. If none takes it, runs it in this process and says why. Throws UnderstudyError.
 */
export async function runTask<Kind extends Task['kind']>(
  terminal: Terminal,
  access: GroupAccess,
  { to, ...task }: Task & { readonly kind: Kind } & Pick<LocalOptions, 'to'>,
  progress: LiveProgress = new LiveProgress(terminal),
): Promise<{ readonly result: TaskResults[Kind]; readonly runBy: TaskContext['runBy'] }> {
  const stopper = new AbortController();
  const control = { say: (step: string) => progress.step(step), signal: stopper.signal };
  const interrupt = (): void => stopper.abort(new UnderstudyError('Interrupted', 'Cancelled.'));
  const unlisten = (): void => {
    for (const signal of signals) process.off(signal, interrupt);
  };
  for (const signal of signals) process.once(signal, interrupt);
  try {
    const isControllerRunning = await access.isControllerRunning();
    if (to === undefined) {
      const answer = isControllerRunning
        ? await askController(access, task, control)
        : { notTaken: access.controllerAdvice.absent };
      if ('value' in answer) return { result: answer.value as TaskResults[Kind], runBy: 'controller' };
      // Only the controller knows its decisions.
      if (task.kind === 'decisions') throw new UnderstudyError('TaskFailed', `${answer.notTaken}.`);
      terminal.err(`${answer.notTaken}, so this runs with your permissions and network.\n`);
    }
    // Only a backup has something to clean up after Ctrl-C.
    if (task.kind !== 'backup') unlisten();
    const { group, secrets, commandOptions } = access;
    const { status } = await access.record();
    const refusal = refusalOf(task, recordedNow(access, status));
    if (refusal !== undefined) throw refusal;
    const loads = serialQueue();
    const context = { group, secrets, loads, commandOptions, status, runBy: 'command', ...control } as const;
    const result = await performTask(task, context, { ...access, to, isControllerRunning });
    return { result: result as TaskResults[Kind], runBy: 'command' };
  } finally {
    unlisten();
    progress.end();
  }
}

/** Asks the running controller about its decisions. Returns a sentence if that fails. */
export async function askForDecisions(
  terminal: Terminal,
  access: GroupAccess,
  options: Pick<Task, 'withSituations'> = {},
): Promise<TaskResults['decisions'] | string> {
  try {
    return (await runTask(terminal, access, { kind: 'decisions', ...options })).result;
  } catch (error) {
    if (!(error instanceof UnderstudyError) || error.code === 'Interrupted') throw error;
    return error.message;
  }
}
