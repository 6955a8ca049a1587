/** Reverts the `tcp-keepalive 3` that earlier releases set on every node (docs/design/settings.md#tcp-keepalive). */
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { NodeFacts } from '../../facts/group-facts.ts';

export const keepalive = 'tcp-keepalive';
const defaultKeepalive = '300';

/**
 * These values identify a node that an earlier release configured. This release sets another
 * `repl-backlog-ttl`, so a keepalive of 3 that the user sets later stays. `own_keepalive`
 * (deploy/node/redis-declarations.sh) uses the same values.
 */
const legacyValues: readonly (readonly [string, string])[] = Object.entries({
  'repl-backlog-ttl': '0',
  'repl-ping-replica-period': '1',
  'min-replicas-max-lag': '3',
});

export const isOfEarlierRelease = (config: Readonly<Record<string, string>>): boolean =>
  legacyValues.every(([name, value]) => config[name] === value);

/**
 * Returns the setting that restores the keepalive of the node's config file (`ownKeepalive`), or else Redis's default.
 */
export function withoutOldKeepalive(spec: FailoverGroupSpec, node: NodeFacts): Record<string, string> {
  const { data, ownKeepalive = defaultKeepalive } = node;
  if (data?.config[keepalive] !== '3' || keepalive in spec.redis.config || !isOfEarlierRelease(data.config))
    return {};
  // Until the host has read that file or failed to, keep `legacyValues`, so that a later pass still
  // recognises the node.
  return ownKeepalive === 'pending' ? Object.fromEntries(legacyValues) : { [keepalive]: ownKeepalive };
}
