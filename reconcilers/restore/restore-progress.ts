import type { DataHolder, Restore, RestoreFailure, RestoreJob } from '../../crd/requests/restore-request.ts';
import type { Status } from '../../crd/status.ts';
import { isClosedToWrites } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, highestEpoch, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import {
  isCommitted,
  isLoadingAhead,
  isSecondAttempt,
  transferSeconds,
} from '../facts/replication/restoring.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { instantOf, stamp } from '../facts/time/wall-clock.ts';
import { hasReached } from '../lineage/compare.ts';
import {
  hasRecentTimeout,
  hasSavedRole,
  holderAt,
  holderOf,
  isLongGone,
  jobOf,
  membersOf,
} from './holders.ts';
import { onlyCopyDuring } from './only-copy.ts';
import { mayRunPrograms, placement } from './open-restore.ts';
import { closeRestore, commitRestore } from './restore-record.ts';
import { sidelinedIn, withSidelined } from './sidelined.ts';
import { failedRestore } from './undo.ts';

const maxPrepareSeconds = 3_600;
const maxStepSeconds = 120;
const rollbackRetryMs = 30_000;

/**
 * Go to the `next` step, `end` the restore, record the loaded node as primary ('commit'), or keep waiting (undefined).
 */
type StepResult = { readonly next: Restore } | { readonly end: Restore } | 'commit' | undefined;
type Step = (group: GroupFacts, restore: Restore) => StepResult;

/**
 * Advances the running restore by at most one of its `steps` (docs/design/restore.md). `original` is the old
 * primary, `to` the node that loads the backup. `ahead` and `before` are backups of the old data, from before
 * and after writes stopped. A step's background job (`jobOf`) moves the data. The Redis with the data is its
 * "holder". There are three orders:
 * - Normally, with the primary serving during Load: Prepare, Load, StopPrograms, SaveCurrent, Replicate.
 * - With an older CLI, which takes no `ahead`: Prepare, StopPrograms, SaveCurrent, Load, Replicate.
 * - After an earlier restore has lost the primary, so that `before` exists already: Prepare, Load, Replicate.
 *   A failure in an `abortable` step ends the restore. A later one, up to the commit, sets `failure` and
 *   rolls back: Replicate then returns to `original`, or if that has lost its data, goes back to Load with
 *   the backup `before`.
 */
export function withRestore(group: GroupFacts): Status {
  const { status, now, wall } = group;
  const restore = status.restores?.open;
  if (restore === undefined) return status;
  const move = steps[restore.step](group, restore);
  if (move === undefined) return status;
  if (move === 'commit') return commitRestore(group, restore);
  if ('end' in move) return closeRestore(group, move.end);
  const open = { ...move.next, stepTime: stamp(wall, now) };
  // Each step has its own epoch, so that the nodes refuse a late command of an earlier step.
  const moved = { ...status, restores: { ...status.restores, open }, epoch: highestEpoch(group) + 1 };
  const loading = isLoadingAhead(open) ? [{ node: open.to, keeps: open.original.replicationId }] : [];
  return withSidelined(moved, [...sidelinedIn(status), ...loading], onlyCopyDuring(group, open));
}

const failed = (message: string): RestoreFailure => ({ kind: 'Failed', message });
const refusesWrites = ({ data }: NodeFacts): boolean => data !== undefined && isClosedToWrites(data);
const elapsedMs = (group: GroupFacts, { stepTime }: Restore): number =>
  observedMs(group, instantOf(group.wall, stepTime));

function timedOut(group: GroupFacts, restore: Restore): RestoreFailure | undefined {
  const { step, bytes } = restore;
  const transfer = step === 'StopPrograms' ? 0 : transferSeconds(bytes);
  const seconds = step === 'Prepare' ? maxPrepareSeconds : maxStepSeconds + transfer;
  if (elapsedMs(group, restore) <= seconds * 1000) return undefined;
  return failed(`The step ${step} timed out after ${seconds} s.`);
}

function cancelled({ overrides, spec }: GroupFacts, { request }: Restore): RestoreFailure | undefined {
  if (overrides.restore?.time === request && overrides.restore.cancel === true)
    return { kind: 'Cancelled', message: 'The restore was cancelled.' };
  return spec.paused ? failed('The group was paused meanwhile.') : undefined;
}

/**
 * Ends the restore if a step fails before the old data is saved. The ordinary plan then keeps or replaces the primary.
 */
const abortable =
  (step: Step): Step =>
  (group, restore) => {
    const failure =
      cancelled(group, restore) ??
      lostNode(group, restore) ??
      jobOf(group, restore)?.failure ??
      timedOut(group, restore);
    if (failure !== undefined) return abort(restore, failure);
    const { state } = holderOf(group, { original: restore.original });
    return state === 'intact' || restore.before !== undefined ? step(group, restore) : undefined;
  };

