/**
 * A node's address in the spec may lead to it only from the controller, as a published port or a management
 * network does. Status then records where to point its replicas instead
 * (docs/design/identity.md#addresses-that-only-the-controller-reaches).
 */
import type { Address, ReplicationAddresses } from '../../../crd/status/internal-status.ts';
import type { Status } from '../../../crd/status.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../group-facts.ts';
import type { ReplicaView } from '../observation.ts';
import { isGuarded } from './resync-guard.ts';

const maxAddresses = 4;

export const addressText = ({ host, port }: Address): string => `${host}:${port}`;

export const isSameAddress = (one: Address | undefined, other: Address | undefined): boolean =>
  one !== undefined && one.host === other?.host && one.port === other.port;

/** A loopback or link-local address, which leads somewhere else from each machine. */
export const isLocal = (ip: string): boolean => /^(127\.|::1$|fe80:)/.test(ip);

/** The address that the replica was given. */
export const usedAddress = ({ of, isPinned, linkIp = of.host }: ReplicaView): Address =>
  isPinned ? { host: linkIp, port: of.port } : of;

export const addressesBetween = ({ internal }: Status, replica: string, primary: string | undefined) =>
  internal?.replicationAddresses?.find((one) => one.replica === replica && one.primary === primary);

/** The record of where `node` reaches `source`, unless the spec's address has been edited since. */
function currentEntry({ status }: GroupFacts, node: NodeFacts, source: NodeFacts) {
  const entry = addressesBetween(status, node.name, source.name);
  return isSameAddress(entry?.inSpec, source.spec?.redis) ? entry : undefined;
}

/** The address at which `node` gets the stream of the primary `source`, if it does. */
function workingAddress(group: GroupFacts, node: NodeFacts, source: NodeFacts): Address | undefined {
  const { replica, follows } = node;
  const id = source.data === undefined ? group.status.primaryReplicationId : source.primary?.replicationId;
  if (follows !== source.name || replica?.link !== 'up' || replica.replicationId !== id) return undefined;
  const used = usedAddress(replica);
  const isOnRecord = currentEntry(group, node, source)?.addresses.some((one) => isSameAddress(one, used));
  return isOnRecord === true ? used : replica.of;
}

/** The same, if it is not the spec's address. */
export function otherWorkingAddress(
  group: GroupFacts,
  node: NodeFacts,
  source: NodeFacts,
): Address | undefined {
  const working = workingAddress(group, node, source);
  return isSameAddress(working, source.spec?.redis) ? undefined : working;
}

/** Whether `node` has tried the spec's address of `source`, and had to return to another one. */
export const hasSpecFailed = (group: GroupFacts, node: NodeFacts, source: NodeFacts): boolean =>
  currentEntry(group, node, source)?.hasSpecFailed === true ||
  isSameAddress(node.memory.failedAddress, source.spec?.redis);

/** Whether `node` reaches `source` at the spec's address, or did when it last replicated from it. */
function hasSpecWorked(group: GroupFacts, node: NodeFacts, source: NodeFacts): boolean {
  const working = workingAddress(group, node, source);
  return working === undefined
    ? currentEntry(group, node, source)?.addresses.length === 1
    : isSameAddress(working, source.spec?.redis);
}

/** Whether the controller reaches it at a loopback address that is not its own: a published port or a tunnel. */
const isForwarded = ({ data, spec }: NodeFacts): boolean =>
  isLocal(data?.ip ?? spec?.redis.host ?? '') && !isLocal(data?.ownAddress?.host ?? '::1');

const pairsOf = ({ nodes }: GroupFacts): (readonly [node: NodeFacts, source: NodeFacts])[] =>
  nodes.flatMap((node) => othersThan(nodes, node).map((source) => [node, source] as const));

/** Whether the forwarded ports are tunnels, which lead to the same node from everywhere. */
const hasTunnels = (group: GroupFacts): boolean =>
  group.nodes.every((node) => node.data === undefined || isForwarded(node)) &&
  pairsOf(group).some(([node, source]) => hasSpecWorked(group, node, source));

/**
 * Computes `status.internal.replicationAddresses`. It is empty once the spec's addresses serve every replica.
 * Tunnels stay on record, since one that is down looks like a published port.
 */
