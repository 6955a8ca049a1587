/**
 * Reports a damaged AOF, failed rewrites, stuck saves and slow fsyncs, which stop no write
 * (docs/design/info-fields.md).
 */

import { say } from '../facts/advice.ts';
import { damagedAof } from '../facts/causes/damaged-aof.ts';
import { failedRewrite } from '../facts/causes/failed-save.ts';
import { awaitsResync, syncingFrom } from '../facts/causes/resync-wait.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { redisCommand } from '../facts/redis-command.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';
import { isRecent } from './redis-limits.ts';

/**
 * Reports a save that exceeds 2 minutes plus 1 s per MB, unless it feeds a replica and so is as slow as the network.
 */
function stuckSave(group: GroupFacts, node: NodeFacts): Finding | undefined {
  const { name, data } = node;
  if (data?.childSeconds === undefined || data.childSeconds < 120 + data.usedMemoryBytes / 1e6)
    return undefined;
  const waiting = group.nodes.filter((other) => awaitsResync(group, other, node));
  if (data.isSaving === true && syncingFrom(node).length > waiting.length) return undefined;
  const fact = `${data.isSaving === true ? 'A snapshot' : 'An AOF rewrite'} on ${name} takes far too long.`;
  const why = 'Until it ends, Redis there begins no other save and serves no full resync.';
  const step = 'Check its disk and its swap.';
  return worded({ reason: Reason.SaveStuck, subject: name, fact, why, step });
}

/** While the writes still fail, another finding reports that, and a rewrite would not help. */
function unloadableAof(group: GroupFacts, node: NodeFacts): Finding | undefined {
  if (node.data?.isAofFailing === true || damagedAof(group, node) === undefined) return undefined;
  const fact = `A write to the AOF on ${node.name} has failed, so Redis there may be unable to start again until the file is rewritten.`;
  const step = node.data?.isAofRewriting
    ? 'Wait for the rewrite that is under way.'
    : say`Once its disk has room, run there: ${redisCommand(group.spec, node, ['BGREWRITEAOF'])}`;
  return worded({ reason: Reason.AofMayBeDamaged, subject: node.name, fact, step });
}

function slowFsync({ name, memory }: NodeFacts, now: number): Finding | undefined {
  if (!isRecent(memory.slowFsyncAt, now)) return undefined;
  const fact = `The disk of ${name} needs more than 2 s to sync the AOF.`;
  const why = 'Redis may stall, and a power loss would cost more than a second of writes.';
  const step = 'Check what else uses that disk.';
  return worded({ reason: Reason.AofFsyncSlow, subject: name, fact, why, step });
}

export const persistenceFindings = (group: GroupFacts): Finding[] =>
  group.nodes
    .flatMap((node) => [
      failedRewrite(group.spec, node) ?? unloadableAof(group, node),
      stuckSave(group, node),
      slowFsync(node, group.now),
    ])
    .filter((finding) => finding !== undefined);
