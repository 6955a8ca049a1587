import type { FailoverGroupSpec, NodeSpec } from '../../crd/failover-group.ts';
import type { FencingProof, Status } from '../../crd/status.ts';
import { withUnitEvidence } from './clients/open-port.ts';
import { drainedNodes } from './drained-nodes.ts';
import { type GroupFacts, type NodeFacts, othersThan } from './group-facts.ts';
import type { Memory } from './memory.ts';
import {
  acknowledging,
  type HostView,
  isBehindGate,
  isItsRole,
  type NodeObservation,
  type Observation,
  type PrimaryView,
  type UnitView,
} from './observation.ts';
import { isResponsive, knownFence } from './power-fence.ts';
import { runsOutsideUnit } from './process-evidence.ts';
import { heldUnits } from './programs/held-units.ts';
import { recordedAsUncontained, stopsInDoubtOn } from './programs/uncontained.ts';
import { followedNode } from './replication/followed-node.ts';
import { integrityAfter, type KnownIntegrity } from './replication/integrity.ts';
import { integrityFromRecord } from './replication/integrity-record.ts';
import { withOrigin } from './replication/node-journal.ts';
import { hears, isIdle, isInSync } from './replication/replication-link.ts';
import { serverOf } from './replication/server-abilities.ts';
import { isCurrentOverride, type Situation } from './situation.ts';

const unreachableProbe = (name: string): NodeObservation => ({
  name,
  redis: { state: 'silent' },
  host: { state: 'silent' },
});

/** Returns the node's probe. The host of another group's Redis counts as unreachable: a clone has the same SSH keys. */
function probeOf({ name, redis, ssh }: NodeSpec, { nodes }: Observation): NodeObservation {
  const probe = nodes.find((node) => node.name === name) ?? unreachableProbe(name);
  return 'isForeign' in probe.redis && ssh?.host === redis.host
    ? { ...probe, host: { state: 'silent' } }
    : probe;
}

/** Combines spec, status, memory and the latest probes into the `GroupFacts` that every decision of a pass reads. */
export function derive(situation: Situation): GroupFacts {
  const { spec, generation, overrides, status, observation, memory, now } = situation;
  const probes = spec.nodes.map((node) => withOrigin(probeOf(node, observation), memory.nodes[node.name]));
  const drained = drainedNodes(situation);
  const context = { probes, spec, status, drained, comparisons: observation.comparisons };
  const probedNodes = probes.map((probe, at) =>
    withUnitEvidence(withoutUnusedUnit(fromProbe(probe, spec.nodes[at], context), situation)),
  );
  const group: GroupFacts = {
    spec,
    generation,
    overrides,
    status,
    memory,
    now,
    wall: situation.wall,
    begunAt: observation.begunAt ?? now,
    askedAt: observation.askedAt ?? now,
    absences: observation.absences,
    held: heldUnits(situation),
    drained,
    rehearsals: observation.rehearsals ?? {},
    reports: observation,
    problem: situation.problem,
    commandOptions: situation.commandOptions,
    whyIdle: whyIdle(situation),
    nodes: probedNodes
      .map((node) => withIntegrity(node, probedNodes, situation))
      .map((node) =>
        node.primary === undefined
          ? node
          : { ...node, hasOutsideReplica: hasUnknownReplica(node.primary, node, probedNodes) },
      ),
    progress: undefined,
  };
  return withStoredFacts(group);
}

function whyIdle({ spec, isUnattended }: Situation): string | undefined {
  if (isUnattended === true) return 'no controller is running';
  return spec.paused ? 'the group is paused' : undefined;
}

/** Returns the facts with a new status. Only those that depend on status are derived again. */
export function withStatus(group: GroupFacts, status: Status): GroupFacts {
  return status === group.status ? group : withStoredFacts({ ...group, status });
}

export function withMemory(group: GroupFacts, memory: Memory): GroupFacts {
  return memory === group.memory ? group : withStoredFacts({ ...group, memory });
}

/** The facts of a node by its name. A node that is no longer in the spec counts as unreachable. */
export function nodeOf(group: GroupFacts, name: string): NodeFacts {
  const node = group.nodes.find((one) => one.name === name);
  if (node !== undefined) return node;
  const context = { probes: [], spec: group.spec, status: group.status, drained: [] };
  return withNodeRecords(fromProbe(unreachableProbe(name), undefined, context), group);
}

/** The node that status names as the primary. Like any unknown node, it is unreachable if there is none. */
export const recordedPrimary = (group: GroupFacts): NodeFacts =>
  nodeOf(group, group.status.currentPrimary ?? '');

