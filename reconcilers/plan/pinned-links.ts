import type { EffectOf, Outcome } from '../action.ts';
import { fenceSetting, fenceValues, isDormant, refusesAlone } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { couldReconnect } from '../facts/replication/could-reconnect.ts';
import {
  hasWrongPin,
  needsName,
  nextRecordedAddress,
  otherAddresses,
  sharedIp,
} from '../facts/replication/node-addresses.ts';
import { hasSpecFailed, otherWorkingAddress } from '../facts/replication/replication-addresses.ts';
import { needsEveryReplica } from '../facts/replication/replication-link.ts';
import { isGuarded } from '../facts/replication/resync-guard.ts';
import { mayRunCommands } from '../facts/replication/server-abilities.ts';

/** The reason of an unknown outcome: the replica has no link at the new address, and may still be there. */
export const notReturned = 'NotReturned';

/** Whether a `readdress` found no link at the new address, and sent the replica back to the former one. */
export const foundNoLink = (outcome: Outcome): boolean =>
  outcome.kind === 'done' ? outcome.detail?.returnedTo !== undefined : outcome.reason === notReturned;

/**
 * Plans the moves that are due. That of a working link waits for the lift of the write fence: Redis answers
 * NOREPLICAS while the replica reconnects, even to a write that a pause would hold.
 */
export function pinLinks(group: GroupFacts, primary: NodeFacts): EffectOf<'readdress'>[] {
  const view = primary.primary;
  const mustWait = view !== undefined && refusesAlone(view) && needsEveryReplica(view);
  return dueMoves(group, primary).filter((move) => !mustWait || !breaksLink(group, move));
}

/** Whether a move is about to disconnect the only replica that an awake write fence could count on. */
export function losesReplicaToMove(group: GroupFacts, primary: NodeFacts): boolean {
  const view = primary.primary;
  if (view === undefined || isDormant(view) || group.status.transition !== undefined) return false;
  const isOnlyReplica = needsEveryReplica({ ...view, config: { [fenceSetting]: fenceValues.fenced } });
  return isOnlyReplica && dueMoves(group, primary).some((move) => breaksLink(group, move));
}

const breaksLink = (group: GroupFacts, { node }: EffectOf<'readdress'>): boolean =>
  nodeOf(group, node).replica?.link === 'up';

/**
 * Chooses the address at which each replica reaches its primary. One that works at another address tries the
 * spec's once, and one without a link tries those on record in turn. Others get an IP address (a "pin"),
 * because Redis blocks during a DNS lookup.
 */
function dueMoves(group: GroupFacts, primary: NodeFacts): EffectOf<'readdress'>[] {
  const canPause = primary.data !== undefined && mayRunCommands(primary.data, 'client|pause');
  return group.nodes.flatMap((node): EffectOf<'readdress'>[] => {
    const { name, replica, follows } = node;
    if (replica === undefined || follows !== primary.name || !couldReconnect(group, node, primary)) return [];
    // The write fence would stay lifted for a move that is refused each time.
    if (!mayRunCommands(replica, 'replicaof') || (replica.link === 'up' && !canPause)) return [];
    const action = { kind: 'readdress', node: name, to: primary.name } as const;
    if (otherWorkingAddress(group, node, primary) !== undefined && primary.spec !== undefined)
      return hasSpecFailed(group, node, primary)
        ? []
        : [{ ...action, host: primary.spec.redis.host, port: primary.spec.redis.port, from: replica.of }];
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
