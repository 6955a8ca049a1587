import { type EffectOf, type Outcome, refused } from '../../reconcilers/action.ts';
import type { History } from '../../reconcilers/lineage/history.ts';
import type { HandOverCommand, HandOverReply } from '../../reconcilers/plan/hand-over.ts';
import { advanceHandOver, beginHandOver, isEnd } from '../../reconcilers/plan/hand-over.ts';
import { Reason } from '../../reconcilers/reasons.ts';
import type { GroupNode, Reach } from '../ports/group-nodes.ts';
import type { ReplicationPosition, Reply } from '../ports/redis-node.ts';
import { inOrder } from './outcomes.ts';
import { openToWrites } from './roles.ts';

/** After this many polls the replica is more than a round trip behind, so it is polled only once a millisecond. */
const busyPolls = 50;

/**
 * Swaps the roles of two healthy nodes without losing a write. Both connections claim the epoch first: if one node
 * refuses, no writes have been paused yet.
 */
export async function handOver(
  reach: Reach,
  from: GroupNode,
  to: GroupNode,
  terms: Omit<EffectOf<'handOver'>, 'kind' | 'from' | 'to'> & { epoch: number },
): Promise<Outcome> {
  const claimed = await inOrder([
    () => from.redis.claim(terms.epoch),
    () => to.redis.claim(terms.epoch),
    () => prepare(to, terms.knownMaxMemoryBytes),
    // A replaced controller may have paused the new primary's writes earlier: they are resumed first.
    () => to.redis.resumeWrites() /* safeguard: resume-new-primary */,
  ]);
  if (claimed.kind !== 'done') return claimed;
  // The pause is longer by the round trips of the handover's own commands, so the replica keeps its whole budget.
  const linkMs = Math.floor(allowanceOf(from) + Math.max(allowanceOf(from), allowanceOf(to)));
  // The demotion takes effect at most one command timeout after the last look at the clock. That timeout may grow meanwhile.
  const reserveMs = (): number => reach.commandTimeoutMs + allowanceOf(from) - linkMs;
  let step = beginHandOver(reach.clock.now(), terms.budgetMs, reserveMs(), terms.history);
  const { knownErrorReplies, knownEvictedKeys } = terms;
  step = { ...step, state: { ...step.state, knownErrorReplies, knownEvictedKeys } };
  let promoted: History | undefined;
  while (!isEnd(step.next)) {
    if (step.state.stage === 'poll' && step.state.polls > busyPolls) await reach.clock.sleep(1);
    if (step.next.run === 'follow') reach.demoting?.(from.name);
    if (step.next.run === 'dropClients') reach.promoted?.(to.name);
    const reply = await run(step.next, from, to, linkMs);
    promoted ??= reply.promoted;
    step = advanceHandOver({ ...step.state, reserveMs: reserveMs() }, reply, reach.clock.now());
  }
  if (step.next.kind !== 'done') return step.next;
  return {
    kind: 'done',
    detail: { writeGapMs: step.next.writeGapMs, polls: step.next.polls },
    ...(promoted && { promoted }),
  };
}

/** The programs may have taken minutes to stop since the probe, and a new primary evicts down to its limit at once. */
async function prepare(to: GroupNode, knownLimit = Number.POSITIVE_INFINITY): Promise<Outcome> {
  const view = await to.redis.observe();
  if (view.state === 'answers' && (view.maxMemoryBytes ?? knownLimit) < knownLimit)
    return refused(Reason.CandidateTooSmall, `maxmemory was lowered on ${to.name} during the switchover.`);
  return openToWrites(to, view);
}

const allowanceOf = ({ redis }: GroupNode): number => redis.allowanceMs?.() ?? 0;

async function run(
  command: HandOverCommand,
  from: GroupNode,
  to: GroupNode,
  linkMs: number,
): Promise<HandOverReply & { readonly promoted?: History }> {
  const node = command.node === 'from' ? from : to;
  switch (command.run) {
    case 'pauseWrites':
      return located(await node.redis.pauseWrites(command.milliseconds + linkMs));
    case 'position':
      return located(await node.redis.position());
    case 'follow':
      return node.redis.follow(to.endpoint);
    case 'promote':
      return node.redis.promote();
    case 'resumeWrites':
      return node.redis.resumeWrites();
    case 'dropClients':
      return node.redis.dropClients();
  }
}

function located(reply: Reply<ReplicationPosition>): HandOverReply {
  return reply.kind === 'done' ? { kind: 'done', position: reply.value } : reply;
}
