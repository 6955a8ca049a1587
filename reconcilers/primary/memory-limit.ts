import { say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { lastingRedisCommand } from '../facts/redis-command.ts';
import type { Finding } from '../reasons.ts';
import { Reason } from '../reasons.ts';

/** A node that was found too small counts as large enough again only below this part of its limit: memory use varies. */
const roomAgain = 0.95;

/**
 * Why `node` would drop keys, or refuse writes, as the primary in place of `from`. A replica ignores maxmemory (redis.conf:
 * replica-ignore-maxmemory). When it is promoted, it evicts everything above the limit at once. A cache that is full on both
 * nodes, with equal limits, loses nothing by the change.
 */
export function tooSmallFor(
  node: NodeFacts,
  { name: from, data: present }: NodeFacts,
  { spec, status }: Pick<GroupFacts, 'spec' | 'status'>,
): Finding | undefined {
  const { name, data } = node;
  const limit = data?.maxMemoryBytes;
  if (limit === undefined || present === undefined) return undefined;
  if (limit >= (present.maxMemoryBytes ?? Number.POSITIVE_INFINITY)) return undefined;
  const wasTooSmall = [...(status.conditions ?? []), ...(status.findings ?? [])].some(
    ({ reason }) => reason === Reason.CandidateTooSmall,
  );
  if ((data?.usedMemoryBytes ?? 0) <= limit * (wasTooSmall ? roomAgain : 1)) return undefined;
  const wanted = present.maxMemoryBytes ?? 0;
  const command = lastingRedisCommand(spec, node, ['CONFIG', 'SET', 'maxmemory', String(wanted)]);
  const advice = say`${name}'s data takes more memory than its maxmemory allows (${limit} bytes; ${from} has ${wanted === 0 ? 'no limit' : wanted}): as the primary it would evict keys or refuse writes. Set spec.redis.config.maxmemory, or run on ${name}: ${command}`;
  return { reason: Reason.CandidateTooSmall, ...advice };
}