export function replicationAddresses(group: GroupFacts): ReplicationAddresses[] {
  const entries = pairsOf(group).flatMap(([node, source]) => entryFor(group, node, source) ?? []);
  const isTunnel = ({ inSpec }: ReplicationAddresses): boolean => isLoopbackHost(inSpec) && hasTunnels(group);
  return entries.some((one) => one.addresses.length > 1 || isTunnel(one)) ? entries : [];
}

const isLoopbackHost = ({ host }: Address): boolean => host === 'localhost' || isLocal(host);

function entryFor(group: GroupFacts, node: NodeFacts, source: NodeFacts): ReplicationAddresses | undefined {
  if (source.spec === undefined) return undefined;
  const inSpec = source.spec.redis;
  const pair = { replica: node.name, primary: source.name, inSpec };
  if (hasSpecWorked(group, node, source)) return { ...pair, addresses: [inSpec] };
  const hasFailed = hasSpecFailed(group, node, source);
  const known = currentEntry(group, node, source)?.addresses ?? [];
  const asReplica = (test: typeof hasSpecFailed): boolean =>
    othersThan(group.nodes, source).some((other) => test(group, source, other));
  // The spec's address comes first, unless there is evidence against it.
  const isDoubted = hasFailed || !isSameAddress(known[0] ?? inSpec, inSpec) || asReplica(hasSpecFailed);
  // A guess is dropped once the spec's address works in the other direction. It may stand before a tunnel.
  const isNeedless = asReplica(hasSpecWorked) && (!isDoubted || isForwarded(source));
  if (isNeedless && !hasFailed && node.follows !== source.name) return undefined;
  const [first, ...others] = alternatives(group, node, source).filter((one) => !isSameAddress(one, inSpec));
  if (first === undefined) return undefined;
  const own = isGuarded(node) ? source.data?.ownAddress : undefined;
  const candidates = isDoubted ? [first, inSpec, own ?? first, ...others] : [inSpec, first, ...others];
  const addresses = [...new Map(candidates.map((one) => [addressText(one), one])).values()];
  return { ...pair, addresses: addresses.slice(0, maxAddresses), ...(hasFailed && { hasSpecFailed: true }) };
}

/** Where `node` may reach `source`, the likeliest first: where it does, where it did, or else a guess. */
function alternatives(group: GroupFacts, node: NodeFacts, source: NodeFacts): Address[] {
  const own = source.data?.ownAddress;
  // Containers swap their addresses, so forget one that has gone to another node.
  const isTaken = (address: Address): boolean =>
    source.data !== undefined &&
    !isSameAddress(address, own) &&
    group.nodes.some(({ data }) => isSameAddress(address, data?.ownAddress));
  const known = (currentEntry(group, node, source)?.addresses ?? []).filter(
    (address) => !isSameAddress(address, source.spec?.redis),
  );
  const kept = known.filter((address) => !isTaken(address));
  const working = workingAddress(group, node, source);
  if (working !== undefined) return [working, ...kept];
  // A guess may lead to another server. Only the resync guard's login keeps the replica from copying that one.
  if (!isGuarded(node)) return kept;
  const guess = known.length === 0 ? guessedAddress(group, node, source) : known.some(isTaken) && own;
  return guess ? [guess, ...kept] : kept;
}

/** Guesses where `node` would reach `source`, but only if something suggests that the spec's would not do. */
function guessedAddress(group: GroupFacts, node: NodeFacts, source: NodeFacts): Address | undefined {
  const { nodes } = group;
  const own = source.data?.ownAddress;
  const upstream = nodes.find(({ name }) => name === source.follows);
  if (upstream !== undefined && otherWorkingAddress(group, source, upstream) !== undefined) {
    // It does not use the spec's address itself. Its primary lists it under its address in the network that they share.
    const listed = upstream.primary?.replicas.filter(({ port }) => port !== 0) ?? [];
    const [only] = listed.length === 1 && nodes.length === 2 ? listed : [];
    return only === undefined ? own : { host: only.host, port: only.port };
  }
  // Both run in containers, whose ports are published on the controller's loopback address.
  const isInContainer = !isLocal(node.data?.ownAddress?.host ?? '::1');
  return isInContainer && isForwarded(source) && !hasTunnels(group) ? own : undefined;
}
