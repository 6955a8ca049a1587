/**
 * A node's address in the spec may lead to it only from the controller, as a published port or a management
 * network does. Status then records where its replicas reach it instead
 * (docs/design/identity.md#addresses-that-only-the-controller-reaches).
 */
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { Address, ReplicationAddresses } from '../../../crd/status/internal-status.ts';
import type { Status } from '../../../crd/status.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../group-facts.ts';
import type { ReplicaView } from '../observation.ts';
import { couldReconnect } from './could-reconnect.ts';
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

/**
 * Returns the node that a replica has on record under the address that it uses. An edit of that node's
 * address voids the record, since the replica has yet to try the new one.
 */
export const recordedSource = (
  { internal }: Status,
  { nodes }: FailoverGroupSpec,
  replica: string,
  { of }: ReplicaView,
): string | undefined =>
  internal?.replicationAddresses?.find(
    (one) =>
      one.replica === replica &&
      one.addresses.some((address) => isSameAddress(address, of)) &&
      nodes.some(({ name, redis }) => name === one.primary && isSameAddress(redis, one.inSpec)),
  )?.primary;

/** Whether the replica gets the primary's stream, by an address that neither the spec nor status has. */
export const hasUnknownLink = ({ replica, follows }: NodeFacts, { primary }: NodeFacts): boolean =>
  follows === undefined && replica?.link === 'up' && replica.replicationId === primary?.replicationId;

/**
 * Computes `status.internal.replicationAddresses`. It is empty once the spec's addresses serve every replica.
 */
export function replicationAddresses(group: GroupFacts): ReplicationAddresses[] {
  const entries = group.nodes.flatMap((node) =>
    othersThan(group.nodes, node).flatMap((source) => entryFor(group, node, source) ?? []),
  );
  return entries.some(({ inSpec, addresses }) => !isSameAddress(addresses[0], inSpec)) ? entries : [];
}

function entryFor(group: GroupFacts, node: NodeFacts, source: NodeFacts): ReplicationAddresses | undefined {
  if (source.spec === undefined) return undefined;
  const inSpec = source.spec.redis;
  const entry = addressesBetween(group.status, node.name, source.name);
  // Containers swap their addresses, so forget one that has gone to another node.
  const isTaken = (address: Address): boolean =>
    source.data !== undefined &&
    !isSameAddress(address, source.data.ownAddress) &&
    group.nodes.some(({ data }) => isSameAddress(address, data?.ownAddress));
  const known = isSameAddress(entry?.inSpec, inSpec) ? (entry?.addresses ?? []) : [];
  const kept = known.filter((address) => isSameAddress(address, inSpec) || !isTaken(address));
  // A guess may lead to another server. Only the resync guard's login keeps the replica from copying that
  // one.
  const [guess, own] = isGuarded(node) ? [guessedAddress(group, node, source), source.data?.ownAddress] : [];
  const working = workingAddress(group, node, source);
  const first = working ?? (kept.length < known.length ? own : undefined) ?? kept[0] ?? guess;
  if (first === undefined) return undefined;
  const candidates = isSameAddress(first, inSpec) ? [first] : [first, inSpec, own ?? first, ...kept];
  const addresses = [...new Map(candidates.map((one) => [addressText(one), one])).values()];
  return { replica: node.name, primary: source.name, inSpec, addresses: addresses.slice(0, maxAddresses) };
}

/**
 * The address of a link that is up. An unknown one is recorded only by the pass that has the replica try the
 * spec's.
 */
function workingAddress(group: GroupFacts, node: NodeFacts, source: NodeFacts): Address | undefined {
  const { replica, follows } = node;
  if (replica?.link !== 'up' || replica.replicationId !== source.primary?.replicationId) return undefined;
  const canTry = group.whyIdle === undefined && couldReconnect(node, source);
  if (follows !== source.name && (follows !== undefined || !canTry)) return undefined;
  const [used, entry] = [usedAddress(replica), addressesBetween(group.status, node.name, source.name)];
  return entry?.addresses.some((one) => isSameAddress(one, used)) ? used : replica.of;
}

/**
 * Guesses where `node` would reach `source`, but only if there is evidence that the spec's address would not
 * do.
 */
function guessedAddress(
  { nodes, status }: GroupFacts,
  node: NodeFacts,
  source: NodeFacts,
): Address | undefined {
  const { name, spec, data, replica, follows } = source;
  const upstream = nodes.find((one) => one.name === follows);
  const { addresses = [], inSpec } = addressesBetween(status, name, follows) ?? {};
  if (replica?.link === 'up' && addresses.length > 1 && !isSameAddress(usedAddress(replica), inSpec)) {
    // It cannot use the spec's address itself. Its primary lists it under its address in the network that
    // they share.
    const listed = upstream?.primary?.replicas.filter(({ port }) => port !== 0) ?? [];
    const [only] = listed.length === 1 && nodes.length === 2 ? listed : [];
    return only === undefined ? data?.ownAddress : { host: only.host, port: only.port };
  }
  // Both run in containers, whose ports are published on the controller's loopback address.
  const isPublished = ({ data }: NodeFacts): boolean => !isLocal(data?.ownAddress?.host ?? '::1');
  const isLoopback = isLocal(data?.ip ?? spec?.redis.host ?? '');
  return isLoopback && isPublished(node) && isPublished(source) ? data?.ownAddress : undefined;
}
