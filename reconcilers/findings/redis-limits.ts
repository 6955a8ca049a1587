/** Builds the findings on Redis itself: maxmemory, maxclients, persistence, unknown replicas and blocked writes. */

import type { Address } from '../../crd/status/internal-status.ts';
import { say } from '../facts/advice.ts';
import { clientShare } from '../facts/clients/turned-away.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import type { ServerView } from '../facts/observation.ts';
import { firstFew } from '../facts/outside-text.ts';
import { redisCommand } from '../facts/redis-command.ts';
import { activeRestore } from '../facts/replication/restoring.ts';
import { onWall } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { presentCost, specEdit } from '../plan/settings/setting-advice.ts';
import { lastPersistence } from '../primary/awaited-standby.ts';
import { lastingBlock, stuckAfterSeconds, whyPauseStays } from '../primary/blocked-writes.ts';
import { type Finding, Reason } from '../reasons.ts';
import { chainFindings } from './certificate.ts';
import { keysCollapsed } from './key-collapse.ts';
import type { Found } from './reported.ts';

/** Memory use hovers around the limit while writes are refused, so the finding outlasts a refusal by this long (ms). */
const oomLingerMs = 60_000;

export const wasListed = ({ findings = [] }: GroupFacts['status'], reason: Reason, node: string): boolean =>
  findings.some((one) => one.reason === reason && one.subject === node);

const memoryShare = ({ usedMemoryBytes, uncountedMemoryBytes = 0, maxMemoryBytes }: ServerView): number =>
  maxMemoryBytes === undefined ? 0 : (usedMemoryBytes - uncountedMemoryBytes) / maxMemoryBytes;

function cannotEvict({ config, keys, persistentKeys }: ServerView): boolean {
  const policy = config['maxmemory-policy'] ?? '';
  return policy === 'noeviction' || (policy.startsWith('volatile-') && keys === persistentKeys);
}

/** When (ms) a primary near `maxmemory` was last seen to refuse writes. */
export function lastOutOfMemory({ primary, memory }: NodeFacts, now: number): number | undefined {
  if (primary === undefined || memoryShare(primary) < 0.9) return undefined;
  const before = memory.previousView;
  const hasRefused = before !== undefined && (primary.oomErrors ?? 0) > (before.oomErrors ?? 0);
  return hasRefused || (memoryShare(primary) >= 1 && cannotEvict(primary)) ? now : memory.outOfMemoryAt;
}

function outOfMemory({ spec, now }: GroupFacts, node: NodeFacts | undefined): Finding | undefined {
  const at = node?.memory.outOfMemoryAt;
  if (node === undefined || at === undefined || now - at > oomLingerMs) return undefined;
  return worded({
    reason: Reason.OutOfMemory,
    severity: 'critical',
    subject: node.name,
    fact: `${node.name} refuses writes (OOM): it has reached maxmemory and cannot evict keys.`,
    step: 'Raise spec.redis.config.maxmemory, or delete data.',
    more: say`To find the largest keys, run on ${node.name}: ${redisCommand(spec, node, ['--memkeys'])}`,
  });
}

/** Returns `now` if the INFO counter has grown since the previous probe. */
export function lastGrowth(
  { data, memory: { previousView: before } }: NodeFacts,
  counter: 'delayedFsyncs' | 'rejectedConnections',
  now: number,
): number | undefined {
  return before !== undefined && (data?.[counter] ?? 0) > (before[counter] ?? 0) ? now : undefined;
}

/**
 * True if `at` is within the last 30 s. That is below a sink's default delay, so only a recurring event is notified.
 */
export const isRecent = (at: number | undefined, now: number): boolean =>
  at !== undefined && now - at < 30_000;

function rejectedConnections({ now }: GroupFacts, { name, memory }: NodeFacts): Finding | undefined {
  if (!isRecent(memory.rejectedAt, now)) return undefined;
  const fact = `Redis on ${name} has rejected connections, because of maxclients or protected-mode.`;
  const step = 'If they come in bursts, raise spec.redis.config.maxclients.';
  return worded({ reason: Reason.ConnectionsRejected, subject: name, fact, step });
}

export const fewClientsShare = 0.8;

/** Reports a Redis at 90% of `maxclients`. The finding clears below 80%, so that it does not flap. */
function nearMaxClients({ spec, status }: GroupFacts, node: NodeFacts): Finding | undefined {
  const { name, data } = node;
  const wasNear = wasListed(status, Reason.MaxClientsNear, name);
  if (!(data && clientShare(data) >= (wasNear ? fewClientsShare : 0.9))) return undefined;
  return worded({
    reason: Reason.MaxClientsNear,
    subject: name,
    fact: `Redis on ${name} has nearly reached maxclients (${String(data.config.maxclients)}).`,
    why: 'At the limit it rejects new connections, including those of replicas and the controller.',
    step: 'Raise spec.redis.config.maxclients, or close leaked connections.',
    more: say`To list them, run on ${name}: ${redisCommand(spec, node, ['CLIENT', 'LIST'])}`,
  });
}

