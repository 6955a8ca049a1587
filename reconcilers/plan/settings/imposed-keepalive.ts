/** Takes back the `tcp-keepalive 3` that earlier releases set on every node (docs/design/settings.md#tcp-keepalive). */
import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';

export const keepalive = 'tcp-keepalive';
export const defaultKeepalive = '300';

/**
 * Earlier releases set all of these together. This one sets another repl-backlog-ttl, so a 3 that the user sets later does
 * not match. `own_keepalive` (deploy/node/redis-declarations.sh) recognises a config file by the same values.
 */
const imposed: readonly (readonly [string, string])[] = Object.entries({
  [keepalive]: '3',
  'repl-backlog-ttl': '0',
  'repl-ping-replica-period': '1',
  'min-replicas-max-lag': '3',
});

export function hasImposedKeepalive(
  spec: FailoverGroupSpec,
  config: Readonly<Record<string, string>>,
): boolean {
  return (
    spec.redis.config[keepalive] === undefined && imposed.every(([name, value]) => config[name] === value)
  );
}
