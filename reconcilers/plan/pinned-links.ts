import type { EffectOf } from '../action.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { couldReconnect } from '../facts/replication/could-reconnect.ts';
import {
  hasWrongPin,
  needsName,
  nextRecordedAddress,
  otherAddresses,
  sharedIp,
} from '../facts/replication/node-addresses.ts';
import { hasUnknownLink } from '../facts/replication/replication-addresses.ts';
import { isGuarded } from '../facts/replication/resync-guard.ts';

/**
 * Chooses the address at which each replica reaches its primary. One with an unknown address tries the
 * spec's, and one with several on record tries them in turn. Others get an IP address (a "pin"), because
 * Redis blocks during a DNS lookup.
 */
export function pinLinks(group: GroupFacts, primary: NodeFacts): EffectOf<'readdress'>[] {
  return group.nodes.flatMap((node): EffectOf<'readdress'>[] => {
    const { name, replica, follows } = node;
    if (replica === undefined || !couldReconnect(node, primary)) return [];
    const action = { kind: 'readdress', node: name, to: primary.name } as const;
    if (hasUnknownLink(node, primary) && primary.spec)
      return [{ ...action, ...primary.spec.redis, from: replica.of }];
    if (follows !== primary.name) return [];
    if (otherAddresses(group, node) !== undefined) {
      const next = nextRecordedAddress(group, node);
      return next === undefined ? [] : [{ ...action, ...next, from: replica.of }];
    }
    // Pin only replicas with the resync guard on, because the address may later lead to another server.
    const isDue = isGuarded(node) && primary.primary?.ip !== undefined;
    const host = isDue ? nextAddress(group, node, primary) : undefined;
    return host === undefined ? [] : [{ ...action, host }];
  });
}

/**
 * Returns the address for the replica's REPLICAOF: an IP, the host name if the pinned IP is wrong, or
 * undefined to stay.
 */
function nextAddress(group: GroupFacts, node: NodeFacts, primary: NodeFacts): string | undefined {
  const { replica, spec } = node;
  if (replica === undefined || replica.link === 'syncing') return undefined;
  const { isPinned, linkIp } = replica;
  if (node.inSyncWith !== undefined) return isPinned || needsName(group, node, primary) ? undefined : linkIp;
  if (node.hearsPrimary) return undefined;
  if (hasWrongPin(group, node)) return primary.spec?.redis.host;
  // Leave alone a replica that has connected by name but is not in sync: it may be waiting for a full resync.
  if (!isPinned && (replica.link === 'up' || replica.isInHandshake)) return undefined;
  const ip = sharedIp(group.status, { primary: primary.data?.ip, replica: replica.ip ?? spec?.redis.host });
  return ip === linkIp ? undefined : ip;
}