function noPersistence(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const { name } = node;
  const reason = Reason.NoPersistence;
  if (lastPersistence(group.status, node) !== false) return undefined;
  const remedy =
    presentCost(group, 'save', '900 1') ?? `If its data folder is writable, ${specEdit('save', '900 1')}.`;
  return worded({
    reason,
    subject: name,
    fact: `Redis on ${name} has no persistence (save "" and appendonly no), so it restarts without its data.`,
    step: remedy,
  });
}

export function redisFindings(group: GroupFacts, primary: NodeFacts | undefined): Found[] {
  const found: (Found | undefined)[] = [
    outOfMemory(group, primary),
    blockedWrites(group, primary),
    keysCollapsed(group),
  ];
  for (const node of group.nodes) {
    const validity = node.data?.certificate;
    found.push(
      nearMaxClients(group, node),
      rejectedConnections(group, node),
      validity &&
        chainFindings(node.name, `Redis on ${node.name}`, [validity], onWall(group.wall, group.now))[0],
      noPersistence(group, node),
      unknownReplicas(group, node),
    );
  }
  return found.filter((finding) => finding !== undefined);
}

const addressOf = (at: Address | undefined): string => `${at?.host}:${at?.port}`;

/**
 * Reports replicas that are certainly not in `spec.nodes`. Fencing uses `hasOutsideReplica`, which assumes the worst.
 */
function unknownReplicas(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const { name, primary, replica } = node;
  // A backup announces no port, like redis-cli --rdb.
  const attached = (primary?.replicas ?? replica?.chained ?? [])
    .filter(({ port }) => port !== 0)
    .map(addressOf);
  const others = othersThan(group.nodes, node);
  const unknown = [...new Set(attached)].filter(
    (at) => !others.some(({ spec }) => addressOf(spec?.redis) === at),
  );
  if (unknown.length === 0) return undefined;
  const reason = Reason.ReplicaNotInSpec;
  // Each of these nodes of the group may explain one unknown address, because of NAT, DNS or `replica-announce-ip`.
  const maybeAliased = others.filter((other) => {
    if (attached.includes(addressOf(other.spec?.redis))) return false;
    const mayFollow = other.primary === undefined && (other.follows ?? name) === name;
    // A listed finding clears only if the node's link is up. Otherwise a node that left counts too: its link lingers.
    return wasListed(group.status, reason, name)
      ? mayFollow && other.replica?.link === 'up'
      : mayFollow || primary !== undefined;
  });
  if (unknown.length <= maybeAliased.length) return undefined;
  const addressList = `${maybeAliased.length === 0 ? '' : 'among '}${firstFew(unknown.sort())}`;
  return worded({
    reason,
    subject: name,
    fact: `${name} has a replica that is not in spec.nodes (${addressList}).`,
    why: 'It receives all data, and is neither repointed nor promoted in a failover.',
    step: `Add it to spec.nodes, detach it, or add ${reason} to spec.acknowledge.`,
    more: say`To see its connection, run on ${name}: ${redisCommand(group.spec, node, ['CLIENT', 'LIST', 'TYPE', 'replica'])}`,
  });
}

/** The controller's own pauses and write fences are usually over within this time (s). */
export const briefBlockSeconds = 2;

const pauses = {
  pause: { by: 'CLIENT PAUSE', end: ['CLIENT', 'UNPAUSE'] },
  failover: { by: 'a FAILOVER that waits for a replica', end: ['FAILOVER', 'ABORT'] },
} as const;

/**
 * Reports a primary that answers but accepts no writes. A failing disk and a lack of memory have their own findings.
 */
export function blockedWrites(group: GroupFacts, node: NodeFacts | undefined): Finding | undefined {
  if (node === undefined || activeRestore(group.status) !== undefined) return undefined;
  const block = lastingBlock(node, group, briefBlockSeconds);
  const about = { severity: 'critical', subject: node.name } as const;
  if (block === 'replicas') {
    return worded({
      reason: Reason.PrimaryRefusesWrites,
      ...about,
      fact: `${node.name} refuses writes (NOREPLICAS): it has fewer replicas than min-replicas-to-write requires.`,
      why: 'The controller lifts that once it is safe, so leave the setting alone.',
      step: `If this lasts, allow the controller's Redis user CONFIG SET on ${node.name}.`,
    });
  }
  if (block !== 'pause' && block !== 'failover') return undefined;
  const { by, end } = pauses[block];
  if (group.status.transition !== undefined || node.isLeaving) {
    const message = `All writes on ${node.name} are held by ${by}, so that none is lost while it hands over or stops.`;
    return { reason: Reason.WritesPaused, ...about, message };
  }
  const why = whyPauseStays(group, node);
  const next =
    why === undefined
      ? `The controller ends that after ${stuckAfterSeconds(group)} s.`
      : `The controller leaves that alone, because ${why}.`;
  return worded({
    reason: Reason.WritesPaused,
    ...about,
    fact: `All writes on ${node.name} are held by ${by}.`,
    why: next,
    step: say`To end it now, run on ${node.name}: ${redisCommand(group.spec, node, end)}`,
  });
}
