/**
 * Handles the failure of a primary that a restore has left without a replica, and so with the only copy of the data.
 */

import type { OnlyCopy } from '../../crd/requests/restore-request.ts';
import { say } from '../facts/advice.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { acceptDataOf, confirmOff, understudy } from '../facts/operator-command.ts';
import { copyHolding, keptId } from '../facts/replication/kept-copies.ts';
import { isOriginal, isSidelined } from '../facts/replication/restoring.ts';
import { optionsOf } from '../facts/shell-word.ts';
import { paragraph, worded } from '../facts/wording.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import { redisToStart, startAdvice } from '../primary/remedy.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';

/**
 * Returns a verdict that blocks the group and lists the ways to recover. Each may lose writes, so an operator picks.
 */
export function lostCopyVerdict(group: GroupFacts, copy: OnlyCopy): PrimaryVerdict {
  const advice = isOriginal(copy) ? originalLostAdvice(group, copy) : restoredLostAdvice(group, copy);
  const blocked: Finding = {
    reason: Reason.RestoreInProgress,
    severity: 'critical',
    asksForData: true,
    ...advice,
  };
  return { current: copy.node, settled: false, blocked };
}

const restoreCommand = (group: GroupFacts, id: string, to: string | undefined) =>
  understudy(group, 'restore', id, ...optionsOf({ to }));

function restoredLostAdvice(group: GroupFacts, { node, backup, before, directory }: OnlyCopy): Advice {
  const undo = say`To return to the data from before the restore, run: ${restoreCommand(group, before, directory)}`;
  return worded({
    fact: `Redis on ${node} stopped before a replica had the restored data.`,
    why: 'Every node may now hold older data, so the group stays closed.',
    more: paragraph(
      'Each choice may give up the writes since the restore.',
      say`To load ${backup} again, run: ${restoreCommand(group, backup, directory)}`,
      backup === before ? undefined : undo,
      say`To continue with whatever ${node} loads from its disk, which may be the replaced data, run: ${acceptDataOf(group, node)}`,
    ),
  });
}

function originalLostAdvice(group: GroupFacts, { node, backup, directory }: OnlyCopy): Advice {
  const holder = nodeOf(group, node);
  const others = group.nodes.filter(({ name, data }) => name !== node && data !== undefined);
  const state =
    holder.data === undefined
      ? 'The group stays closed until it is back with all its data, or you choose.'
      : 'It is back, but may lack writes, so the group stays closed until you choose.';
  const snapshots = others.flatMap(({ name, data }) => {
    const snapshot = data && copyHolding(group, data);
    return snapshot === undefined
      ? []
      : `The snapshot ${keptId(snapshot)} has the data that ${name} had received.`;
  });
  // As in `restorePlan`, starting this Redis does not depend on the other nodes, hence the empty lists.
  const start = startAdvice(group, holder, redisToStart(group, holder, []), []);
  const lastResorts = others
    .filter(({ name }) => holder.off !== undefined && isSidelined(group.status, name))
    .map(
      ({ name }) =>
        say`To continue with whatever the restore has left on ${name}, run: ${acceptDataOf(group, name)}`,
    );
  const isUnreachable =
    holder.data === undefined && holder.host.state === 'silent' && holder.off === undefined;
  const lines = [
    `The backup ${backup} has the data from before the restore, but may lack the last writes.`,
    ...snapshots,
    start,
    say`To load that backup, run: ${restoreCommand(group, backup, directory)}`,
    say`To continue with whatever ${node} loads from its disk, which may be much older, run: ${acceptDataOf(group, node)}`,
    ...(isUnreachable
      ? [say`If ${node} is gone for good, power it off and run: ${confirmOff(group, node)}`]
      : []),
    ...lastResorts,
  ];
  return worded({
    fact: `Redis on ${node} was lost while a restore had taken its standby.`,
    why: state,
    more: paragraph(...lines),
  });
}
