import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { redisCommand } from '../facts/redis-command.ts';
import { activeRestore } from '../facts/replication/restoring.ts';
import { lastingBlock, stuckAfterSeconds, whyPauseStays } from '../primary/blocked-writes.ts';
import { type Finding, Reason } from '../reasons.ts';

/** The controller's own pauses and write fences are usually over within this time (s). */
const briefSeconds = 2;

const pauses = {
  pause: { by: 'CLIENT PAUSE', end: ['CLIENT', 'UNPAUSE'] },
  failover: { by: 'a FAILOVER that waits for a replica', end: ['FAILOVER', 'ABORT'] },
} as const;

/** A primary that answers, but accepts no writes. A failing disk and a lack of memory have their own findings. */
export function blockedWrites(group: GroupFacts, node: NodeFacts | undefined): Finding | undefined {
  if (node === undefined || activeRestore(group.status) !== undefined) return undefined;
  const block = lastingBlock(node, group, briefSeconds);
  const about = { severity: 'critical', subject: node.name } as const;
  if (block === 'replicas') {
    const advice = say`${node.name} refuses writes (NOREPLICAS): it has fewer replicas than min-replicas-to-write requires. The controller manages that setting. If this lasts and no other node is a primary, run on ${node.name}: ${redisCommand(group.spec, node, ['CONFIG', 'SET', 'min-replicas-to-write', '0'])}`;
    return { reason: Reason.PrimaryRefusesWrites, ...about, ...advice };
  }
  if (block !== 'pause' && block !== 'failover') return undefined;
  const { by, end } = pauses[block];
  const why = whyPauseStays(group, node);
  const next =
    why === undefined
      ? `The controller ends that after ${stuckAfterSeconds(group)} s.`
      : `The controller leaves that alone, because ${why}.`;
  const advice = say`All writes on ${node.name} are held by ${by}. ${next} To end it now, run on ${node.name}: ${redisCommand(group.spec, node, end)}`;
  return { reason: Reason.WritesPaused, ...about, ...advice };
}
