import type { LastSeen, Status } from '../../crd/status.ts';
import { compare } from '../lineage/compare.ts';
import { type History, historyOf } from '../lineage/history.ts';
import type { Ledger } from '../lineage/ledger.ts';
import { refusesAlone } from './closed-to-writes.ts';
import type { GroupFacts, NodeFacts } from './group-facts.ts';
import { ledgerOf } from './group-facts.ts';
import { isoTime } from './iso-time.ts';
import type { NodeMemory, Pace } from './memory.ts';
import type { PrimaryView } from './observation.ts';
import { measured } from './pace.ts';

/** The position of the recorded primary, if that is the node. It may be hours old. */
export function sightOnRecord(status: Status, node: string): LastSeen | undefined {
  const { currentPrimary, primaryReplicationId, primaryLastSeen: seen } = status;
  return currentPrimary === node && seen?.replicationId === primaryReplicationId ? seen : undefined;
}

/** What is known of the node as a primary, by this process or by the one before it. */
export const lastSightOf = (status: Status, { name, lastSeen }: Pick<NodeFacts, 'name' | 'lastSeen'>) =>
  lastSeen ?? sightOnRecord(status, name);

/** The recorded position of the primary `node`, if this copy of its history has not got that far. */
export function sightAheadOf(status: Status, node: string, copy: History): LastSeen | undefined {
  const sight = sightOnRecord(status, node);
  // safeguard: recorded-position
  return sight?.replicationId === copy.replicationId && sight.offset > copy.offset ? sight : undefined;
}

type Sights = Pick<
  NodeMemory,
  'lastSeen' | 'seenBefore' | 'emptiedAfter' | 'pace' | 'returnedAofBytes' | 'wholeReturns'
>;

/** What a primary was seen with ends when it has copied the data of another one. */
const nothing = {
  lastSeen: undefined,
  seenBefore: undefined,
  emptiedAfter: undefined,
  returnedAofBytes: undefined,
  wholeReturns: undefined,
} as const;

/**
 * The memory of a primary that answers: its present position and, if it restarted, its position before that. While it is on
 * record as the primary, the memory is kept: a promotion by hand is compared with it.
 */
export function sightsNow(
  group: Pick<GroupFacts, 'status' | 'now' | 'nodes' | 'memory'>,
  node: NodeFacts,
): Partial<Sights> {
  const { status, now, nodes } = group;
  const { memory: before, primary, replica, hasOutsideReplica } = node;
  if (primary === undefined)
    return replica?.link === 'up' && status.currentPrimary !== node.name ? nothing : {};
  const pace = measured(before.pace, primary, now);
  // A replica outside the group may go on acknowledging its writes, even when the whole group has lost contact.
  const refuses = refusesAlone(primary) && !hasOutsideReplica;
  const lastSeen = { ...seen(primary, pace, now), ...replicaFiles(primary, nodes), refusesAlone: refuses };
  if (before.lastSeen === undefined || before.lastSeen.replicationId === lastSeen.replicationId)
    return { lastSeen, pace };
  const { aofBytes } = primary;
  return {
    lastSeen,
    seenBefore: before.lastSeen,
    emptiedAfter: cameBackWithout(ledgerOf(group), before.lastSeen, primary)
      ? before.lastSeen
      : before.emptiedAfter,
    returnedAofBytes: aofBytes ?? before.returnedAofBytes,
    wholeReturns: wholeReturns(before, aofBytes),
    pace,
  };
}

function replicaFiles(primary: PrimaryView, nodes: readonly NodeFacts[]): Pick<LastSeen, 'replicaFiles'> {
  if (primary.aofBytes === undefined) return {};
  const files = nodes.flatMap(({ replica }) => {
    if (replica?.replicationId !== primary.replicationId) return [];
    const { runId, offset, aofBytes, aofBaseBytes } = replica;
    return aofBytes === undefined || aofBaseBytes === undefined
      ? []
      : [{ runId, offset, aofBytes, aofBaseBytes }];
  });
  return files.length === 0 ? {} : { replicaFiles: files };
}

/** It came back without most of its data. */
export const isMostGone = ({ keys = 0 }: LastSeen, { keys: left }: Pick<PrimaryView, 'keys'>): boolean =>
  2 * left < keys;

/** Where its history shows that it has every write, the missing keys expired or were deleted. */
const cameBackWithout = (ledger: Ledger, seen: LastSeen, primary: PrimaryView): boolean =>
  isMostGone(seen, primary) && compare(ledger, seen, primary).kind !== 'behind';

const keptReturns = 8;

function wholeReturns(
  { lastSeen, wholeReturns: former = [] }: NodeMemory,
  aofBytes: number | undefined,
): NonNullable<NodeMemory['wholeReturns']> {
  if (lastSeen?.aofBytes === undefined || aofBytes === undefined || aofBytes < lastSeen.aofBytes) return [];
  return [...former, { replicationId: lastSeen.replicationId, aofBytes }].slice(-keptReturns);
}

function seen(view: PrimaryView, pace: Pace, now: number): LastSeen {
  return {
    ...historyOf(view),
    keys: view.keys,
    ...(view.aofBytes === undefined ? {} : { aofBytes: view.aofBytes }),
    ...(pace.bytesPerSecond === undefined ? {} : { bytesPerSecond: pace.bytesPerSecond }),
    time: isoTime(now),
  };
}
