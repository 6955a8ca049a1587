import type { LastSeen, Status } from '../../../crd/status.ts';
import { isShortOf } from '../../lineage/compare.ts';
import { historyOf, lastWriteOf } from '../../lineage/history.ts';
import type { BeforeRestart } from '../../lineage/restart.ts';
import { mayLoseData } from '../../lineage/resync-risk.ts';
import { processAfter } from '../../lineage/run.ts';
import { ledgerAfter } from '../../lineage/update-ledger.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from '../group-facts.ts';
import { toLastSeen } from '../last-seen.ts';
import { instantOf } from '../time/wall-clock.ts';
import { copyHolding } from './kept-copies.ts';
import { journalOf } from './node-journal.ts';

/**
 * Updates the ledger with this probe. The ledger records each replication ID, and how it descends from earlier ones.
 */
export function withProbedLedger(group: GroupFacts): GroupFacts {
  const before = ledgerOf(group);
  const nodes = group.nodes.map((node) => {
    const { name, data, memory } = node;
    const recorded = memory.run === undefined ? dataOnRecord(group, name) : undefined;
    return {
      name,
      data,
      journal: journalOf(node.host),
      run: memory.run,
      lastSeen: memory.lastSeen,
      recorded,
      onReplica: onReplica(group, node),
    };
  });
  const comparisons = group.nodes.flatMap(({ content }) => content ?? []);
  const ledger = ledgerAfter(before, nodes, comparisons);
  return ledger === group.memory.ledger ? group : { ...group, memory: { ...group.memory, ledger } };
}

/** After this long (ms), the AOF sizes in status count as too old (`isOld`) to compare with those after a restart. */
const maxRecordAgeMs = 600_000;

/** Estimates from status which data the node last had, so that a new controller can notice a restart that lost some. */
function dataOnRecord({ status, now, wall }: GroupFacts, name: string): BeforeRestart | undefined {
  const { primaryLastSeen: seen, currentPrimary } = status;
  if (seen === undefined || seen.replicationId !== status.primaryReplicationId) return undefined;
  const shared = {
    ...historyOf(seen),
    keys: seen.keys,
    persistentKeys: seen.persistentKeys,
    expiringHashes: seen.expiringHashes,
    hadBacklog: hadReplica(status, seen),
  };
  const isOld = now - instantOf(wall, seen.time) > maxRecordAgeMs;
  if (name === currentPrimary) return { ...shared, aofBytes: seen.aofBytes, idleFrom: seen.idleFrom, isOld };
  const file = seen.replicaFiles?.find(({ node }) => node === name);
  // Give up if nothing in status shows that any replica ever had data of this primary: its offset would be a guess.
  if (!shared.hadBacklog && (file ?? seen.syncedOffset ?? seen.previousEndOffset) === undefined)
    return undefined;
  const offset = file?.offset ?? replicatedOffset(seen);
  // The key count is the primary's, so it is unreliable (`isOld`) for a replica that lacked the last write.
  return {
    ...shared,
    offset,
    aofBytes: file?.aofBytes,
    isOld: isOld || isShortOf({ ...shared, offset }, lastWriteOf(seen)),
  };
}

const hadReplica = ({ nodes = [] }: Status, { syncedOffset = 0 }: LastSeen): boolean =>
  syncedOffset > 0 || nodes.some(({ inSync }) => inSync === true);

/**
 * Returns the primary's last offset that replicas can have. If none was in sync, that is the end of its previous ID.
 */
export const replicatedOffset = ({ syncedOffset, previousEndOffset, offset }: LastSeen): number =>
  syncedOffset ?? (previousEndOffset === undefined ? offset : previousEndOffset - 1);

/**
 * Returns the position of the node's furthest replica, among those whose data the node may lack and no preserved
 * snapshot holds. If the node restarts with less data, and no probe saw it before, lost writes are counted from there.
 */
function onReplica(group: GroupFacts, { name, primary }: NodeFacts): LastSeen | undefined {
  const positions = group.nodes.flatMap(({ replica, follows, memory }) => {
    if (replica === undefined || follows !== name || replica.keys === 0) return [];
    if (primary !== undefined && !mayLoseData(ledgerOf(group), replica, primary)) return [];
    if (copyHolding(group, replica) !== undefined) return [];
    return [toLastSeen(replica, processAfter(memory.run, replica, group.now), group)];
  });
  return positions.sort((one, other) => other.offset - one.offset)[0];
}
