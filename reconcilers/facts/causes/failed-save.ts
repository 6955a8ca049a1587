import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { type Advice, type Finding, Reason } from '../../reasons.ts';
import { say } from '../advice.ts';
import type { NodeFacts } from '../group-facts.ts';
import { redisCommand } from '../redis-command.ts';
import { worded } from '../wording.ts';

/** The possible causes of a failed snapshot. INFO reports only that it failed. */
export const snapshotCauses =
  'A fork may have failed (memory, or a limit on tasks), or the data directory is full or not writable. The Redis log has the cause.';

/** Explains why a Redis cannot write its snapshot or AOF, and the fix. */
export function failedSave(spec: Pick<FailoverGroupSpec, 'redis'>, node: NodeFacts): Advice {
  const { name, host, data } = node;
  const freeBytes = host.state === 'answers' ? host.freeDiskBytes : undefined;
  // The host measures the disk for preserved snapshots, which need not be that of the data directory.
  const isDiskShort = freeBytes !== undefined && freeBytes < (data?.usedMemoryBytes ?? 0);
  const diskHint = isDiskShort ? 'Its host is short of disk space.' : undefined;
  if (data?.isAofFailing === true)
    return worded({
      fact: `${name} cannot write its AOF.`,
      why: diskHint,
      step: isDiskShort
        ? `Free disk space on ${name}.`
        : 'The Redis log has the cause, such as a full or failing disk.',
      more: 'Redis retries by itself.',
    });
  return worded({
    fact: `The last snapshot on ${name} failed.`,
    why: diskHint ?? snapshotCauses,
    step: say`${isDiskShort ? 'Free disk space' : 'Fix the cause in its Redis log'}, then run there: ${redisCommand(spec, node, ['BGSAVE'])}`,
  });
}

export function failedRewrite(spec: Pick<FailoverGroupSpec, 'redis'>, node: NodeFacts): Finding | undefined {
  if (node.data?.isAofRewriteFailing !== true) return undefined;
  return worded({
    reason: Reason.AofRewriteFailing,
    subject: node.name,
    fact: `The last AOF rewrite on ${node.name} failed.`,
    why: `Its AOF keeps growing, and after a full resync it lacks the data altogether. ${snapshotCauses}`,
    step: say`Fix that, then run there: ${redisCommand(spec, node, ['BGREWRITEAOF'])}`,
  });
}
