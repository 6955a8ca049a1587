import type { Task } from '../../../crd/requests/task-request.ts';
import type { Examination } from '../../../reconcilers/doctor/examine.ts';
import type { Dismissal } from '../../backup/dismiss-snapshots.ts';
import type { BackupResult } from '../../backup/manual-backup.ts';
import type { ConnectGroup } from '../../loop/connected-groups.ts';
import type { SinkTest } from '../../notify/test-sinks.ts';
import type { ControllerAdvice, GroupAccess } from '../../ports/group-access.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { TaskContext } from '../../ports/task.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { closeNodes, connectNodes } from '../connect-nodes.ts';

export interface TaskResults {
  readonly backup: BackupResult;
  readonly dismiss: Dismissal;
  readonly doctor: Examination;
  readonly notifyTest: readonly SinkTest[];
  /** A controller that follows a repository hands this one to its `SpecSource`. */
  readonly sync: never;
}

/** What a request cannot choose. */
export interface LocalOptions extends Pick<GroupAccess, 'stateDir'> {
  /** A directory of the caller's for the backup. */
  readonly to?: string | undefined;
  readonly isControllerRunning?: boolean;
  readonly controllerAdvice?: ControllerAdvice;
  readonly hasPeers?: boolean | undefined;
  /** Restricts the hosts that may be connected to. */
  readonly over?: (connect: ConnectGroup) => ConnectGroup;
}

/** Does a task in this process, whether that is the controller or a command. Throws UnderstudyError. */
export async function performTask(
  task: Task,
  base: Omit<TaskContext, 'connect'>,
  options: LocalOptions = {},
): Promise<TaskResults[Task['kind']]> {
  const { secrets, signal } = base;
  const { over = (connect) => connect, hasPeers = false, stateDir } = options;
  const open = over((group, status) => connectNodes({ group, secrets, hasPeers, stateDir }, { status }));
  let nodes: Promise<readonly GroupNode[]> | undefined;
  const connect: TaskContext['connect'] = () => {
    nodes ??= open(base.group, base.status);
    return nodes;
  };
  const context = { ...base, connect };
  signal.throwIfAborted();
  try {
    return await dispatch(task, context, options);
  } finally {
    await nodes?.then(closeNodes, () => undefined);
  }
}

/** Each kind is loaded on demand, to keep the controller small. */
async function dispatch(
  { kind, from, sink, snapshots = [] }: Task,
  context: TaskContext,
  { to, isControllerRunning, controllerAdvice }: LocalOptions,
): Promise<TaskResults[Task['kind']]> {
  switch (kind) {
    case 'backup':
      return (await import('../../backup/manual-backup.ts')).manualBackup(context, { from, to });
    case 'dismiss':
      return (await import('../../backup/dismiss-snapshots.ts')).dismissSnapshots(context, snapshots);
    case 'doctor':
      return (await import('../doctor/examine-group.ts')).examineGroup(
        context,
        isControllerRunning,
        controllerAdvice,
      );
    case 'sync':
      throw new UnderstudyError(
        'NotSupported',
        'The controller follows no Git repository, so there is nothing to fetch. Start it with --git; in a cluster, use Flux or Argo CD.',
      );
    case 'notifyTest':
      return (await import('../../notify/test-sinks.ts')).testSinks(context, sink);
  }
}
