import type { Restore, RestoreFailure } from '../../crd/requests/restore-request.ts';
import type { Status, TransitionRecord } from '../../crd/status.ts';
import { isClosedToWrites } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, highestEpoch, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { isoTime } from '../facts/iso-time.ts';
import { epochOf } from '../facts/situation.ts';
import { watchedMs } from '../facts/time/watched-time.ts';
import { hasReached } from '../lineage/compare.ts';
import { Reason } from '../reasons.ts';
import { withRecord } from '../transition/history.ts';
import { hasRecentTimeout, holderAt, holderOf, isLongGone, jobOf, membersOf } from './holders.ts';
import { mayRunPrograms, placement } from './open-restore.ts';

const prepareSeconds = 3_600;
const stepSeconds = 120;
/** A step that transfers data gets more time, as if it ran at this speed. */
const bytesPerSecond = 500_000;
/** Delay between attempts to load the previous data, in ms. */
const retryMs = 30_000;

/** undefined: the step continues. */
type Move = { readonly next: Restore } | { readonly end: Restore } | undefined;
type Step = (group: GroupFacts, restore: Restore) => Move;

/** Advances the restore by at most one step. See docs/design/restore.md. */
export function withRestore(group: GroupFacts): Status {
  const { status, now } = group;
  const restore = status.restores?.open;
  if (restore === undefined) return status;
  const move = steps[restore.step](group, restore);
  if (move === undefined) return status;
  if ('end' in move) return closeRestore(group, move.end);
  const restores = { ...status.restores, open: { ...move.next, stepTime: isoTime(now) } };
  // Each step has its own epoch, so that the nodes refuse a late command of an earlier step.
  return { ...status, restores, epoch: highestEpoch(group) + 1 };
}

const failed = (message: string): RestoreFailure => ({ kind: 'Failed', message });
const isClosed = ({ data }: NodeFacts): boolean => data !== undefined && isClosedToWrites(data);
const elapsedMs = (group: GroupFacts, { stepTime }: Restore): number =>
  watchedMs(group, Date.parse(stepTime));

function timedOut(group: GroupFacts, restore: Restore): RestoreFailure | undefined {
  const { step, bytes } = restore;
  const transfer = step === 'StopPrograms' ? 0 : Math.ceil(bytes / bytesPerSecond);
  const seconds = step === 'Prepare' ? prepareSeconds : stepSeconds + transfer;
  if (elapsedMs(group, restore) <= seconds * 1000) return undefined;
  return failed(`The step ${step} timed out after ${seconds} s.`);
}

function cancelled({ overrides, spec }: GroupFacts, { request }: Restore): RestoreFailure | undefined {
  if (overrides.restore?.time === request && overrides.restore.cancel === true)
    return { kind: 'Cancelled', message: 'The restore was cancelled.' };
  return spec.paused ? failed('The group was paused meanwhile.') : undefined;
}

/** Until a node loads the backup, a restore can simply end: the standby is intact, and an ordinary failover works. */
const abortable =
  (step: Step): Step =>
  (group, restore) => {
    const { node, state } = holderOf(group, restore);
    const isLost = state === 'lost' || node.isLeaving;
    const failure =
      cancelled(group, restore) ??
      (isLost ? failed(`The primary ${node.name} failed or changed meanwhile.`) : undefined) ??
      jobOf(group, restore)?.failure ??
      timedOut(group, restore);
    if (failure !== undefined) return { end: { ...restore, failure } };
    return state === 'intact' ? step(group, restore) : undefined;
  };

const prepare: Step = (group, restore) => {
  const backup = jobOf(group, restore)?.backup;
  if (backup === undefined) return undefined;
  const placed = placement(group, restore.to);
  if ('kind' in placed) return hasRecentTimeout(group) ? undefined : { end: { ...restore, failure: placed } };
  const bytes = Math.max(placed.bytes, backup.memoryBytes);
  return { next: { ...restore, ...placed, bytes, backup: backup.id, step: 'StopPrograms' } };
};

const stopPrograms: Step = (group, restore) => {
  const isRunning = group.nodes.some((node) => mayRunPrograms(group, node));
  if (isRunning || !isClosed(nodeOf(group, restore.original.node))) return undefined;
  return { next: { ...restore, step: 'SaveCurrent' } };
};

/** Writes after the backup of the current data began would be in no backup. */
function reopened(group: GroupFacts, restore: Restore): RestoreFailure | undefined {
  const { node, state } = holderOf(group, restore);
  if (state !== 'intact' || isClosed(node)) return undefined;
  return failed(`${node.name} was opened to writes meanwhile, and they would be lost.`);
}

const saveCurrent: Step = (group, restore) => {
  const failure = reopened(group, restore);
  if (failure !== undefined) return { end: { ...restore, failure } };
  const before = jobOf(group, restore)?.backup?.id;
  return before === undefined ? undefined : { next: { ...restore, before, step: 'Load' } };
};

