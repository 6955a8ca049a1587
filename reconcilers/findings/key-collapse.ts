/** Records and reports a key collapse: the primary suddenly lost most of its keys, for example to FLUSHALL. */

import { plural } from '../../crd/plural.ts';
import type { KeyCollapse } from '../../crd/status/key-collapse-status.ts';
import type { Status } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { recordedPrimary } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { lastSeenOf } from '../facts/last-seen.ts';
import type { KeyMemory } from '../facts/memory.ts';
import { understudy } from '../facts/operator-command.ts';
import { keptId } from '../facts/replication/kept-copies.ts';
import { instantOf, stampSecond } from '../facts/time/wall-clock.ts';
import { paragraph, worded } from '../facts/wording.ts';
import { withFields } from '../fields.ts';
import { hasRegained, keyCountsAfter, keysBeforeCollapse } from '../lineage/key-collapse.ts';
import { Reason } from '../reasons.ts';
import { type Found, isAcknowledged } from './reported.ts';

const maxListedMs = 86_400_000;
/** The finding stays at least this long (ms) plus the longest `afterSeconds`, so it is sent even if new keys come. */
const minListedMs = 120_000;

/** Updates the key counts in memory, and keeps a detected collapse there until status has it. */
export function keysNow({ status, now, wall }: GroupFacts, node: NodeFacts): KeyMemory {
  const { name, primary, memory } = node;
  // Only the first probe after a collapse shows the drop, and that pass may not write status, so memory holds it.
  const pending = status.keyCollapse === undefined ? memory.keyCollapse : undefined;
  if (primary === undefined || name !== status.currentPrimary)
    return { keyCounts: memory.keyCounts, keyCollapse: pending };
  const lastProbe = lastSeenOf(status, node);
  const keys = lastProbe && keysBeforeCollapse(lastProbe, memory.keyCounts, primary);
  const detected =
    keys === undefined ? undefined : { time: stampSecond(wall, now), keys, ...newestCopy(status) };
  return { keyCounts: keyCountsAfter(memory.keyCounts, primary, now), keyCollapse: pending ?? detected };
}

/** The newest backup or snapshot. It is chosen when the collapse is found, because a later one lacks the keys. */
function newestCopy({ backups: { last } = {}, preserved: [snapshot] = [] }: Status): { backup?: string } {
  if (last?.id !== undefined && last.problem === undefined && last.keys !== 0) return { backup: last.id };
  // An earlier backup, which status does not name, may be newer than the snapshot.
  return snapshot === undefined || last !== undefined ? {} : { backup: keptId(snapshot) };
}

/** Sets or clears `status.keyCollapse`. A later collapse does not replace one that is still reported. */
export function withKeyCollapse(group: GroupFacts): Status {
  const { status } = group;
  const collapse =
    status.keyCollapse ?? group.nodes.find(({ memory }) => memory.keyCollapse)?.memory.keyCollapse;
  const keyCollapse = collapse === undefined || hasFindingEnded(group, collapse) ? undefined : collapse;
  return keyCollapse === status.keyCollapse ? status : withFields(status, { keyCollapse });
}

function areKeysBack(group: GroupFacts, collapse: KeyCollapse): boolean {
  const { primary } = recordedPrimary(group);
  return primary !== undefined && hasRegained(collapse, primary);
}

function hasFindingEnded(group: GroupFacts, collapse: KeyCollapse): boolean {
  const { spec, status, now, wall } = group;
  const at = instantOf(wall, collapse.time);
  const restore = status.restores?.last;
  const isRestored =
    restore !== undefined && !restore.failure && instantOf(wall, restore.completionTime) >= at;
  if (isRestored || now - at >= maxListedMs) return true;
  const delaySeconds = Math.max(0, ...(spec.notify ?? []).map(({ afterSeconds = 0 }) => afterSeconds));
  return now - at >= minListedMs + delaySeconds * 1000 && areKeysBack(group, collapse);
}

export function keysCollapsed(group: GroupFacts): Found | undefined {
  if (group.status.keyCollapse === undefined) return undefined;
  const { time, keys, backup } = group.status.keyCollapse;
  const reason = Reason.KeysCollapsed;
  const until = stampSecond(group.wall, instantOf(group.wall, time) + maxListedMs);
  const loss = `By ${time} the primary had lost most of its ${plural(keys, 'key')}`;
  if (areKeysBack(group, group.status.keyCollapse)) {
    const why = `${loss}, and it has at least 90% of that number again. This warning ends by itself.`;
    return worded({
      reason,
      severity: 'warning',
      until,
      fact: 'The keys are back, judging by their count.',
      why,
    });
  }
  const restore = understudy(group, 'restore', backup ?? 'ID', '--keys', '*');
  const step =
    backup === undefined
      ? say`To look for a backup from before, run: ${understudy(group, 'backups')}`
      : say`To copy the missing keys back from ${backup}, the newest known copy from before, run: ${restore}`;
  return worded({
    reason,
    severity: isAcknowledged(group.spec, { reason }) ? 'warning' : 'critical',
    until,
    fact: `${loss}.`,
    step,
    more: paragraph(
      backup === undefined ? say`To copy its keys back, run: ${restore}` : undefined,
      'The cause is FLUSHALL, FLUSHDB, mass deletion or eviction, and the replicas follow it.',
      `If that is normal here, add ${reason} to spec.acknowledge.`,
    ),
  });
}
