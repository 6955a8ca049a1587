import type { HeartbeatSpec } from '../../../crd/failover-group.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { ReadHeartbeat } from '../../ports/heartbeat.ts';
import { type Liveness, unreadable } from '../../ports/liveness.ts';
import type { Reply } from '../../ports/redis-node.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { PostgresPools } from './postgres-pools.ts';

export interface Heartbeats {
  readonly read: ReadHeartbeat;
  close(): Promise<void>;
}

/**
 * Creates the reader of program heartbeats. It reads from PostgreSQL, or from a Redis key, file or URL on the primary.
 */
export function heartbeatsFrom(secrets: SecretsPort): Heartbeats {
  const pools = new PostgresPools();
  const read: ReadHeartbeat = async ({ metadata: { namespace } }, { heartbeat }, primary) => {
    try {
      if (heartbeat?.postgres === undefined) return await readOnPrimary(heartbeat, primary);
      const { connectionFrom, query } = heartbeat.postgres;
      const place = { field: 'heartbeat.postgres.connectionFrom', isPassword: true, namespace };
      const { current } = await secrets.read(connectionFrom, place);
      return await pools.ask(current, query, connectionFrom.secret !== undefined);
    } catch (cause) {
      if (cause instanceof UnderstudyError) return unreadable(cause.message);
      throw cause;
    }
  };
  return { read, close: () => pools.close() };
}

async function readOnPrimary(
  heartbeat: HeartbeatSpec | undefined,
  { name, redis, host }: GroupNode,
): Promise<Reply<Liveness>> {
  const { redis: inRedis, file, http } = heartbeat ?? {};
  const reply =
    inRedis !== undefined
      ? redis.liveness?.(inRedis.key)
      : file !== undefined
        ? host?.liveness?.({ kind: 'file', path: file.path })
        : http !== undefined
          ? host?.liveness?.({ kind: 'http', url: http.url })
          : undefined;
  return (await reply) ?? unreadable(`${name} cannot be asked for it.`);
}
