/** Explains a replica link that is down because a full resync is pending. Only the primary's INFO shows that wait. */

import type { Advice } from '../../reasons.ts';
import { say } from '../advice.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../group-facts.ts';
import type { AttachedReplica, ServerView } from '../observation.ts';
import { redisCommand } from '../redis-command.ts';
import { worded } from '../wording.ts';
import { redisLog } from './redis-log.ts';

/** A fork that has run for longer than this is unusual, so the message mentions its age. */
const longForkSeconds = 60;

const hasAddressOf = ({ host, port }: AttachedReplica, { spec, data }: NodeFacts): boolean =>
  port === spec?.redis.port && (host === spec.redis.host || host === data?.ip);

/** Returns the node's replicas that are in a full resync, or wait for one. */
export const syncingFrom = ({ primary, replica }: NodeFacts): AttachedReplica[] =>
  (primary?.replicas ?? replica?.chained ?? []).filter(({ state }) => state === 'syncing');

/** Whether `node` has asked `source` for a full resync, which has not begun. */
export function awaitsResync({ nodes }: GroupFacts, node: NodeFacts, source: NodeFacts): boolean {
  const { replica, follows } = node;
  if (replica?.link !== 'down' || follows !== source.name) return false;
  // Behind NAT, INFO lists the replica under another address. An entry with port 0 is a backup.
  const mayBeNode = (one: AttachedReplica): boolean =>
    replica.isInHandshake === true &&
    one.port !== 0 &&
    !othersThan(nodes, node).some((other) => hasAddressOf(one, other));
  return syncingFrom(source).some((one) => hasAddressOf(one, node) || mayBeNode(one));
}

function runningFork({ isSaving, isModuleForking, isAofRewriting }: ServerView): string | undefined {
  if (isSaving === true) return 'a snapshot';
  // Check the module first: `isAofRewriting` also covers a scheduled rewrite, which waits for the module's fork.
  if (isModuleForking === true) return "a module's fork";
  return isAofRewriting === true ? 'an AOF rewrite' : undefined;
}

/** Explains a down link by a pending or aborted full resync. Returns undefined if there is evidence of neither. */
export function whyNoResync(group: GroupFacts, node: NodeFacts, source: NodeFacts): Advice | undefined {
  const { data, name } = source;
  if (data === undefined || !awaitsResync(group, node, source))
    return node.replica?.resyncFailed === true ? abortedResync(group, node) : undefined;
  const fact = `${node.name} is waiting for a full resync from ${name}.`;
  const child = runningFork(data);
  if (child === undefined) {
    const command = redisCommand(group.spec, source, ['CONFIG', 'GET', 'repl-diskless-sync-delay']);
    const more = say`To see the repl-diskless-sync-delay, run on ${name}: ${command}`;
    return worded({
      fact,
      step: 'Check again in a few seconds: Redis delays its start, usually by 5 s.',
      more,
    });
  }
  const age = (data.childSeconds ?? 0) > longForkSeconds ? ', which has run for over a minute' : '';
  return worded({
    fact,
    why: `Redis runs one fork at a time, and ${name} is busy with ${child}${age}.`,
    step: `If that hangs, check the disk and the swap of ${name}.`,
    more: say`To see its progress, run on ${name}: ${redisCommand(group.spec, source, ['INFO', 'persistence'])}`,
  });
}

const abortedResync = ({ spec }: GroupFacts, node: NodeFacts): Advice =>
  worded({
    fact: `${node.name} has reached its primary, but its full resync was cut short.`,
    why: 'It tries again.',
    step: "If this lasts, check its disk, and that its Redis is no older than the primary's.",
    more: redisLog(spec, node),
  });
