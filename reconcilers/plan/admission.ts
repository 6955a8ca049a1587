/**
 * Plans the resync guard, which keeps a full resync from destroying data. A "guarded" replica logs in with an
 * ACL user of its own. A server "admits" the replica by enabling that user, which a restart disables again.
 */

import type { Effect, EffectOf } from '../action.ts';
import { type GroupFacts, ledgerOf, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { admittedBy, cannotAdmit, isGuarded } from '../facts/replication/resync-guard.ts';
import { worded } from '../facts/wording.ts';
import { hasOnlyItsDisk } from '../lineage/history.ts';
import { mayLoseData } from '../lineage/resync-risk.ts';
import { deadLink } from '../primary/data-wording.ts';
import { type Finding, Reason } from '../reasons.ts';
import { isUnlinked, type Preservation, preserveStep } from './preserve.ts';

/**
 * Returns what a resync of `node` from `source` waits for: a comparison of keys or a snapshot. undefined:
 * nothing.
 */
function atRisk(group: GroupFacts, node: NodeFacts, source: NodeFacts): Preservation | undefined {
  const { data } = node;
  if (data === undefined || source.data === undefined) return undefined;
  // An admitted replica needs no new check: a source loses data only after a restart or failover, which
  // revoke admissions.
  const isAdmitted = node.follows === source.name && admittedBy(source).includes(node.name);
  if (isAdmitted) return undefined;
  if (node.replica !== undefined && node.content?.state === 'running')
    return { finding: comparingFinding(node, source) };
  if (!mayLoseData(ledgerOf(group), data, source.data)) return undefined;
  // safeguard: preserve-before-resync
  return preserveStep(group, node, source.name);
}

export const comparingFinding = (node: NodeFacts, source: NodeFacts): Finding =>
  worded({
    reason: Reason.ComparingData,
    fact: `The controller compares the keys of ${node.name} with those of ${source.name}.`,
    why: `Their histories do not show whether ${node.name} has data of its own.`,
  });

/** Whether the group has had a guard, and can have it again. */
export const canRestoreGuard = ({ nodes, status }: GroupFacts): boolean =>
  status.internal?.resyncGuard !== undefined && !nodes.some(cannotAdmit);

/** Why the guard keeps a replica of `source` from connecting, with the next step towards a snapshot of its data. */
export function whyNotAdmitted(
  group: GroupFacts,
  node: NodeFacts,
  source: NodeFacts,
): Preservation | undefined {
  if (node.replica === undefined || node.follows !== source.name) return undefined;
  // A replica that started from an old config file counts as guarded: it gets its guard in this pass, before a resync.
  if (!isGuarded(node) && !(hasOnlyItsDisk(node.replica) && canRestoreGuard(group))) return undefined;
  const pending = atRisk(group, node, source);
  if (pending === undefined || isUnlinked(node.replica)) return pending;
  // Begin no snapshot until the link is down. After a power loss or in a partition, the old link still shows as up.
  const isDead = node.replica.link === 'up' && source.data?.replicationId !== node.replica.replicationId;
  return { finding: isDead ? deadLink({ node, from: source }) : pending.finding };
}

/** Plans to make `replicas` the only nodes that `source` admits. Returns no action if that is so already. */
export function admitOnly(source: NodeFacts, replicas: readonly NodeFacts[]): EffectOf<'admitReplicas'>[] {
  const { name: node, data } = source;
  if (data?.guard?.admitted === undefined) return [];
  const { admitted, isOutdated } = data.guard;
  const names = othersThan(replicas, source).map(({ name }) => name);
  const isSame = names.length === admitted.length && names.every((name) => admitted.includes(name));
  return isSame && isOutdated !== true
    ? []
    : [{ kind: 'admitReplicas', node, runId: data.runId, replicas: names }];
}

/** Revokes the admissions at `source` of all nodes but `allowed`, and adds none. */
function revokeOthers(source: NodeFacts, allowed: readonly NodeFacts[]): EffectOf<'admitReplicas'>[] {
  const admitted = admittedBy(source);
  const stillAdmitted = allowed.filter(({ name }) => admitted.includes(name));
  return stillAdmitted.length < admitted.length ? admitOnly(source, stillAdmitted) : [];
}

/**
 * Revokes unsafe admissions between rival primaries: each may restart from a file that makes it a replica of another.
 */
export function separatePrimaries(group: GroupFacts): Effect[] {
  const { nodes } = group;
  return nodes.flatMap((source) => {
    const { primary: own } = source;
    if (own === undefined) return [];
    const allowed = nodes.filter(
      ({ primary }) => primary === undefined || !mayLoseData(ledgerOf(group), primary, own),
    );
    return revokeOthers(source, allowed);
  });
}

/**
 * While the primary `current` is down, revokes its admission at an old primary that was unreachable in the failover.
 */
export function revokeWhileDown({ nodes }: GroupFacts, current: NodeFacts): Effect[] {
  if (current.data !== undefined) return [];
  const others = othersThan(nodes, current);
  // `current` may start from a config file that makes it a replica of the old primary again.
  return others.flatMap((node) => (node.primary === undefined ? [] : revokeOthers(node, others)));
}

/** An unreachable node stays admitted, unless it may have writes of its own: `lastSeen` shows it was a primary. */
function keepsAdmission({ name, memory }: NodeFacts, primary: NodeFacts): boolean {
  // The admissions of an unguarded primary do not count, because it may have loaded them from disk.
  return memory.lastSeen === undefined && isGuarded(primary) && admittedBy(primary).includes(name);
}

/** The primary, and the nodes that may replicate from it. */
export function admissibleNodes(group: GroupFacts, primary: NodeFacts): NodeFacts[] {
  return group.nodes.filter((node) => {
    if (node.name === primary.name) return true;
    // safeguard: unseen-replica
    if (node.data === undefined) return keepsAdmission(node, primary);
    return (node.follows === primary.name ? whyNotAdmitted : atRisk)(group, node, primary) === undefined;
  });
}

/**
 * Plans the admissions and guards around a healthy primary. A standby in sync admits the same nodes as its
 * primary, so roles can be swapped at once, also by hand. A replica can resync from any node, so the others
 * revoke unsafe admissions.
 */
export function guardActions(group: GroupFacts, primary: NodeFacts): Effect[] {
  const { nodes } = group;
  // safeguard: resync-guard
  if (nodes.some(cannotAdmit))
    return nodes
      .filter((node) => isGuarded(node) && whyNotAdmitted(group, node, primary) === undefined)
      .map(({ name }) => ({ kind: 'setGuard', node: name, on: false }));
  const replicas = admissibleNodes(group, primary);
  const isSource = ({ name, inSyncWith }: NodeFacts): boolean => [name, inSyncWith].includes(primary.name);
  // setGuard rewrites the config file, which must not record the role of a second primary.
  const members = nodes.filter(({ name, follows }) => [name, follows].includes(primary.name));
  return [
    ...nodes.flatMap((node) => (isSource(node) ? admitOnly : revokeOthers)(node, replicas)),
    ...members
      .filter((node) => !isGuarded(node) || node.data?.guard?.needsSave === true)
      .map(({ name }): Effect => ({ kind: 'setGuard', node: name, on: true })),
  ];
}

/** Gives `to` the primary's admissions before a switchover, in case it has only just come into sync. */
export function admitForSwitchover(group: GroupFacts, from: NodeFacts, to: NodeFacts): Effect[] {
  return group.nodes.some(isGuarded) ? admitOnly(to, admissibleNodes(group, from)) : [];
}

/** Returns the nodes that stay admitted in a failover: `to`, and the reachable replicas that have nothing to lose. */
function admissibleInFailover(group: GroupFacts, to: NodeFacts): NodeFacts[] {
  const { data } = to;
  // The old primary and unreachable nodes may have extra writes, and a config file that points at `to` or its replicas.
  return group.nodes.filter(
    ({ name, replica }) =>
      name === to.name ||
      (data !== undefined && replica !== undefined && !mayLoseData(ledgerOf(group), replica, data)),
  );
}

export function admitForFailover(group: GroupFacts, to: NodeFacts): Effect[] {
  return group.nodes.some(isGuarded) ? admitOnly(to, admissibleInFailover(group, to)) : [];
}

/** Revokes admissions before the other replicas are repointed to `to`. */
export function revokeForFailover(group: GroupFacts, to: NodeFacts): Effect[] {
  const allowed = admissibleInFailover(group, to);
  return othersThan(group.nodes, to).flatMap((node) => revokeOthers(node, allowed));
}

type GuardChange = EffectOf<'admitReplicas' | 'setGuard'>;

/**
 * Returns a group to ordinary replication: it was deleted, or it is paused and the controller has lost the right
 * to admit replicas. Unreachable nodes still log in as their guard users, so they are admitted for good; in a paused
 * group only if they were admitted before. A replica that holds the only copy of some data stays guarded.
 */
export function releaseGuard(group: GroupFacts, why: 'paused' | 'deleted'): GuardChange[] {
  const { nodes } = group;
  const unreachable = nodes.filter(({ data }) => data === undefined);
  const mustWait = (node: NodeFacts): boolean => {
    const source = nodes.find(({ name }) => name === node.follows);
    if (source === undefined) return false;
    // A primary that is down may come back empty. A paused group will have a controller again, which can check.
    if (source.data === undefined) return why === 'paused' && !node.hearsPrimary;
    return whyNotAdmitted(group, node, source) !== undefined;
  };
  return nodes
    .filter((node) => isGuarded(node) && !mustWait(node))
    .flatMap((node): GuardChange[] => [
      ...admitOnly(
        node,
        unreachable.filter(({ name }) => why === 'deleted' || admittedBy(node).includes(name)),
      ),
      { kind: 'setGuard', node: node.name, on: false },
    ]);
}
