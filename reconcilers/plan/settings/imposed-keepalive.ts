/** Takes back the `tcp-keepalive 3` that earlier releases set on every node (docs/design/settings.md#tcp-keepalive). */
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import type { NodeFacts } from '../../facts/group-facts.ts';

export const keepalive = 'tcp-keepalive';
const defaultKeepalive = '300';

/**
 * Earlier releases set these together with it. This one sets another repl-backlog-ttl, so a 3 that the user sets later does
 * not match. `own_keepalive` (deploy/node/redis-declarations.sh) recognises a config file by the same values.
 */
const legacyValues: readonly (readonly [string, string])[] = Object.entries({
  'repl-backlog-ttl': '0',
  'repl-ping-replica-period': '1',
  'min-replicas-max-lag': '3',
});

export const isOfEarlierRelease = (config: Readonly<Record<string, string>>): boolean =>
  legacyValues.every(([name, value]) => config[name] === value);

/** Settings that undo the old keepalive. The node keeps `legacyValues` until its host has read the config file, or failed to. */
export function withoutOldKeepalive(spec: FailoverGroupSpec, node: NodeFacts): Record<string, string> {
  const { data, ownKeepalive = defaultKeepalive } = node;
  if (data?.config[keepalive] !== '3' || keepalive in spec.redis.config || !isOfEarlierRelease(data.config))
    return {};
  return ownKeepalive === 'pending' ? Object.fromEntries(legacyValues) : { [keepalive]: ownKeepalive };
}
