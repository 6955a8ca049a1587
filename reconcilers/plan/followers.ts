/**
 * Plans the REPLICAOF commands (`repoint`) that make the other nodes replicas of the primary without losing their data.
 */

import type { Status } from '../../crd/status.ts';
import type { Effect, EffectOf } from '../action.ts';
import { nodeOf } from '../facts/derive.ts';
import { type GroupFacts, ledgerOf, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import type { PrimaryView } from '../facts/observation.ts';
import { closedData, copyHolding } from '../facts/replication/kept-copies.ts';
import { isGuarded } from '../facts/replication/resync-guard.ts';
import { worded } from '../facts/wording.ts';
import { changesOf } from '../lineage/expiry.ts';
import { hasOnlyItsDisk } from '../lineage/history.ts';
import { mayLoseData } from '../lineage/resync-risk.ts';
import { extraPrimaries } from '../primary/decide-primary.ts';
import { type Finding, Reason } from '../reasons.ts';
import { canRestoreGuard, comparingFinding, whyNotAdmitted } from './admission.ts';
import { mayBePaused, type Preservation, preserveStep } from './preserve.ts';
import { mayUpdateLogin } from './settings/password-rotation.ts';

interface Takeover {
  readonly from: NodeFacts;
  readonly to: NodeFacts;
  readonly how: 'handOver' | 'promote';
}

/** Repoints the old primary's replicas to the new one, and the old primary itself if it is already demoted. */
export function moveFollowers(group: GroupFacts, { from, to, how }: Takeover): EffectOf<'repoint'>[] {
  const { nodes, status } = group;
  return othersThan(nodes, to).flatMap(({ name: node, replica, follows }): EffectOf<'repoint'>[] => {
    if (replica === undefined) return [];
    const wasPrimary = node === from.name;
    const repoint = { kind: 'repoint', node, to: to.name, wasPrimary } as const;
    if (follows === to.name) return wasPrimary && mayHavePaused(status, node) ? [repoint] : [];
    // A replica with data of its own is not repointed yet. Once the new node is primary, that data is preserved first.
    if (to.data !== undefined && mayLoseData(ledgerOf(group), replica, to.data)) return [];
    // Only a failover checks the offset: there, more data means that the old primary is back. In a switchover
    // it is normal.
    return [how === 'promote' ? { ...repoint, expectedOffset: replica.offset } : repoint];
  });
}

/** Whether writes may still be paused on the node: it was the recorded primary, or its demotion had begun. */
function mayHavePaused(status: Status, node: string): boolean {
  return [status.currentPrimary, status.transition?.from, ...(status.demoting ?? [])].includes(node);
}

export interface Followers {
  readonly actions: readonly Effect[];
  readonly notFollowing: Readonly<Record<string, Finding>>;
  readonly retryInMs?: number;
}

/** Makes every other node that answers a replica of the primary. Data that only such a node has is preserved first. */
export function makeReplicas(group: GroupFacts, primary: NodeFacts): Followers {
  const { nodes, status } = group;
  const actions: Effect[] = [];
  const notFollowing: Record<string, Finding> = {};
  const waits: number[] = [];
  const preserveFirst = (name: string, { finding, action, retryInMs }: Preservation): void => {
    notFollowing[name] = finding;
    if (action !== undefined) actions.push(action);
    if (retryInMs !== undefined) waits.push(retryInMs);
  };
  const extra = extraPrimaries(nodes, primary.name);
  // Extra primaries come first, since they accept writes. Preserving a replica's data can take long.
  const inOrder = [...extra, ...othersThan(nodes, primary).filter((node) => !extra.includes(node))];
  for (const node of inOrder) {
    const { name, data, follows } = node;
    if (data === undefined || primary.primary === undefined) continue;
    if (follows === primary.name) {
      if (isHalfDemoted(status, node, primary.name))
        actions.push({ kind: 'repoint', node: name, to: primary.name, wasPrimary: true });
      const preservation = whyNotAdmitted(group, node, primary);
      if (preservation !== undefined) preserveFirst(name, preservation);
      continue;
    }
    if (mayBeSyncingFrom(node, primary.primary)) continue;
    if (follows === name && node.content?.state === 'running') {
      notFollowing[name] = comparingFinding(node, primary);
      continue;
    }
    const source = extra.find((other) => isCopyOf(node, other));
    const waitsFor = source === undefined ? undefined : notFollowing[source.name];
    // The node has the same data as the extra primary that it replicates from, so one snapshot is enough for both.
    if (waitsFor?.reason === Reason.PreservingData) {
      notFollowing[name] = waitsFor;
      continue;
    }
    const hasOwnData = mayLoseData(ledgerOf(group), data, primary.primary);
    // safeguard: preserve-diverged
    const pending = hasOwnData ? preserveStep(group, node, primary.name) : undefined;
    // The snapshot's location is recorded first: once the node is a replica, nothing else shows it.
    if (pending !== undefined) {
      preserveFirst(name, pending);
      continue;
    }
    const refusal = refusedRole(node);
    if (refusal !== undefined) notFollowing[name] = refusal;
    const isGivenUp = hasOwnData && copyHolding(group, data) === undefined;
    actions.push(demotion(group, node, { to: primary.name, isGivenUp }));
  }
  return { actions, notFollowing, ...(waits.length === 0 ? {} : { retryInMs: Math.min(...waits) }) };
}

/** Whether the node may be in a full resync from the primary, by an unknown address. Only its end will show that. */
const mayBeSyncingFrom = ({ follows, replica }: NodeFacts, { replicas }: PrimaryView): boolean =>
  follows === undefined &&
  (replica?.link === 'syncing' || replica?.isInHandshake === true) &&
  replicas.some(({ state, port }) => state === 'syncing' && port !== 0);

/**
 * While no primary serves, turns the resync guard back on at nodes that restarted from a config file without
 * it. Otherwise one would copy the other within milliseconds of its start. As guarded replicas they keep
 * their data, and serve none.
 */
export function restoreGuards(group: GroupFacts, primary: NodeFacts): Effect[] {
  if (!canRestoreGuard(group) || group.status.transition !== undefined) return [];
  return group.nodes.flatMap((node): Effect[] => {
    const { name, data, follows, memory, recorded } = node;
    if (data === undefined || isGuarded(node)) return [];
    const guard: Effect = { kind: 'setGuard', node: name, on: true };
    if (data.role === 'replica') return follows !== undefined && hasOnlyItsDisk(data) ? [guard] : [];
    const isUnused = data.replicas.length === 0 && memory.run?.hasChanged !== true;
    const wasStandby = recorded?.inSync !== undefined;
    // Demote only an unused standby, and only if the primary's port is closed: an unreachable one may still
    // allow a resync.
    if (primary.redis.state !== 'refused' || !wasStandby || !isUnused || wasPromoted(data)) return [];
    const expected = { expectedOffset: data.offset, expectedChanges: changesOf(data) };
    return [
      guard,
      { kind: 'repoint', node: name, to: primary.name, wasPrimary: true, whileDown: true, ...expected },
    ];
  });
}

/**
 * True if promoted, not started from an RDB. Both leave a previous ID, but a start begins the backlog at that ID's end.
 */
function wasPromoted({ tookOver, previousEndOffset, backlog, hasNoBacklog }: PrimaryView): boolean {
  if (tookOver !== undefined) return true;
  if (previousEndOffset === undefined) return false;
  return hasNoBacklog === true || (backlog !== undefined && backlog.start !== previousEndOffset);
}

/**
 * Builds the `repoint`. `isGivenUp`: the node's own data may be discarded, even if its clients have written more since.
 */
function demotion(
  group: GroupFacts,
  node: NodeFacts,
  { to, isGivenUp }: { readonly to: string; readonly isGivenUp: boolean },
): Effect {
  const { name, data, primary } = node;
  const wasPrimary = primary !== undefined;
  const setLogin = data?.replicationLogin === 'wrong' && mayUpdateLogin(group.nodes, nodeOf(group, to));
  return {
    kind: 'repoint',
    node: name,
    to,
    wasPrimary,
    ...(setLogin ? { setLogin } : {}),
    ...(!wasPrimary && mayBePaused(node, group.status) ? { unpauseFirst: true } : {}),
    ...(data === undefined || isGivenUp ? {} : { expectedOffset: data.offset }),
    // Make it read-only in the same action, because its clients reconnect before the next pass corrects its settings.
    ...(data?.config['replica-read-only'] === 'no' ? { makeReadOnly: true } : {}),
    ...(data !== undefined && closedData(group.nodes, data) !== undefined ? { closed: true } : {}),
  };
}

/** Whether the node replicates from `source`, which is not the recorded primary, and has the same data. */
function isCopyOf({ replica, follows }: NodeFacts, { name, data }: NodeFacts): boolean {
  if (replica?.link !== 'up' || follows !== name) return false;
  return data?.replicationId === replica.replicationId;
}

/**
 * Whether the node's demotion began but may be incomplete: it may still have its old clients and its old config file.
 */
function isHalfDemoted(status: Status, { name, memory }: NodeFacts, primary: string): boolean {
  return status.demoting?.includes(name) === true && memory.demotedFor !== primary;
}

/**
 * Reports a refused REPLICAOF that only a person can fix: our ACL user lacks `+replicaof`, or the command is renamed.
 */
export function refusedRole({ name, memory }: NodeFacts): Finding | undefined {
  const { roleRefusal } = memory;
  if (roleRefusal === undefined) return undefined;
  const fact = `${name} refuses to change its role: ${roleRefusal.trim()}.`;
  const step = `Fix this on ${name}; the controller then goes on by itself.`;
  return worded({ reason: Reason.RoleChangeRefused, fact, step });
}
