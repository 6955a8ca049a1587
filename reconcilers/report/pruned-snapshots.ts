import type { Status } from '../../crd/status.ts';
import { isSameSnapshot, keptId } from '../facts/replication/kept-copies.ts';
import { formatBytes } from './quantities.ts';

/** The snapshots that hosts have deleted for lack of disk space between two records of status, with a message per node. */
export function prunedSnapshots(
  { preserved: before = [] }: Status,
  { preserved: after = [] }: Status,
): readonly { readonly node: string; readonly message: string }[] {
  const gone = before.filter((old) => old.pruning === true && !after.some((one) => isSameSnapshot(one, old)));
  return [...new Set(gone.map(({ node }) => node))].map((node) => {
    const names = gone
      .filter((snapshot) => snapshot.node === node)
      .map((snapshot) => `${keptId(snapshot)} (${formatBytes(snapshot.bytes)})`);
    const message = `The disk of ${node} ran short. To leave Redis room, its oldest preserved snapshots were deleted, with any writes that only they had: ${names.join(', ')}.`;
    return { node, message };
  });
}
