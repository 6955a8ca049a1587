import type { FailoverGroup } from '../../../crd/failover-group.ts';
import type { Restore } from '../../../crd/requests/restore-request.ts';
import type { Status } from '../../../crd/status.ts';
import type { RestoreJob } from '../../../reconcilers/facts/replication/restoring.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';

/** The reason with which `lifetime` is aborted once status shows the restore as over. */
export const restoreEnded = 'restoreEnded';

export interface RestoreContext {
  readonly group: FailoverGroup;
  readonly status: Status;
  readonly restore: Restore;
  readonly nodes: readonly GroupNode[];
  /** Aborted when the step is over. */
  readonly signal: AbortSignal;
  /**
   * The same for all steps of a restore in one process. Aborted when the restore is over, or this process gives it up.
   */
  readonly lifetime: AbortSignal;
  /** Aborted when the controller no longer manages the group. A command has none. */
  readonly groupSignal?: AbortSignal | undefined;
  readonly report: (result: Omit<RestoreJob, 'key'>) => void;
}

/** Does the slow work of one restore step, such as reading the backup. It changes no node, and may be repeated. */
export type RestoreWork = (context: RestoreContext) => Promise<void>;
