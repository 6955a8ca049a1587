import type { Restore } from '../../crd/requests/restore-request.ts';
import type { Status, TransitionRecord } from '../../crd/status.ts';
import { nodeOf, withStatus } from '../facts/derive.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { isoTime } from '../facts/iso-time.ts';
import { epochOf } from '../facts/situation.ts';
import { Reason } from '../reasons.ts';
import { withRecord } from '../transition/history.ts';

/** Records the result. The ordinary plan then opens the primary to writes and starts the programs. */
export function closeRestore(group: GroupFacts, restore: Restore): GroupFacts {
  const { request, backup, before, failure, loaded, original, directory } = restore;
  const last = {
    request,
    completionTime: isoTime(group.now),
    primary: (loaded ?? original).node,
    ...(backup === undefined ? {} : { backup }),
    ...(before === undefined ? {} : { before }),
    ...(failure === undefined ? {} : { failure }),
  };
  const undo =
    failure === undefined && before !== undefined
      ? { backup: before, ...(directory === undefined ? {} : { directory }) }
      : group.status.restores?.undo;
  const status = { ...group.status, restores: { last, ...(undo === undefined ? {} : { undo }) } };
  if (restore.step !== 'Replicate') return withStatus(group, status);
  const changed = loaded === undefined ? {} : newPrimary(group, restore, loaded.node);
  return withStatus(group, { ...status, ...changed });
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
