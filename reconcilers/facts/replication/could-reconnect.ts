import { isAtMaxClients } from '../clients/turned-away.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import { admittedBy, isGuarded } from './resync-guard.ts';

/** A disk that has failed for this long (ms) without a refused write trial does not stop writes. */
export const diskTrialMs = 6_000;

/** Whether the primary would accept a new connection of this replica. */
export function couldReconnect(
  { now }: Pick<GroupFacts, 'now'>,
  node: NodeFacts,
  source: NodeFacts,
): boolean {
  const { primary, memory } = source;
  if (primary === undefined || isAtMaxClients(primary) || node.data?.replicationLogin === 'wrong')
    return false;
  // A primary that refuses writes because it cannot save also answers a replica's handshake with MISCONF.
  const isHarmless =
    primary.writeBlock === undefined && now - (memory.diskFailingSince ?? now) >= diskTrialMs;
  return (!primary.diskFailing || isHarmless) && (!isGuarded(node) || admittedBy(source).includes(node.name));
}