function lostNode(group: GroupFacts, restore: Restore): RestoreFailure | undefined {
  // If `before` is set this early, an earlier restore has lost the primary, so there is no primary to watch.
  if (restore.before === undefined) {
    const { node, state } = holderOf(group, { original: restore.original });
    if (state === 'lost' || node.isLeaving || group.status.transition !== undefined)
      return failed(`The primary ${node.name} failed or changed meanwhile.`);
    if (nodeOf(group, restore.to).isDrained)
      return failed(`${restore.to} was drained meanwhile, so it cannot become the primary.`);
  }
  const { node, state } = holderOf(group, restore);
  return restore.loaded && (state === 'lost' || node.isLeaving) ? failedAfterLoad(restore) : undefined;
}

const abort = ({ loaded: _, ...restore }: Restore, failure: RestoreFailure): StepResult => ({
  end: { ...restore, failure },
});

const failedAfterLoad = ({ to, loaded }: Restore): RestoreFailure =>
  failed(`Redis on ${loaded?.node ?? to} failed after it had loaded the backup.`);

const primaryIsBack: RestoreFailure = {
  kind: 'Refused',
  message: 'The primary is back with its data. If you still want the restore, run the command again.',
};

const prepare: Step = (group, asked) => {
  const { before, ...restore } = asked;
  const job = jobOf(group, restore);
  const { backup, ahead } = job ?? {};
  if (job === undefined || backup === undefined) return undefined;
  const placed = placement(group, restore.to);
  if ('kind' in placed) return hasRecentTimeout(group) ? undefined : abort(restore, placed);
  // `placement` sets `before` only while the primary is lost after an earlier restore. It may have come back by now.
  const hasPrimary = placed.before === undefined;
  const failure = hasPrimary && before !== undefined ? primaryIsBack : supplierFault(group, asked, job);
  if (failure !== undefined) return abort(restore, failure);
  const bytes = Math.max(placed.bytes, backup.memoryBytes);
  return {
    next: {
      ...restore,
      ...placed,
      ...(hasPrimary && ahead !== undefined && { ahead }),
      bytes,
      backup: backup.id,
      // An older CLI that serves the backups saves the current data only in SaveCurrent, so Load must come after that.
      step: hasPrimary && ahead === undefined ? 'StopPrograms' : 'Load',
    },
  };
};

/** Returns the identity of the target's Redis process once it has loaded the whole backup. */
function loadedHolder(group: GroupFacts, restore: Restore): DataHolder | undefined {
  const { name, replica } = nodeOf(group, restore.to);
  const feed = jobOf(group, restore)?.feed;
  if (replica === undefined || feed === undefined || replica.link === 'syncing') return undefined;
  return hasReached(replica, { ...feed, offset: feed.offset ?? 0 }) ? holderAt(name, replica) : undefined;
}

function failedLoad(group: GroupFacts, { to }: Restore): RestoreFailure | undefined {
  const target = nodeOf(group, to);
  const isDown = target.redis.state === 'refused' || isLongGone(target, group);
  return isDown ? failed(`Redis on ${to} failed while it loaded the backup.`) : undefined;
}

const loadWhileServing: Step = (group, restore) => {
  const loaded = loadedHolder(group, restore);
  if (loaded !== undefined) return { next: { ...restore, loaded, step: 'StopPrograms' } };
  const failure = failedLoad(group, restore);
  return failure && abort(restore, failure);
};

const stopPrograms: Step = (group, restore) => {
  const isRunning = group.nodes.some((node) => mayRunPrograms(group, node));
  if (isRunning || !refusesWrites(nodeOf(group, restore.original.node))) return undefined;
  return { next: { ...restore, step: 'SaveCurrent' } };
};

/** Fails if the original primary accepts writes again: those after its backup began would be in no backup. */
function writesResumed(group: GroupFacts, { original }: Restore): RestoreFailure | undefined {
  const { node, state } = holderOf(group, { original });
  if (state !== 'intact' || refusesWrites(node)) return undefined;
  return failed(`${node.name} was opened to writes meanwhile, and they would be lost.`);
}

const saveCurrent: Step = (group, restore) => {
  const failure = writesResumed(group, restore);
  if (failure !== undefined) return abort(restore, failure);
  const before = jobOf(group, restore)?.backup?.id;
  if (before === undefined) return undefined;
  return { next: { ...restore, before, step: restore.loaded === undefined ? 'Load' : 'Replicate' } };
};

/** Goes back to the original primary. If that has lost its data, `reloadOldData` falls back on the backup `before`. */
const rollBack = ({ loaded: _, ...restore }: Restore, failure: RestoreFailure): StepResult => ({
  next: { ...restore, failure: restore.failure ?? failure, step: 'Replicate' },
});

const loadWhileStopped: Step = (group, restore) => {
  if (group.spec.paused) return undefined;
  const isRollback = restore.failure !== undefined;
  const objection = isRollback ? undefined : (cancelled(group, restore) ?? writesResumed(group, restore));
  if (objection !== undefined) return rollBack(restore, objection);
  const loaded = loadedHolder(group, restore);
  if (loaded !== undefined) return { next: { ...restore, loaded, step: 'Replicate' } };
  const failure = jobOf(group, restore)?.failure ?? failedLoad(group, restore) ?? timedOut(group, restore);
  if (failure === undefined) return undefined;
  if (!isRollback) return rollBack(restore, failure);
  // The rollback's own load has failed. Try again after a delay, unless an operator has chosen a node's data.
  return (
    operatorChoice(group, restore) ??
    (elapsedMs(group, restore) < rollbackRetryMs ? undefined : rollBack(restore, failure))
  );
};

