/** Writes a restore's outcome to status. Nodes left with the wrong data are "sidelined": unused until they resync. */

import type { Restore } from '../../crd/requests/restore-request.ts';
import type { Status, TransitionRecord } from '../../crd/status.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, highestEpoch, type NodeFacts } from '../facts/group-facts.ts';
import { isCommitted, isOriginal } from '../facts/replication/restoring.ts';
import { stamp } from '../facts/time/wall-clock.ts';
import { hasOnlyItsDisk } from '../lineage/history.ts';
import { Reason } from '../reasons.ts';
import { withRecord } from '../transition/history.ts';
import { holderAt, holderOf } from './holders.ts';
import { onlyCopyDuring } from './only-copy.ts';
import { sidelinedIn, withSidelined } from './sidelined.ts';
import { withResult } from './undo.ts';

/** Records the node with the backup as primary. The ordinary plan then allows writes, starts programs and resyncs. */
export function commitRestore(group: GroupFacts, restore: Restore): Status {
  const { status, now, wall } = group;
  const { original, startTime, members, backup = '', before = '', directory, failure } = restore;
  const { name: to, primary, memory } = holderOf(group, restore).node;
  if (primary === undefined) return status;
  const from = original.node;
  const epoch = highestEpoch(group) + 1;
  const record: TransitionRecord = {
    kind: 'Adoption',
    ...(from === to ? {} : { from }),
    to,
    epoch,
    cause: Reason.Restored,
    startTime,
    completionTime: stamp(wall, now),
  };
  const location = directory === undefined ? {} : { directory };
  const isNewUndo = failure === undefined && status.restores?.undo?.backup !== before;
  const committed: Status = {
    ...status,
    epoch,
    currentPrimary: to,
    primaryReplicationId: primary.replicationId,
    primaryLastSeen: memory.lastSeen,
    demoting: [...new Set([...(status.demoting ?? []), from])],
    restores: { ...status.restores, ...(isNewUndo && { undo: { backup: before, ...location } }) },
    ...withRecord(status, record),
  };
  const staleMembers = [...sidelinedIn(status), ...members.map((node) => ({ node }))].filter(
    ({ node }) => node !== to,
  );
  // Until a replica has resynced, the data is only on the new primary. Record that, and the backups to fall back on.
  const backups = { backup: failure === undefined ? backup : before, before, ...location };
  return withSidelined(committed, staleMembers, { ...holderAt(to, primary), ...backups });
}

/**
 * Ends the restore and records its result. If it ends before `commitRestore`, sidelines the nodes it may have changed.
 */
export function closeRestore(group: GroupFacts, restore: Restore): Status {
  const { status, wall } = group;
  const { request, backup, before, ahead, directory, failure, loaded, original } = restore;
  const sidelinesNone = restore.step === 'Prepare' || isCommitted(status, restore);
  const onlyCopy = sidelinesNone ? undefined : onlyCopyDuring(group, restore);
  const last = {
    request,
    completionTime: stamp(wall, group.now),
    primary: (loaded ?? original).node,
    ...(backup === undefined ? {} : { backup }),
    ...(before === undefined ? {} : { before }),
    // Both back up the replaced data: `ahead` while writes went on, `before` once they stopped. The latter wins.
    ...(ahead !== undefined && before === undefined && { ahead }),
    ...(isOriginal(onlyCopy) && { upTo: onlyCopy.upTo }),
    ...(directory === undefined ? {} : { directory }),
    ...(failure === undefined ? {} : { failure }),
  };
  const ended = { ...status, restores: withResult(status.restores, last) };
  if (sidelinesNone) return ended;
  // Until `before` exists, only the standby that loaded the backup can have other data, and it is sidelined already.
  const members = before === undefined ? [] : restore.members.map((node) => ({ node }));
  const staleNodes = [...members, ...sidelinedIn(status)].filter(
    ({ node }) => node !== original.node && !isSameReplicaAsBefore(nodeOf(group, node), restore),
  );
  // Raise the epoch, so that the nodes refuse a late command to load or to promote.
  return withSidelined({ ...ended, epoch: highestEpoch(group) + 1 }, staleNodes, onlyCopy);
}

const isSameReplicaAsBefore = ({ replica, follows }: NodeFacts, { original }: Restore): boolean =>
  follows === original.node &&
  replica?.replicationId === original.replicationId &&
  replica.link !== 'syncing' &&
  replica.resyncFailed !== true &&
  !hasOnlyItsDisk(replica);
