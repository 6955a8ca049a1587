/**
 * Reads from status how far a full restore has come. A restore loads a backup on one node, and makes that the primary.
 */
import type { OnlyCopy, Restore, RestoreJob, UpTo } from '../../../crd/requests/restore-request.ts';
import type { Status } from '../../../crd/status.ts';
import { Reason } from '../../reasons.ts';
import { isClosedToWrites } from '../closed-to-writes.ts';
import type { ServerView } from '../observation.ts';

export type { RestoreJob };

export const jobKey = ({ request, step, stepTime }: Restore): string => `${request} ${step} ${stepTime}`;

/** Whether the node that loaded the backup is on record as the primary. From then on there is no rollback. */
export const isCommitted = ({ history = [] }: Status, { startTime }: Restore): boolean =>
  history.some((record) => record.cause === Reason.Restored && record.startTime === startTime);

/** True in the Load step while the primary still serves. It has stopped once its data has a final backup, `before`. */
export const isLoadingAhead = (restore: Restore | undefined): boolean =>
  restore?.step === 'Load' && restore.before === undefined;

/** Returns the restore in progress, during the steps in which it suspends failovers and program starts. */
export function activeRestore(status: Status): Restore | undefined {
  const open = status.restores?.open;
  if (open === undefined || open.step === 'Prepare' || isLoadingAhead(open)) return undefined;
  return isCommitted(status, open) ? undefined : open;
}

/** True if the primary that a restore left without a replica still has the old data. Only then is `upTo` recorded. */
export const isOriginal = (copy: OnlyCopy | undefined): copy is OnlyCopy & { readonly upTo: UpTo } =>
  copy?.upTo !== undefined;

/** True if an earlier restore left the data on one node, which has lost it. This restore then takes no backup first. */
export const isSecondAttempt = ({ internal }: Status, { ahead, original }: Restore): boolean =>
  // `onlyCopy` names that node's Redis. An ordinary restore puts its own primary there too, but only with `ahead` set.
  ahead === undefined && original.runId === internal?.onlyCopy?.runId;

/** True if a restore has left the node with data that is not the group's. It is neither promoted nor given readers. */
export const isSidelined = ({ internal }: Status, name: string): boolean =>
  internal?.sidelined?.some(({ node }) => node === name) === true;

/** True if a sidelined node may resync without a snapshot. `keeps` is the replication ID of data that backups lack. */
export function isExpendable({ internal }: Status, name: string, view: ServerView): boolean {
  const entry = internal?.sidelined?.find(({ node }) => node === name);
  if (entry === undefined || (entry.keeps === view.replicationId && view.keys > 0)) return false;
  return view.role === 'replica' || isClosedToWrites(view);
}

/** Whether the data is large enough to tune settings for its transfer. Less is copied in about a second. */
export const isLarge = (memoryBytes: number): boolean => memoryBytes >= 67_108_864;

/** The time that a transfer of so much data may take, at 500 kB/s. It extends the time limits of a restore. */
export const transferSeconds = (memoryBytes: number): number => Math.ceil(memoryBytes / 500_000);
