import { setTimeout as delay } from 'node:timers/promises';
import type { RedisProbe } from '../../../reconcilers/routing/node-roles.ts';
import type { SecretsPort } from '../../ports/secrets.ts';
import type { StoredGroup } from '../../ports/store.ts';
import type { Directory } from '../../serve/clients/directory.ts';
import { usingNodes } from '../operations/connect-nodes.ts';

const pauseMs = 1_000;

/**
 * Lets a controller that does not lead a group route its clients when status may be out of date, as during a failover.
 * It probes those groups' Redis read-only, and one group at a time, since a store outage affects all of them at once.
 */
export async function keepProbingRoutes(
  directory: Directory,
  secrets: SecretsPort,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    for (const stored of directory.needingProbe()) {
      if (signal.aborted) return;
      // Keep the last result if the probe fails. An unreadable secret is reported elsewhere.
      const probe = await probeRedis(stored, secrets).catch(() => undefined);
      if (probe !== undefined) directory.probed(stored, probe);
    }
    await delay(pauseMs, undefined, { signal, ref: false }).catch(() => undefined);
  }
}

function probeRedis({ group, status }: StoredGroup, secrets: SecretsPort): Promise<RedisProbe> {
  const nodes = group.spec.nodes.map(({ ssh: _ssh, local: _local, fence: _fence, ...node }) => node);
  return usingNodes(
    { group: { ...group, spec: { ...group.spec, nodes } }, secrets },
    (all) => Promise.all(all.map(async ({ name, redis }) => ({ name, redis: await redis.observe() }))),
    { status },
  );
}
