/** Saves CPU for a healthy group with nothing to do ("at rest"): reuses the last decision and skips the planner. */
import type { NodeStatus, Status } from '../../crd/status.ts';
import { clientShare } from '../facts/clients/turned-away.ts';
import { isStandbyReady } from '../facts/condition-of.ts';
import { derive } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isSame, type Tolerance } from '../facts/is-same.ts';
import type { Memory } from '../facts/memory.ts';
import type { NodeObservation } from '../facts/observation.ts';
import { isInSync, lagBytes } from '../facts/replication/replication-link.ts';
import type { Situation } from '../facts/situation.ts';
import { fewClientsShare } from '../findings/redis-limits.ts';
import { isShortOf } from '../lineage/compare.ts';
import { noteProbe } from '../note-probe.ts';
import { deviatingSettings } from '../plan/settings/costly-settings.ts';
import { type Decision, decide, reconcile } from '../reconcile.ts';
import { primaryObservation } from '../report/primary-observation.ts';
import { isIdle } from '../requests/exclusions.ts';

/** How far ahead (ms) the planner is run to see whether a timer fires. No pass is skipped beyond that. */
const lookAheadMs = 30_000;
/** The look-ahead is repeated this long (ms) before it expires, and no more often. */
const renewalMs = 4_500;

/** The cached last pass of a group at rest. Losing it costs only time. */
export interface Rest {
  readonly situation: Situation;
  readonly decision: Decision;
  /** No timer fires before this time (ms), as long as the inputs stay the same. */
  readonly quietUntil: number;
  /** When (ms) the planner was last run ahead to find `quietUntil`. */
  readonly lookedAheadAt: number;
}

export interface Decided {
  readonly decision: Decision;
  readonly isSkipped: boolean;
  /** The cache for the next pass, or undefined if the group is not at rest. */
  readonly rest: Rest | undefined;
}

const never = Number.NEGATIVE_INFINITY;

/**
 * Gives the same decision as a full pass. Only a changed input or a timer can change a decision, so the planner is
 * skipped while the inputs differ only harmlessly, and a look-ahead (`isQuietAt`) has shown that no timer fires.
 */
export function decideOrSkip(situation: Situation, rest: Rest | undefined): Decided {
  const reused = rest && reusedDecision(situation, rest);
  if (rest !== undefined && reused !== undefined)
    return { decision: reused, isSkipped: true, rest: { ...rest, situation, decision: reused } };
  const decision = decide(situation);
  const next = isAtRest(situation, decision) ? restAfter(situation, decision, rest) : undefined;
  return { decision, isSkipped: false, rest: next };
}

/**
 * Returns the cached decision with this probe's figures, or undefined to run the planner. Memory is updated for proofs.
 */
function reusedDecision(situation: Situation, rest: Rest): Decision | undefined {
  const { now } = situation;
  const { decision } = rest;
  if (now < rest.situation.now || now >= rest.quietUntil) return undefined;
  if (situation.memory !== decision.memory || !isWithinLimits(situation)) return undefined;
  if (!hasSameInputs(rest.situation, situation) && !differsHarmlessly(rest.situation, situation))
    return undefined;
  const facts = derive(situation);
  const memory = noteProbe(facts);
  if (facts.nodes.some(hasOffsetDropped)) return undefined;
  if (!hasSameMemory(decision.memory, memory)) return undefined;
  const lastSeen = primaryObservation(
    { status: facts.status, nodes: facts.nodes, memory },
    decision.verdict.current,
  );
  return {
    ...decision,
    memory,
    status: { ...decision.status, nodes: updatedNodes(decision.status, facts), ...lastSeen },
  };
}

const differsHarmlessly = (before: Situation, after: Situation): boolean =>
  hasSameInputs(before, after, 'gauges') && !dependsOnGauges(before) && !dependsOnGauges(after);

/**
 * True if a gauge (`used_memory`, the client count) could change the decision unseen by `isWithinLimits` and `Memory`.
 */
