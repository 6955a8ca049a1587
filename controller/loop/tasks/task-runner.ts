import { isDeepStrictEqual } from 'node:util';
import {
  isExpired,
  type Task,
  type TaskRequest,
  type TaskStatus,
  taskRequestMs,
  taskRequestsIn,
} from '../../../crd/requests/task-request.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { blocker, type Recorded } from '../../../reconcilers/requests/exclusions.ts';
import { type Clock, wallNow } from '../../ports/clock.ts';
import type { StoredGroup, StorePort } from '../../ports/store.ts';
import type { TaskContext } from '../../ports/task.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { seal, type TaskReply } from './sealed-reply.ts';

/** The limit for each group. Further requests wait for a free slot. */
const maxTasks = 8;
/** Keeps status far below the size that an API server accepts. */
export const maxResultLength = 65_536;
const defaultTimeoutMs = 120_000;
const backupTimeoutMs = 21_600_000;

export const timeLimitMs = ({ kind }: Task): number =>
  kind === 'backup' ? backupTimeoutMs : defaultTimeoutMs;

/** Returns an error if running work conflicts with the task. A backup that only has to wait is queued, not refused. */
export function refusalOf({ kind }: Task, group: Recorded): UnderstudyError | undefined {
  const conflict = blocker(group, kind, 'refused');
  return conflict && new UnderstudyError('AlreadyRunning', conflict.message);
}

interface RunnerOptions {
  readonly store: Pick<StorePort, 'get' | 'writeStatus'>;
  readonly clock: Pick<Clock, 'now' | 'wallAheadMs'>;
  /** Aborted when the group is deleted or this controller stops leading. */
  readonly signalOf: (key: string) => AbortSignal;
  readonly perform: (
    task: Task,
    stored: StoredGroup,
    control: Pick<TaskContext, 'say' | 'signal'>,
  ) => Promise<unknown>;
  /** Asks for another `sync` of this group. */
  readonly onEnd: (key: string) => void;
  readonly onFault: (key: string, cause: unknown) => void;
}

interface Run {
  readonly request: TaskRequest;
  readonly stopper: AbortController;
  entry: TaskStatus;
  isStarted: boolean;
  /** When (ms) it ended, on the loop's clock. */
  endedAt?: number;
}

const failure = (message: string): TaskReply => ({ code: 'TaskFailed', message });
const cancelled = (): UnderstudyError =>
  new UnderstudyError('TaskFailed', 'The controller cancelled the task.');

/** Runs the tasks that CLI commands request by annotation. Each is recorded in status first, so it never runs twice. */
export class TaskRunner {
  readonly #options: RunnerOptions;
  /** By group and ID. */
  readonly #runs = new Map<string, ReadonlyMap<string, Run>>();

  constructor(options: RunnerOptions) {
    this.#options = options;
  }

