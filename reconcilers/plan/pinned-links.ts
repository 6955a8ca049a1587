import type { EffectOf } from '../action.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { hasWrongPin, needsName, sharedIp } from '../facts/replication/node-addresses.ts';
import { isGuarded } from '../facts/replication/resync-guard.ts';
import { couldReconnect } from './stalled-links.ts';

/** Gives replicas an IP address (a "pin") for their primary's host name, because Redis blocks during a DNS lookup. */
export function pinLinks(group: GroupFacts, primary: NodeFacts): EffectOf<'readdress'>[] {
  if (primary.primary?.ip === undefined) return [];
  return group.nodes.flatMap((node) => {
    // Pin only replicas with the resync guard on, because the address may later lead to another server.
    const isDue = node.follows === primary.name && isGuarded(node) && couldReconnect(node, primary);
    const host = isDue ? nextAddress(group, node, primary) : undefined;
    return host === undefined ? [] : [{ kind: 'readdress', node: node.name, to: primary.name, host }];
  });
}

/** Returns the address for the replica's REPLICAOF: an IP, the host name if the pinned IP is wrong, or undefined to stay. */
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