function dependsOnGauges({ spec, observation }: Situation): boolean {
  const views = observation.nodes.map(({ redis }) => redis).filter((view) => view.state === 'answers');
  return views.some(
    (view) =>
      clientShare(view) >= fewClientsShare ||
      // `used_memory` decides whether a standby is too small, a save is overdue, or a withheld setting is affordable.
      view.maxMemoryBytes !== views[0]?.maxMemoryBytes ||
      view.childSeconds !== undefined ||
      deviatingSettings(spec, view).length > 0,
  );
}

const hasOffsetDropped = ({ data, memory: { previousView } }: NodeFacts): boolean =>
  data !== undefined && previousView !== undefined && isShortOf(data, previousView);

function updatedNodes({ nodes = [], currentPrimary }: Status, facts: GroupFacts): NodeStatus[] {
  const primary = facts.nodes.find(({ name }) => name === currentPrimary)?.primary;
  return nodes.map((node) => {
    const data = facts.nodes.find(({ name }) => name === node.name)?.data;
    if (primary === undefined || data === undefined) return node;
    const { usedMemoryBytes } = data;
    if (data.role === 'primary') return { ...node, usedMemoryBytes };
    return {
      ...node,
      usedMemoryBytes,
      lagBytes: lagBytes(data, primary),
      lastIoSecondsAgo: data.lastIoSeconds ?? 0,
    };
  });
}

/**
 * Builds the cache. Looks ahead only after two passes with the same inputs, so a changing group does not pay for it.
 */
function restAfter(situation: Situation, decision: Decision, before: Rest | undefined): Rest {
  const { now } = situation;
  const lookedAheadAt = before?.lookedAheadAt ?? never;
  const rest: Rest = { situation, decision, quietUntil: never, lookedAheadAt };
  const isUnchanged =
    before !== undefined &&
    hasSameInputs(before.situation, situation, 'gauges') &&
    hasSameMemory(before.decision.memory, decision.memory);
  if (!isUnchanged) return rest;
  const { quietUntil } = before;
  if (quietUntil >= now + renewalMs || now < lookedAheadAt + renewalMs) return { ...rest, quietUntil };
  const horizon = now + lookAheadMs;
  return { ...rest, lookedAheadAt: now, quietUntil: isQuietAt(horizon, rest) ? horizon : quietUntil };
}

/**
 * Runs the planner on the cached probe as if it were made at the future time `now`. True if the decision is
 * the same. A timer that fires stays due for longer than `lookAheadMs`, so then none fires earlier either,
 * and none need be listed here.
 */
function isQuietAt(now: number, { situation, decision }: Rest): boolean {
  const observation = { ...situation.observation, begunAt: now };
  const later = { ...situation, observation, memory: decision.memory, now };
  const forecast = reconcile(later);
  return (
    isAtRest(later, forecast) &&
    isSame(forecast.verdict, decision.verdict) &&
    isSame(forecast.plan, decision.plan) &&
    isSame(forecast.status.findings, decision.status.findings) &&
    hasSameMemory(decision.memory, forecast.memory)
  );
}

/**
 * Whether a full pass found the group healthy and converged, with no request, no recorded work and nothing to wait for.
 */
function isAtRest(situation: Situation, decision: Decision): boolean {
  const { spec, overrides, problem, now, wall } = situation;
  const { verdict, actions, status, lookAgainInMs } = decision;
  return (
    actions.length === 0 &&
    lookAgainInMs === undefined &&
    verdict.settled &&
    problem === undefined &&
    Object.keys(overrides).length === 0 &&
    // The age of a heartbeat is an input that grows by itself.
    spec.units.every(({ heartbeat }) => heartbeat === undefined) &&
    isHealthy(spec, status) &&
    isIdle({ status, now, wall }) &&
    status.failedAttempt === undefined &&
    // A first AOF may wait for disk space.
    status.internal?.firstAofs === undefined &&
    // A key collapse (a sudden loss of keys) ends by the key count, which may change at rest without running
    // the planner.
    status.keyCollapse === undefined &&
    (status.notices?.outbox ?? []).length === 0 &&
    isWithinLimits(situation)
  );
}