  /** Starts, cancels and records tasks, and never waits for one. Call it between passes, to avoid write conflicts. */
  async sync(key: string): Promise<void> {
    const { store } = this.#options;
    const stored = store.get(key);
    const runs = stored === undefined ? new Map<string, Run>() : this.#wantedRuns(stored);
    for (const [id, run] of this.#runs.get(key) ?? []) if (!runs.has(id)) run.stopper.abort();
    if (runs.size === 0) this.#runs.delete(key);
    else this.#runs.set(key, runs);
    if (stored === undefined) return;
    for (const run of runs.values()) if (!run.isStarted) this.#refuseIfExcluded(run, stored);
    const tasks = [...runs.values()].map(({ entry }) => entry);
    if (!isDeepStrictEqual(tasks, stored.status.tasks ?? [])) {
      const { tasks: _before, ...rest } = stored.status;
      const outcome = await store.writeStatus(
        key,
        tasks.length === 0 ? rest : { ...rest, tasks },
        stored.version,
      );
      if (outcome.kind !== 'done') return;
    }
    for (const run of runs.values()) if (!run.isStarted) void this.#start(run, stored);
  }

  #wantedRuns({ key, group, status }: StoredGroup): ReadonlyMap<string, Run> {
    const { clock } = this.#options;
    const runs = [...taskRequestsIn(group.metadata.annotations)].map(
      ([id, request]) =>
        this.#runs.get(key)?.get(id) ??
        this.#runOf(
          id,
          request,
          status.tasks?.find((one) => one.id === id),
        ),
    );
    // Keep an uncollected result until its request has certainly expired. Without the result, the task would run again.
    const started = runs.filter(
      ({ isStarted, endedAt }) =>
        isStarted && (endedAt === undefined || Math.abs(clock.now() - endedAt) < 2 * taskRequestMs),
    );
    const waiting = runs.filter(
      ({ isStarted, request }) => !isStarted && !isExpired(request, wallNow(clock)),
    );
    return new Map([...started, ...waiting].slice(0, maxTasks).map((run) => [run.entry.id, run]));
  }

  /** Creates the state of a request. `recorded`: its entry in status, if a previous controller had accepted it. */
  #runOf(id: string, request: TaskRequest, recorded: TaskStatus | undefined): Run {
    const { clock } = this.#options;
    const run: Run = {
      request,
      stopper: new AbortController(),
      entry: recorded ?? { id, kind: request.kind },
      isStarted: recorded !== undefined,
    };
    if (recorded?.endTime !== undefined)
      run.endedAt = clock.now() - (wallNow(clock) - Date.parse(recorded.endTime));
    else if (run.isStarted)
      this.#end(run, failure('The controller restarted before it reported a result. Run the command again.'));
    return run;
  }

  /**
   * Fails a task that other work excludes. Runs before the task is recorded, so a refused one never counts as running.
   */
  #refuseIfExcluded(run: Run, stored: StoredGroup): void {
    const refusal = refusalOf(run.request, {
      ...stored,
      now: wallNow(this.#options.clock),
      wall: agreedWall,
    });
    if (refusal === undefined) return;
    run.isStarted = true;
    this.#end(run, { code: refusal.code, message: refusal.message });
  }

  async #start(run: Run, stored: StoredGroup): Promise<void> {
    const { perform, onEnd, onFault, signalOf } = this.#options;
    const { request, stopper } = run;
    const signal = AbortSignal.any([signalOf(stored.key), stopper.signal]);
    run.isStarted = true;
    const limitMs = timeLimitMs(request);
    const timeout = new UnderstudyError(
      'TaskFailed',
      `The task timed out in the controller after ${limitMs / 1000} s.`,
    );
    const timer = setTimeout(() => stopper.abort(timeout), limitMs);
    const aborted = new Promise((_resolve, reject) =>
      signal.addEventListener('abort', () => reject(signal.reason === timeout ? timeout : cancelled()), {
        once: true,
      }),
    );
    const say = (step: string): void => {
      if (run.entry.endTime === undefined) run.entry = { ...run.entry, progress: step.slice(0, 200) };
    };
    try {
      this.#end(run, { value: await Promise.race([aborted, perform(request, stored, { say, signal })]) });
    } catch (cause) {
      if (cause instanceof UnderstudyError) this.#end(run, { code: cause.code, message: cause.message });
      else {
        this.#end(run, failure("The task failed unexpectedly. The controller's log has the reason."));
        onFault(stored.key, cause);
      }
    }
    clearTimeout(timer);
    // Abort even after success: until then, the group's signal keeps the task's signal in memory.
    stopper.abort();
    onEnd(stored.key);
  }

  #end(run: Run, reply: TaskReply): void {
    const result = seal(reply, run.request.replyKey) ?? '';
    const { clock } = this.#options;
    run.endedAt = clock.now();
    if (result.length > maxResultLength) this.#end(run, failure('The result is too large for status.'));
    else run.entry = { ...run.entry, endTime: isoTime(wallNow(clock)), result };
  }
}
