import type { PreservedSnapshot } from '../../../crd/status.ts';
import { keptId } from '../../../reconcilers/facts/replication/kept-copies.ts';
import { type GroupNode, holderOf } from '../../ports/group-nodes.ts';
import type { TaskContext } from '../../ports/task.ts';

export interface Dismissal {
  readonly dismissed: readonly string[];
  readonly failed: readonly { readonly id: string; readonly message: string }[];
}

type Node = Pick<GroupNode, 'name' | 'host' | 'pulled'>;

interface Context extends Pick<TaskContext, 'status'> {
  readonly signal?: AbortSignal;
  connect(): Promise<readonly Node[]>;
}

/**
 * Deletes preserved snapshots (RDBs of diverged data) by ID. Paths come from status, so no other file can be deleted.
 */
export async function dismissSnapshots(context: Context, ids: readonly string[]): Promise<Dismissal> {
  const nodes = await context.connect();
  const dismissed: string[] = [];
  const failed: { id: string; message: string }[] = [];
  for (const id of ids) {
    context.signal?.throwIfAborted();
    const snapshot = context.status.preserved?.find((one) => keptId(one) === id);
    const message =
      snapshot === undefined ? 'Status no longer lists it.' : await removeSnapshot(snapshot, nodes);
    if (message === undefined) dismissed.push(id);
    else failed.push({ id, message });
  }
  return { dismissed, failed };
}

/** Deletes one snapshot. Returns an error message, or undefined on success. */
async function removeSnapshot(
  snapshot: PreservedSnapshot,
  nodes: readonly Node[],
): Promise<string | undefined> {
  const { node, path, onController } = snapshot;
  const outcome = await holderOf(nodes, snapshot)?.removeCopy?.(path);
  if (outcome === undefined)
    return `This group has no access to ${onController === true ? 'that state directory' : `the host of ${node}`}. Delete ${path} there yourself.`;
  return outcome.kind === 'done' ? undefined : outcome.message;
}
