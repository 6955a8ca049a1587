import { say } from '../facts/advice.ts';
import { refusesAlone } from '../facts/closed-to-writes.ts';
import { isDrained } from '../facts/drained-nodes.ts';
import { type GroupFacts, ledgerOf, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { endedHistories, sightOnRecord } from '../facts/last-seen.ts';
import type { PrimaryView } from '../facts/observation.ts';
import { acceptDataOf } from '../facts/operator-command.ts';
import { isGuarded } from '../facts/replication/resync-guard.ts';
import { isDataAccepted } from '../facts/situation.ts';
import { watchedMs } from '../facts/time/watched-time.ts';
import { compare } from '../lineage/compare.ts';
import { missingBytes } from '../lineage/estimate.ts';
import type { Advice } from '../reasons.ts';
import { leadInBytes } from './newer-standby.ts';
import { isStale } from './stale-primary.ts';

/** How long (ms) the choice of primary waits for a comparison. After that an estimate chooses, and the comparison goes on. */
const comparisonWaitMs = 2_000;
/** How long (s) it waits for a standby that was in sync: if the primary evidently has less than before, or only may have. */
const standbyWaitSeconds = { evident: 90, possible: 15, none: 0 } as const;

/** Why a primary that has just restarted is not used yet. Both waits count from the first answer of its new process. */
export function whyUnverified(group: GroupFacts, node: NodeFacts): Advice | undefined {
  const { status } = group;
  const { name, primary, memory } = node;
  if (primary === undefined || memory.run === undefined || status.currentPrimary !== name) return undefined;
  const { primaryReplicationId: own = primary.replicationId } = status;
  if (own === primary.replicationId || status.transition !== undefined) return undefined;
  if (isDataAccepted(group, name)) return undefined;
  const waitedMs = watchedMs(group, memory.run.since);
  const others = othersThan(group.nodes, node);
  // Without the guard, a replica that waits would resync.
  const compared = others.find((other) => other.content?.state === 'running' && isGuarded(other));
  if (compared !== undefined && waitedMs < comparisonWaitMs)
    return { message: `The controller compares its keys with those of ${compared.name}.` };
  const away = others.find((other) => isAwaited(group, other, primary));
  // A replica that has the data takes over, whoever else is away.
  if (away === undefined || isStale(group, node)) return undefined;
  // Once clients write, waiting only puts more of their writes at risk.
  if (memory.run.hasChanged === true && !refusesAlone(primary)) return undefined;
  const seconds = standbyWaitSeconds[lossAtRestart(group, node, primary)];
  if (waitedMs >= seconds * 1000) return undefined;
  return say`No program starts for up to ${String(seconds)} s while ${away.name}, which was in sync, does not answer. To continue with the data of ${name} now, run: ${acceptDataOf(group, name)}`;
}

function isAwaited(group: GroupFacts, node: NodeFacts, primary: PrimaryView): boolean {
  const { data, off, recorded, memory } = node;
  if (data !== undefined || off !== undefined || recorded?.inSync === undefined || isDrained(group, node))
    return false;
  if (recorded.inSync) return true;
  // It may have stopped a moment before its primary, as when a whole site shuts down.
  const { replicationId = '', syncedOffset: offset = 0 } = group.status.primaryLastSeen ?? {};
  return leadInBytes(group, memory.run?.position ?? { replicationId, offset }, primary) > 0;
}

/** The record may be hours old, so only a controller that saw the history end can show that nothing is missing. */
function lossAtRestart(
  group: GroupFacts,
  { name }: NodeFacts,
  primary: PrimaryView,
): keyof typeof standbyWaitSeconds {
  const [last] = endedHistories(group, name);
  const seen = last ?? sightOnRecord(group.status, name);
  if (seen === undefined) return 'possible';
  const ledger = ledgerOf(group);
  if (compare(ledger, seen, primary).kind === 'behind') return last === undefined ? 'possible' : 'none';
  const isEmptied = primary.keys === 0 && last === undefined;
  return isEmptied || (missingBytes(ledger, seen, primary) ?? 0) > 0 ? 'evident' : 'possible';
}