/** Continues with the node named by `accept-data-of`: the operator's way out when neither backup can be loaded. */
function operatorChoice(group: GroupFacts, restore: Restore): StepResult {
  const acceptance = group.overrides.acceptDataOf;
  if (acceptance === undefined || acceptance.epoch <= restore.fromEpoch) return undefined;
  const { name, data } = nodeOf(group, acceptance.node);
  if (data === undefined) return undefined;
  const failure = failed(`No backup could be loaded, and an operator accepted the data of ${name}.`);
  return { next: { ...restore, failure, loaded: holderAt(name, data), step: 'Replicate' } };
}

/** The Replicate step before the commit: waits until the loaded node is promoted and its role saved, or rolls back. */
const awaitPromotion: Step = (group, restore) => {
  if (group.spec.paused) return undefined;
  const { node, state } = holderOf(group, restore);
  if (restore.loaded === undefined) {
    // A rollback ends if the original is intact, or if an earlier restore lost it: the replaced data must not return.
    if (state === 'intact' || isSecondAttempt(group.status, restore)) return { end: restore };
    return state === 'lost' ? reloadOldData(group, restore) : undefined;
  }
  const hasTimedOut = timedOut(group, restore) !== undefined;
  if (state === 'lost' || (hasTimedOut && node.primary === undefined))
    return rollBack(restore, failedAfterLoad(restore));
  if (node.primary === undefined) return undefined;
  const objection = restore.failure === undefined ? writesResumed(group, restore) : undefined;
  if (objection !== undefined) return rollBack(restore, objection);
  return hasTimedOut || hasSavedRole(node) ? 'commit' : undefined;
};

/**
 * Waits for the replicas to resync while the programs already run, so that a finished restore means a protected group.
 */
const awaitReplicas: Step = (group, restore) => {
  const { node, state } = holderOf(group, restore);
  const isReplicated = othersThan(membersOf(group, restore), node).every(
    (other) => other.inSyncWith === node.name || isLongGone(other, group),
  );
  const isResyncOver = isReplicated || state === 'lost' || group.spec.paused;
  const isJobDone = jobOf(group, restore) !== undefined;
  return (isResyncOver && isJobDone) || timedOut(group, restore) !== undefined ? { end: restore } : undefined;
};

/** Picks the next node in turn to load the backup of the old data, which no server has any more. */
function reloadOldData(group: GroupFacts, restore: Restore): StepResult {
  const names = membersOf(group, restore).flatMap(({ name, data }) => (data === undefined ? [] : [name]));
  const to = names[(names.indexOf(restore.to) + 1) % names.length];
  return to === undefined ? undefined : { next: { ...restore, to, step: 'Load' } };
}

const steps: Readonly<Record<Restore['step'], Step>> = {
  Prepare: abortable(prepare),
  Load: (group, restore) =>
    (isLoadingAhead(restore) ? abortable(loadWhileServing) : loadWhileStopped)(group, restore),
  StopPrograms: abortable(stopPrograms),
  SaveCurrent: abortable(saveCurrent),
  Replicate: (group, restore) =>
    (isCommitted(group.status, restore) ? awaitReplicas : awaitPromotion)(group, restore),
};

/** Refuses what an older CLI would get wrong if it, not the controller, reads and writes the backups (`supplied`). */
function supplierFault(
  { spec, status }: GroupFacts,
  { supplied, backup: wanted, before }: Restore,
  { backup, ahead }: RestoreJob,
): RestoreFailure | undefined {
  if (supplied !== true) return undefined;
  // With `--undo` no backup is `wanted`, and the CLI picks `backup`. An older CLI picks the one that undoes the last
  // successful restore, even if a later one failed. At this step (Prepare), `before` is set only if an earlier restore
  // has lost the primary's data. It then names the backup that undoes that restore, so any other pick is wrong.
  const undoesEarlierRestore =
    before === undefined ? failedRestore(status.restores) !== undefined : backup?.id !== before;
  if (wanted === undefined && undoesEarlierRestore) {
    const message = `The last restore failed, and ${backup?.id} would undo an earlier one. If you want that data, restore it by its ID.`;
    return { kind: 'Refused', message };
  }
  // A current CLI has by now backed up the data to be replaced (`ahead`), unless the backup `before` holds it
  // already. If neither exists, the CLI is an older one, and those cannot serve a backup over TLS.
  if (spec.redis.tls !== undefined && before === undefined && ahead === undefined) {
    const message = "This command cannot serve a backup over TLS. Upgrade it to the controller's version.";
    return { kind: 'Unsupported', message };
  }
  return undefined;
}