/** Returns to the original primary. If that has lost its data, `replicate` has the backup of that data loaded. */
const rollBack = ({ loaded: _, ...restore }: Restore, failure: RestoreFailure): Move => ({
  next: { ...restore, failure: restore.failure ?? failure, step: 'Replicate' },
});

const load: Step = (group, restore) => {
  if (group.spec.paused) return undefined;
  const isWayBack = restore.failure !== undefined;
  const objection = isWayBack ? undefined : (cancelled(group, restore) ?? reopened(group, restore));
  if (objection !== undefined) return rollBack(restore, objection);
  const job = jobOf(group, restore);
  const target = nodeOf(group, restore.to);
  const { name, replica, redis } = target;
  if (
    replica !== undefined &&
    job?.feed !== undefined &&
    hasReached(replica, { ...job.feed, offset: job.feed.offset ?? 0 }) &&
    replica.link !== 'syncing'
  )
    return { next: { ...restore, loaded: holderAt(name, replica), step: 'Replicate' } };
  const isDown = redis.state === 'refused' || isLongGone(target, group);
  const failure =
    job?.failure ??
    (isDown ? failed(`Redis on ${name} failed while it loaded the backup.`) : timedOut(group, restore));
  if (failure === undefined) return undefined;
  if (!isWayBack) return rollBack(restore, failure);
  return (
    accepted(group, restore) ?? (elapsedMs(group, restore) < retryMs ? undefined : rollBack(restore, failure))
  );
};

/** The operator's way out when neither backup can be loaded. */
function accepted(group: GroupFacts, restore: Restore): Move {
  const answer = group.overrides.acceptDataOf;
  if (answer === undefined || answer.epoch <= restore.fromEpoch) return undefined;
  const { name, data } = nodeOf(group, answer.node);
  if (data === undefined) return undefined;
  const failure = failed(`No backup could be loaded, and an operator accepted the data of ${name}.`);
  return { next: { ...restore, failure, loaded: holderAt(name, data), step: 'Replicate' } };
}

const replicate: Step = (group, restore) => {
  if (group.spec.paused) return undefined;
  const { node, state } = holderOf(group, restore);
  const isLate = timedOut(group, restore) !== undefined;
  if (state === 'lost' || (isLate && node.primary === undefined))
    return restore.loaded === undefined
      ? reload(group, restore)
      : rollBack(restore, failed(`Redis on ${node.name} failed after it had loaded the backup.`));
  if (node.primary === undefined) return undefined;
  // Programs wait for the replicas: until then, a crash of the primary could bring back an old snapshot.
  const isReplicated = othersThan(membersOf(group, restore), node).every(
    (other) => other.inSyncWith === node.name || isLongGone(other, group),
  );
  return isLate || (isReplicated && jobOf(group, restore) !== undefined) ? { end: restore } : undefined;
};

/** No server has the previous data any more. The nodes take turns at loading its backup. */
function reload(group: GroupFacts, restore: Restore): Move {
  const names = membersOf(group, restore).flatMap(({ name, data }) => (data === undefined ? [] : [name]));
  const to = names[(names.indexOf(restore.to) + 1) % names.length];
  return to === undefined ? undefined : { next: { ...restore, to, step: 'Load' } };
}

const steps: Readonly<Record<Restore['step'], Step>> = {
  Prepare: abortable(prepare),
  StopPrograms: abortable(stopPrograms),
  SaveCurrent: abortable(saveCurrent),
  Load: load,
  Replicate: replicate,
};

/** Records the result. The ordinary plan then opens the primary to writes and starts the programs. */
function closeRestore(group: GroupFacts, restore: Restore): Status {
  const { request, backup, before, failure, loaded, original, directory } = restore;
  const last = {
    request,
    completionTime: isoTime(group.now),
    primary: (loaded ?? original).node,
    ...(backup === undefined ? {} : { backup }),
    ...(before === undefined ? {} : { before }),
    ...(failure === undefined ? {} : { failure }),
  };
  const { open: _ended, ...known } = group.status.restores ?? {};
  const undo =
    failure === undefined && before !== undefined
      ? { undo: { backup: before, ...(directory === undefined ? {} : { directory }) } }
      : {};
  const isMoved = restore.step === 'Replicate' && loaded !== undefined;
  const moved = isMoved ? newPrimary(group, restore, loaded.node) : {};
  return { ...group.status, restores: { ...known, last, ...undo }, ...moved };
}

function newPrimary(group: GroupFacts, { original, startTime }: Restore, to: string): Status {
  const { status, now } = group;
  const { lastSeen } = nodeOf(group, to).memory;
  const from = original.node;
  const record: TransitionRecord = {
    kind: 'Adoption',
    ...(from === to ? {} : { from }),
    to,
    epoch: epochOf(status),
    cause: Reason.Restored,
    startTime,
    completionTime: isoTime(now),
  };
  return {
    currentPrimary: to,
    primaryReplicationId: lastSeen?.replicationId,
    primaryLastSeen: lastSeen,
    demoting: [...new Set([...(status.demoting ?? []), from])],
    ...withRecord(status, record),
  };
}
