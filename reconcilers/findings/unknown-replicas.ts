import { say } from '../facts/advice.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { redisCommand } from '../facts/redis-command.ts';
import { type Finding, Reason } from '../reasons.ts';

const addressOf = (at: { readonly host: string; readonly port: number } | undefined): string =>
  `${at?.host}:${at?.port}`;

/**
 * A node has more replicas under unknown addresses than the spec has nodes that could be behind them (NAT, DNS,
 * replica-announce-ip). Fencing must assume the worst, and asks `hasOutsideReplica`; this reports only what is certain.
 */
export function unknownReplicas(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const { name, primary, replica } = node;
  // A backup announces no port, like redis-cli --rdb.
  const attached = (primary?.replicas ?? replica?.chained ?? [])
    .filter(({ port }) => port !== 0)
    .map(addressOf);
  const others = othersThan(group.nodes, node);
  const unknown = [...new Set(attached)].filter(
    (at) => !others.some(({ spec }) => addressOf(spec?.redis) === at),
  );
  if (unknown.length === 0) return undefined;
  const reason = Reason.ReplicaNotInSpec;
  const wasListed = group.status.findings?.some((one) => one.reason === reason && one.subject === name);
  const disguised = others.filter((other) => {
    if (attached.includes(addressOf(other.spec?.redis))) return false;
    const mayFollow = other.primary === undefined && (other.follows ?? name) === name;
    // The connection of a node that has just left lingers, but an outage of a standby must not resolve the finding.
    return wasListed === true
      ? mayFollow && other.replica?.link === 'up'
      : mayFollow || primary !== undefined;
  });
  if (unknown.length <= disguised.length) return undefined;
  const which = `${disguised.length === 0 ? '' : 'among '}${unknown.sort().join(', ')}`;
  return {
    reason,
    subject: name,
    ...say`${name} has a replica that is not in spec.nodes (${which}). It receives all data, and is neither repointed nor promoted in a failover. Add it to spec.nodes, detach it, or add ${reason} to spec.acknowledge. To see its connection, run on ${name}: ${redisCommand(group.spec, node, ['CLIENT', 'LIST', 'TYPE', 'replica'])}`,
  };
}
