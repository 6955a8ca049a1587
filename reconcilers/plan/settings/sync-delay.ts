/** When Redis's wait before a full resync of a large data set is ended. */
import { isRepeated } from '../../facts/causes/setbacks.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import { isLarge } from '../../facts/replication/restoring.ts';
import { admittedBy, isGuarded } from '../../facts/replication/resync-guard.ts';

export const syncDelay = 'repl-diskless-sync-delay';

/** The wait gathers further replicas, and protects unguarded ones. Here every node is guarded, admitted and connected. */
export function waitsInVain({ spec, nodes }: Pick<GroupFacts, 'spec' | 'nodes'>, source: NodeFacts): boolean {
  const { name, primary } = source;
  if (primary === undefined || primary.isSaving === true || !isLarge(primary.usedMemoryBytes)) return false;
  const others = othersThan(nodes, source);
  const isChecked = (node: NodeFacts): boolean =>
    node.follows === name && isGuarded(node) && admittedBy(source).includes(node.name);
  return (
    !Object.hasOwn(spec.redis.config, syncDelay) &&
    primary.replicas.length >= others.length &&
    primary.replicas.some(({ state }) => state !== 'online') &&
    others.every(isChecked) &&
    others.some(({ replica, memory }) => replica?.link === 'down' && !isRepeated(memory.setbacks?.resyncs))
  );
}
