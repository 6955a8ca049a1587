import { join } from 'node:path';
import type { SinkSpec } from '../../../crd/spec/notify-spec.ts';
import { groupManifest } from '../../support/redis/group-manifest.ts';
import type { RedisPair } from '../../support/redis/redis-pair.ts';

/** The names of the pair's nodes in the group: `pair.primary` is a, `pair.replica` is b. */
export type NodeName = 'a' | 'b';

/** Where a bench's group keeps its things, and the units that it has there. */
export interface GroupGround {
  readonly folder: string;
  readonly passwordFile: string;
  readonly units: readonly string[];
  /** spec.notify */
  readonly notify?: readonly SinkSpec[];
}

/**
 * A FailoverGroup for a pair on this machine. No unit runs Redis here, so the hosts report nothing about it. They only keep
 * copies of diverged data, and run units if there are any. Nothing restarts a server here, so a closed port always means a
 * crash (stoppedGraceSeconds 0).
 */
export function groupDocument(pair: RedisPair, { folder, passwordFile, units, notify }: GroupGround): object {
  const node = (name: NodeName, server: RedisPair['primary']) => ({
    name,
    redis: pair.routeTo?.(server) ?? { host: server.host, port: server.port },
    local: { directory: join(folder, name) },
  });
  return groupManifest('group', {
    primary: 'a' satisfies NodeName,
    nodes: [node('a', pair.primary), node('b', pair.replica)],
    redis: { auth: { passwordFrom: { file: passwordFile } } },
    units: units.map((unit) => ({ name: unit })),
    failover: { fencing: 'BestEffort', cooldownSeconds: 0, leaseSeconds: 0, stoppedGraceSeconds: 0 },
    switchover: { trialSeconds: 0 },
    ...(notify === undefined ? {} : { notify }),
  });
}
