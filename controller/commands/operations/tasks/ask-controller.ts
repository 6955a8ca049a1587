import { randomBytes } from 'node:crypto';
import {
  isExpired,
  type Task,
  type TaskStatus,
  taskAnnotationPrefix,
  taskRequestsIn,
} from '../../../../crd/requests/task-request.ts';
import type { Status } from '../../../../crd/status.ts';
import { newReplyKeys, unseal } from '../../../loop/tasks/sealed-reply.ts';
import { timeLimitMs } from '../../../loop/tasks/task-runner.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import type { TaskContext } from '../../../ports/task.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { untilTrue } from '../follow-status.ts';

/**
 * How long (ms) a controller has to accept a task.
 */
const acceptMs = 10_000;
/** How often (s) a waiting command checks that the controller still runs. */
const livenessCheckSeconds = 5;

type Control = Pick<TaskContext, 'say'> & { readonly signal?: AbortSignal };

/**
 * Asks the controller to run a task, such as a backup. Returns the result, or why it was not taken. Throws its error.
 */
export async function askController(
  access: GroupAccess,
  task: Task,
  control: Control,
): Promise<{ readonly value: unknown } | { readonly notTaken: string }> {
  const id = randomBytes(8).toString('hex');
  const { replyKey, privateKey } = newReplyKeys();
  const request = JSON.stringify({ ...task, time: new Date().toISOString(), replyKey });
  try {
    await access.request(taskAnnotationPrefix + id, () => request);
  } catch (cause) {
    if (!(cause instanceof UnderstudyError)) throw cause;
    await withdraw(access, id);
    return { notTaken: `The controller cannot be asked (${cause.message.replace(/\.$/, '')})` };
  }
  try {
    await withdrawAbandoned(access);
    const entry = await awaitTask(access, { id, limitMs: timeLimitMs(task) }, control);
    if (entry === undefined)
      return {
        notTaken: `No controller accepted the request within ${acceptMs / 1000} s`,
      };
    const reply = unseal(entry.result ?? '', privateKey);
    if ('code' in reply) throw new UnderstudyError(reply.code, reply.message);
    return reply;
  } finally {
    await withdraw(access, id);
  }
}

/** Resolves with the task's final status, or undefined if no controller accepted it. */
async function awaitTask(
  access: GroupAccess,
  { id, limitMs }: { id: string; limitMs: number },
  { say, signal }: Control,
): Promise<TaskStatus | undefined> {
  const deadline = performance.now() + limitMs + 2 * acceptMs;
  const tracked: { entry?: TaskStatus | undefined; lastSign: number } = { lastSign: performance.now() };
  const hasEnded = ({ tasks = [] }: Status): boolean => {
    signal?.throwIfAborted();
    const entry = tasks.find((one) => one.id === id);
    if (entry?.progress !== undefined) say(entry.progress);
    // While other tasks run, this one may be queued behind them.
    if (tasks.some(({ endTime }) => endTime === undefined)) tracked.lastSign = performance.now();
    tracked.entry = entry ?? tracked.entry;
    return entry?.endTime !== undefined;
  };
  while (!(await untilTrue(access, livenessCheckSeconds, hasEnded))) {
    const now = performance.now();
    if (now - tracked.lastSign < acceptMs && now < deadline && (await access.isControllerRunning())) continue;
    if (tracked.entry === undefined) return undefined;
    throw new UnderstudyError(
      'TaskFailed',
      'The controller accepted the request, but stopped or timed out before it reported a result. Check its log, then run the command again.',
    );
  }
  return tracked.entry;
}

/** Removes the task's annotation. A failure is harmless, because the request expires. */
const withdraw = (access: GroupAccess, id: string): Promise<void> =>
  access.request(taskAnnotationPrefix + id, () => '').catch(() => undefined);

/** Removes the requests of killed commands: the controller never writes annotations. */
async function withdrawAbandoned(access: GroupAccess): Promise<void> {
  const expired = [...taskRequestsIn(access.group.metadata.annotations)].filter(([, one]) =>
    isExpired(one, Date.now()),
  );
  if (expired.length === 0) return;
  const { tasks = [] } = (await access.record()).status;
  for (const [id] of expired) if (!tasks.some((one) => one.id === id)) await withdraw(access, id);
}
