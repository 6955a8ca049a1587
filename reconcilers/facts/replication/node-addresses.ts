/**
 * Redis blocks on resolving its primary's name, so replicas are pinned to an IP address
 * (docs/design/identity.md#names).
 */
import type { NodeAddresses } from '../../../crd/status/address-status.ts';
import type { Address } from '../../../crd/status/internal-status.ts';
import type { NodeStatus, Status } from '../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import {
  addressesBetween,
  addressText,
  isLocal,
  isSameAddress,
  usedAddress,
} from './replication-addresses.ts';
import { admittedBy } from './resync-guard.ts';

/** How many IP addresses status keeps per node. A replica that was away may still use an earlier one of its primary. */
const maxRecordedIps = 8;
/** How long (ms) a pinned address may fail before the replica gets the name again. */
const pinTimeoutMs = 5_000;

/** Returns the IP to pin, which is the controller's for the primary, if a replica resolves alike and none differs. */
export function sharedIp(
  { nodes = [] }: Status,
  { primary, replica = '' }: Readonly<Record<'primary' | 'replica', string | undefined>>,
): string | undefined {
  const verdicts = nodes.map(({ addresses }) => addresses?.resolvesAlike);
  if (primary === undefined || !verdicts.includes(true) || verdicts.includes(false)) return undefined;
  return isLocal(primary) && !isLocal(replica) ? undefined : primary;
}

const primaryOf = ({ nodes }: GroupFacts, { follows }: NodeFacts): NodeFacts | undefined =>
  nodes.find(({ name, primary }) => name === follows && primary !== undefined);

/**
 * Whether the replica must use the host name: only then does Redis send the TLS server name, by which a proxy
 * may route.
 */
export const needsName = ({ spec }: GroupFacts, { replica }: NodeFacts, { data }: NodeFacts): boolean =>
  spec.redis.tls !== undefined && (data?.isBehindProxy === true || replica?.linkIp !== data?.ip);

/**
 * Tracks since when a replica has failed to connect at a pinned or recorded address, though its primary is up
 * and allows its login.
 */
export function failingPinNow(group: GroupFacts, node: NodeFacts): NodeFacts['memory']['failingPin'] {
  const { name, replica, memory } = node;
  if (replica?.link !== 'down') return undefined;
  const hasOthers = otherAddresses(group, node) !== undefined;
  if (replica.isPinned !== true && !hasOthers) return undefined;
  const source = primaryOf(group, node);
  if (source === undefined || !admittedBy(source).includes(name)) return undefined;
  const ip = hasOthers ? addressText(usedAddress(replica)) : replica.linkIp;
  return memory.failingPin?.ip === ip ? memory.failingPin : { ip, since: group.now };
}

/** The addresses on record for the replica's primary, unless the spec's is the only one. */
export function otherAddresses({ status }: GroupFacts, node: NodeFacts): readonly Address[] | undefined {
  const addresses = addressesBetween(status, node.name, node.follows)?.addresses ?? [];
  return addresses.length > 1 ? addresses : undefined;
}

/** Returns the next of those addresses, once the one in use has failed for a while. */
export function nextRecordedAddress(group: GroupFacts, node: NodeFacts): Address | undefined {
  const { replica, memory } = node;
  // A replica that a try has left at a name may block on its lookup, and answer only for moments.
  const isStranded = replica?.link === 'down' && isSameAddress(memory.failedAddress, usedAddress(replica));
  const isDue = isStranded || group.now - (memory.failingPin?.since ?? group.now) >= pinTimeoutMs;
  if (!isDue || replica === undefined || replica.isInHandshake === true) return undefined;
  const addresses = otherAddresses(group, node) ?? [];
  const at = addresses.findIndex((one) => isSameAddress(one, usedAddress(replica)));
  return addresses[(at + 1) % addresses.length];
}

/**
 * Whether the pinned IP keeps failing. If it once worked and is still the primary's, the network is at fault instead.
 */
export function hasWrongPin(group: GroupFacts, node: NodeFacts): boolean {
  const { replica, memory, recorded } = node;
  const { ip, since = group.now } = memory.failingPin ?? {};
  if (group.now - since < pinTimeoutMs || replica?.isInHandshake === true) return false;
  return ip !== recorded?.addresses?.linkIp || ip !== primaryOf(group, node)?.data?.ip;
}

export function addressesOnRecord(group: GroupFacts, node: NodeFacts): Pick<NodeStatus, 'addresses'> {
  const { name, spec, data, recorded } = node;
  const host = spec?.redis.host ?? '';
  const known = recorded?.addresses?.host === host ? recorded.addresses : undefined;
  const link = linkOf(group, node);
  if (known === undefined && data?.ip === undefined && link === undefined) return {};
  const ipsInUse = group.nodes.map(({ follows, replica }) =>
    follows === name ? replica?.linkIp : undefined,
  );
  const ips = [...new Set([data?.ip ?? known?.ips?.[0], ...ipsInUse, ...(known?.ips ?? [])])]
    .filter((ip) => ip !== undefined)
    .slice(0, maxRecordedIps);
  return { addresses: { ...known, host, ...(ips.length > 0 && { ips }), ...link } };
}

function linkOf(
  group: GroupFacts,
  node: NodeFacts,
): Pick<NodeAddresses, 'linkIp' | 'resolvesAlike'> | undefined {
  const linkIp = node.replica?.linkIp;
  const source = linkIp === undefined ? undefined : primaryOf(group, node);
  if (source === undefined) return undefined;
  if (node.inSyncWith === undefined) return hasWrongPin(group, node) ? { resolvesAlike: false } : undefined;
  return { linkIp, resolvesAlike: linkIp === source.data?.ip && !needsName(group, node, source) };
}