interface ProbeContext extends Pick<GroupFacts, 'spec' | 'status' | 'drained'> {
  readonly probes: readonly NodeObservation[];
  readonly comparisons?: Observation['comparisons'];
}

/** Derives a node's facts from the probes alone. `withNodeRecords` later fills in those from memory and status. */
function fromProbe(
  probe: NodeObservation,
  spec: NodeSpec | undefined,
  { probes, spec: group, status, drained, comparisons }: ProbeContext,
): NodeFacts {
  const { name, redis, host, startsAs } = probe;
  const data = redis.state === 'answers' ? redis : undefined;
  const replica = data?.role === 'replica' ? data : undefined;
  const follows = replica && followedNode({ spec: group, status, probes }, name, replica);
  const followed = follows === undefined ? undefined : probes.find((one) => one.name === follows)?.redis;
  const hearsPrimary = replica !== undefined && hears(replica, group.failover);
  const isSynced =
    replica !== undefined &&
    followed?.state === 'answers' &&
    followed.role === 'primary' &&
    (hearsPrimary || isIdle(replica, followed)) &&
    isInSync(replica, followed, group.failover);
  const active = activeUnits(host, group);
  // safeguard: role-on-disk
  return {
    name,
    spec,
    redis,
    redisAt: probe.redisAt,
    host,
    pulled: probe.pulled,
    runsOutsideUnit: false,
    isLeaving:
      host.state === 'none'
        ? redis.state === 'answers' && redis.isStopping === true
        : host.state === 'answers' && host.leaving !== undefined,
    isDrained: drained.some((one) => one.name === name),
    isNeverPromoted: data?.priority === 0,
    hasController: spec?.local !== undefined || probe.hasController === true,
    data,
    primary: data?.role === 'primary' ? data : undefined,
    replica,
    follows,
    hearsPrimary,
    reachesPrimary: probe.reachesPrimary === true,
    isDnsUnreachable: probe.isDnsUnreachable === true,
    inSyncWith: isSynced ? follows : undefined,
    content: comparisons?.find((comparison) => comparison.replica === name) /* safeguard: compare-content */,
    integrity: undefined,
    hasOutsideReplica: false,
    startsInOldRole: data === undefined || startsAs === undefined ? undefined : !isItsRole(startsAs, data),
    activeUnits: active,
    stopsInDoubt: stopsInDoubtOn(host, active),
    uncontainedUnits: [],
    memory: {},
    recorded: undefined,
    powerFence: undefined,
    fence: undefined,
    lastSeen: undefined,
    off: undefined,
  };
}

/** Drops the state of Redis's unit if Redis runs outside that unit, since it then says nothing about Redis. */
function withoutUnusedUnit(node: NodeFacts, { status, memory }: Situation): NodeFacts {
  const { name, host, data } = node;
  const wasOutside = status.nodes?.find((known) => known.name === name)?.redisOutsideUnit === true;
  const { runBesideEndedUnit } = memory.nodes[name] ?? {};
  // On the controller's own machine a closed port proves the exit, and the unit can be started again.
  if (node.spec?.local !== undefined && node.redis.state === 'refused') return node;
  if (!runsOutsideUnit(host, data?.runId, { runBesideEndedUnit, wasOutside })) return node;
  if (host.state !== 'answers') return { ...node, runsOutsideUnit: true };
  const { redisUnit: _, ...rest } = host;
  return { ...node, runsOutsideUnit: true, host: rest };
}

const knownIntegrity = (name: string, { status, memory }: Situation): KnownIntegrity | undefined =>
  memory.nodes[name]?.integrity ?? integrityFromRecord(status.nodes?.find((one) => one.name === name));

/**
 * Adds `integrity`: whether the replica has dropped writes. If it has, or may have, it is not in sync at any offset.
 */
function withIntegrity(node: NodeFacts, nodes: readonly NodeFacts[], situation: Situation): NodeFacts {
  const { name, data, follows } = node;
  const { currentPrimary } = situation.status;
  const upstream = othersThan(nodes, node)
    .filter((one) => one.name === follows || one.name === currentPrimary)
    .flatMap((one) => [knownIntegrity(one.name, situation)?.server, one.data && serverOf(one.data)])
    .filter((server) => server !== undefined);
  const integrity = integrityAfter(knownIntegrity(name, situation), {
    data,
    source: nodes.find((one) => one.name === follows)?.primary,
    isRecordedPrimary: currentPrimary === name,
    upstream,
  });
  if (integrity === undefined) return node;
  return { ...node, integrity, inSyncWith: integrity.fault === undefined ? node.inSyncWith : undefined };
}

