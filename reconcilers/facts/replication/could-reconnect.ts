import { isAtMaxClients } from '../clients/turned-away.ts';
import type { NodeFacts } from '../group-facts.ts';
import type { PrimaryView } from '../observation.ts';
import { admittedBy, isGuarded } from './resync-guard.ts';

/** Whether the primary would accept a new connection of this replica. */
export function couldReconnect(node: NodeFacts, source: NodeFacts): boolean {
  const isAdmitted = !isGuarded(node) || admittedBy(source).includes(node.name);
  const { primary } = source;
  return (
    isAdmitted && node.data?.replicationLogin !== 'wrong' && primary !== undefined && acceptsReplica(primary)
  );
}

/** A primary that cannot save answers a replica's handshake with MISCONF. */
const acceptsReplica = (primary: PrimaryView): boolean => !primary.diskFailing && !isAtMaxClients(primary);
