import type { FailoverGroup } from '../../crd/failover-group.ts';
import type { Task } from '../../crd/requests/task-request.ts';
import type { Status } from '../../crd/status.ts';
import type { GroupNode } from './group-nodes.ts';
import type { DecisionHistory } from './kept-decisions.ts';
import type { Masker } from './secret.ts';
import type { SecretsPort } from './secrets.ts';

/** Runs one piece of work at a time. Work that is aborted while it waits leaves the queue. */
export type SerialQueue = <T>(work: () => Promise<T>, signal?: AbortSignal) => Promise<T>;

/** What a task may use. The controller provides it, or the command when no controller takes the request. */
export interface TaskContext {
  readonly group: FailoverGroup;
  readonly status: Status;
  /** Returns the current status; `status` is from when the task began. Only in the controller. */
  latestStatus?(): Status | undefined;
  /** Only in the controller, like the `masker` that knows its secrets. */
  history?(): DecisionHistory;
  readonly masker?: Masker | undefined;
  readonly commandOptions?: readonly string[] | undefined;
  readonly secrets: Pick<SecretsPort, 'read'>;
  /** The queue in which this process verifies backups by loading them, one at a time. */
  readonly loads: SerialQueue;
  readonly runBy: 'controller' | 'command';
  /** Opens the task's own connections, which claim no epoch. They are closed when it ends. Throws UnderstudyError. */
  connect(): Promise<readonly GroupNode[]>;
  /** Reports progress. The text goes into status, so it must hold no secret. */
  say(step: string): void;
  /** Aborted when the request is withdrawn, the task times out or the controller stops. */
  readonly signal: AbortSignal;
}

/** Does a task in the controller. The result is plain JSON. */
export type PerformTask = (task: Task, context: Omit<TaskContext, 'connect'>) => Promise<unknown>;