const isHealthy = (spec: Situation['spec'], { conditions = [], findings }: Status): boolean =>
  isStandbyReady(spec, { conditions, findings }) &&
  conditions.every(
    ({ type, status }) => type === 'FailoverReady' || status === (type === 'Paused' ? 'False' : 'True'),
  );

/** Whether every value that may differ between two probes at rest is on the healthy side of its limit. */
function isWithinLimits({ spec, status, observation: { nodes } }: Situation): boolean {
  const primary = nodes.find(({ name }) => name === status.currentPrimary)?.redis;
  if (primary?.state !== 'answers' || primary.role !== 'primary') return false;
  if (!primary.replicas.every(({ lagSeconds }) => isRecent(lagSeconds))) return false;
  return nodes.every((node) => {
    const { redis } = node;
    if (redis.state !== 'answers' || !hasDiskSpace(node, redis.usedMemoryBytes)) return false;
    if (redis.role === 'primary') return redis === primary;
    return isRecent(redis.lastIoSeconds) && isInSync(redis, primary, spec.failover);
  });
}

/** Primary and replica exchange a PING and an acknowledgement every second. */
const isRecent = (seconds: number | undefined): boolean => seconds === 0 || seconds === 1;

function hasDiskSpace({ host }: NodeObservation, bytes: number): boolean {
  if (host.state !== 'answers') return host.state === 'none';
  return host.freeDiskBytes === undefined || host.freeDiskBytes >= bytes;
}

const anyNumber = (...names: readonly string[]) => names.map((name) => [name, 'number'] as const);
const anyValue = (...names: readonly string[]) => names.map((name) => [name, 'anything'] as const);

/**
 * Probe fields that may differ at rest. Each matters only through a limit that `isWithinLimits` checks, or
 * through `Memory`. A field that is not listed must be equal, so a new one is safe.
 */
const movingFields: Tolerance = new Map([
  ...anyNumber(
    'begunAt',
    'askedAt',
    'redisAt',
    'offset',
    'start',
    'backlogStart',
    'keys',
    'persistentKeys',
    'expiringHashes',
    'expiredKeys',
    'expiredFields',
    'aofBytes',
    'unsavedChanges',
  ),
  // The planner does not read it. A poller reports what it means.
  ...anyNumber('readOnlyErrors'),
  ...anyNumber('lastIoSeconds', 'lagSeconds', 'freeDiskBytes', 'freeDataBytes', 'cpuSeconds', 'endedSeconds'),
  ...anyNumber('startedSeconds', 'uptimeSeconds', 'stoppedByWatchdogSeconds'),
]);

/**
 * Adds the gauges that only a complete probe reads. They have their own limits, but start timers only through `Memory`.
 */
const movingAndGauges: Tolerance = new Map([
  ...movingFields,
  ...anyNumber('usedMemoryBytes', 'uncountedMemoryBytes', 'clients'),
]);

/** Fields of `Memory` that every probe refreshes. Decisions read them only after a node has failed. */
const refreshedMemory: Tolerance = new Map([
  ...anyNumber('redisHeardAt', 'hostHeardAt', 'until', 'upSince'),
  ...anyValue(
    'lastSeen',
    'pace',
    'previousView',
    'heard',
    'cpu',
    'reception',
    'primaryMarks',
    'run',
    'keyCounts',
    'setbacks',
  ),
]);

/** True if only time, `Memory` and `movingFields` differ. 'gauges' also lets memory use and client counts differ. */
function hasSameInputs(before: Situation, after: Situation, also?: 'gauges'): boolean {
  for (const name in after) {
    if (name === 'now' || name === 'memory' || name === 'observation') continue;
    if (!isSame(before[name as keyof Situation], after[name as keyof Situation])) return false;
  }
  if (Object.keys(before).length !== Object.keys(after).length) return false;
  return isSame(before.observation, after.observation, also === undefined ? movingFields : movingAndGauges);
}

const hasSameMemory = (before: Memory, after: Memory): boolean => isSame(before, after, refreshedMemory);