/**
 * True if the unit is running, starting or stopping, unless it is not set up or its gate still keeps it from working.
 */
function isActive(unit: UnitView): boolean {
  const { notSetUp, state } = unit;
  // safeguard: open-gate-is-active
  if (notSetUp === true || isBehindGate(unit)) return false;
  return state === 'running' || state === 'starting' || state === 'stopping';
}

function activeUnits(host: HostView, { units: wanted }: FailoverGroupSpec): string[] | undefined {
  if (host.state !== 'answers') return undefined;
  const active = host.units.filter((unit) => isActive(unit) && wanted.some(({ name }) => name === unit.name));
  return active.map(({ name }) => name);
}

function withStoredFacts(group: GroupFacts): GroupFacts {
  const { progress } = group.memory;
  return {
    ...group,
    nodes: group.nodes.map((node) => withNodeRecords(node, group)),
    progress: progress?.epoch === group.status.transition?.epoch ? progress : undefined,
  };
}

/** Adds the facts about a node that come from memory and from status. Both change within a pass. */
function withNodeRecords(node: NodeFacts, group: GroupFacts): NodeFacts {
  const { name, data, primary } = node;
  const { status } = group;
  const memory = group.memory.nodes[name] ?? {};
  const recorded = status.nodes?.find((known) => known.name === name);
  const transition = status.transition;
  const powerFence = node.spec?.fence && knownFence(name, group);
  const wasOutside = data === undefined && recorded?.outsideReplica === true;
  const off = proofOfPowerOff(node, powerFence, group);
  const mayRunUnseen = node.host.state !== 'answers' && off === undefined;
  return {
    ...node,
    hasOutsideReplica: primary === undefined ? wasOutside : node.hasOutsideReplica,
    memory,
    recorded,
    powerFence,
    fence: status.fences?.find((fence) => fence.node === name),
    lastSeen: memory.lastSeen ?? (transition?.from === name ? transition.lastSeen : undefined),
    off,
    uncontainedUnits: mayRunUnseen ? recordedAsUncontained(recorded, group.spec) : [],
  };
}

/**
 * Returns the proof that the whole node is off, if there is one. A reply from its host or its Redis voids any proof.
 */
function proofOfPowerOff(
  node: NodeFacts,
  fence: NodeFacts['powerFence'],
  { overrides, status }: Pick<Situation, 'overrides' | 'status'>,
): FencingProof | undefined {
  const { name, redis, host } = node;
  // safeguard: back-after-fence
  if (host.state === 'answers' || redis.state === 'answers') return undefined;
  const confirmed = overrides.confirmedFenced;
  if (confirmed?.node === name && isCurrentOverride(status, confirmed.epoch)) return 'OperatorConfirmed';
  if (fence?.off !== undefined) return fence.off;
  const known = status.fences?.find((one) => one.node === name)?.proof;
  // safeguard: life-after-power-off
  if (known === 'PoweredOff' && (isResponsive(node) || fence?.state === 'Wrong')) return undefined;
  if (known === 'PoweredOff' && fence?.recheck === 'on') return undefined;
  // An expired lease has to be proved again at each probe: its Redis may have come back since.
  return known === 'LeaseExpired' ? undefined : known;
}

/**
 * A replica that has not acknowledged for longer than this (s) is probably an old connection that has been replaced.
 */
const maxAckAgeSeconds = 10;

/**
 * Whether a primary has more replicas than the group has other nodes that may be attached. Then one is
 * outside the spec, and may go on acknowledging writes when the primary is cut off from the whole group.
 * Replicas are counted, not matched by address: behind NAT, or with a second address, a node of the group
 * appears under another address.
 */
function hasUnknownReplica(view: PrimaryView, primary: NodeFacts, nodes: readonly NodeFacts[]): boolean {
  const possibleReplicas = othersThan(nodes, primary).filter((node) => mayBeAttached(node, primary));
  return acknowledging(view, maxAckAgeSeconds) > possibleReplicas.length;
}

/** A node may be attached even if it is unreachable, or replicates from the primary under another address. */
function mayBeAttached({ name, data, follows }: NodeFacts, primary: NodeFacts): boolean {
  if (data === undefined) return true;
  if (data.role === 'primary' || data.link === 'down') return false;
  return follows === undefined || follows === primary.name || follows === name;
}
