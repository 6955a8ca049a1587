import type { ServerView } from '../../reconcilers/facts/observation.ts';
import { guardUserPrefix } from '../../reconcilers/facts/replication/resync-guard.ts';
import type { Situation } from '../../reconcilers/facts/situation.ts';
import type { GroupNode } from '../ports/group-nodes.ts';
import type { StartRecord } from '../ports/host.ts';

/**
 * Keeps each host's start record current, in the background. Call it only in a pass without actions, so that it never
 * competes with a change of primary. Until then the rewritten config file is newer than the record, and wins.
 */
export function updateStartRecords(nodes: ReadonlyMap<string, GroupNode>, situation: Situation): void {
  const { currentPrimary, transition, epoch = 0 } = situation.status;
  if (currentPrimary === undefined || transition !== undefined) return;
  for (const { name, redis } of situation.observation.nodes) {
    const host = nodes.get(name)?.host;
    if (host?.recordStart === undefined || redis.state !== 'answers' || redis.guard === undefined) continue;
    // Neither a second primary nor a primary that has restarted as a replica may keep that role.
    if ((redis.role === 'primary') !== (name === currentPrimary)) continue;
    void host.recordStart(redis.guard.isOn ? recordOf(name, redis, situation) : undefined, epoch);
  }
}

function recordOf(node: string, view: ServerView, { spec }: Situation): StartRecord {
  return {
    user: `${guardUserPrefix}${node}`,
    ...(view.role === 'replica' && { replicaOf: view.of }),
    isWriteFenced: view.role === 'primary' && Number(view.config['min-replicas-to-write'] ?? 0) > 0,
    hasPassword: spec.redis.auth !== undefined,
    peers: spec.nodes.flatMap(({ name, redis: { host, port } }) =>
      name === node ? [] : { name, host, port },
    ),
  };
}
