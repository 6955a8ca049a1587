import { type EffectOf, type Outcome, refused, unknown } from '../../../reconcilers/action.ts';
import type { History } from '../../../reconcilers/lineage/history.ts';
import {
  advanceHandOver,
  beginHandOver,
  type HandOverCommand,
  type HandOverReply,
  isEnd,
} from '../../../reconcilers/plan/hand-over.ts';
import { backlogSize } from '../../../reconcilers/plan/settings/earlier-settings.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { GroupNode, Reach } from '../../ports/group-nodes.ts';
import type { ReplicationPosition, Reply } from '../../ports/redis-node.ts';
import { inOrder } from './outcomes.ts';
import { openToWrites } from './roles.ts';

/** After this many polls the replica is more than a round trip behind, so it is polled only once a millisecond. */
const maxBusyPolls = 50;
/** With `holdsWrites`, the longest pause (ms) of the new primary's writes while the old one connects as its replica. */
const writePauseMs = 3_000;

type Options = Omit<EffectOf<'handOver'>, 'kind' | 'from' | 'to'> & { readonly epoch: number };

/**
 * Swaps the roles of primary `from` and replica `to` without losing a write, by running the commands that
 * `advanceHandOver` chooses. Both connections claim the epoch first: if one node refuses, no writes are paused yet.
 */
export async function handOver(
  reach: Reach,
  from: GroupNode,
  to: GroupNode,
  options: Options,
): Promise<Outcome> {
  const claimed = await inOrder([
    () => from.redis.claim(options.epoch),
    () => to.redis.claim(options.epoch),
    () => prepareCandidate(to, options),
    // Unpause the new primary first, because a replaced controller may have paused its writes.
    () => to.redis.resumeWrites() /* safeguard: resume-new-primary */,
  ]);
  if (claimed.kind !== 'done') return claimed;
  await from.redis.surveyClients?.();
  const outcome = await swapRoles(reach, from, to, options);
  // `holdsWrites`: writes stay paused, or they would overrun the backlog and force the old primary into a full resync.
  if (options.holdsWrites !== true) return outcome;
  if (outcome.kind === 'done') await awaitPartialResync(reach, from, outcome.promoted);
  // If this fails, the pause expires.
  await to.redis.resumeWrites();
  return outcome;
}

async function swapRoles(reach: Reach, from: GroupNode, to: GroupNode, options: Options): Promise<Outcome> {
  // CLIENT PAUSE lasts `budgetMs + linkMs`. The extra time is for our own round trips, so the replica keeps its budget.
  const linkMs = Math.floor(linkAllowanceMs(from) + Math.max(linkAllowanceMs(from), linkAllowanceMs(to)));
  // The demotion must take effect within the pause, so one command timeout of the pause is held in reserve.
  // That timeout follows the link's latency and may grow. `linkMs` is subtracted because the state machine
  // counts only `budgetMs`.
  const reserveMs = (): number => reach.commandTimeoutMs + linkAllowanceMs(from) - linkMs;
  let step = beginHandOver(reach.clock.now(), options.budgetMs, reserveMs(), options.history);
  const { knownErrorReplies, knownEvictedKeys } = options;
  step = { ...step, state: { ...step.state, knownErrorReplies, knownEvictedKeys } };
  const pauseMs = options.holdsWrites === true ? writePauseMs : undefined;
  let promoted: History | undefined;
  let detail: Details | undefined;
  while (!isEnd(step.next)) {
    const { stage, polls } = step.state;
    if (stage === 'drain' || (stage === 'poll' && polls > maxBusyPolls)) await reach.clock.sleep(1);
    if (stage === 'poll' && polls === 0) to.redis.expectRoleChange?.();
    if (step.next.run === 'follow') reach.demoting?.(from.name);
    if (step.next.run === 'dropClients') reach.promoted?.(to.name);
    const reply = await runCommand(step.next, from, to, { linkMs, pauseMs });
    promoted ??= reply.promoted;
    if (step.next.run === 'dropClients' && reply.kind === 'done') detail = reply.detail;
    step = advanceHandOver({ ...step.state, reserveMs: reserveMs() }, reply, reach.clock.now());
  }
  if (step.next.kind !== 'done') return step.next;
  return {
    kind: 'done',
    detail: { ...detail, writeGapMs: step.next.writeGapMs, polls: step.next.polls },
    ...(promoted && { promoted }),
  };
}

/** Waits until the old primary has the new one's replication ID, which it adopts when it continues the stream. */
async function awaitPartialResync(
  { clock }: Reach,
  { redis }: GroupNode,
  promoted: History | undefined,
): Promise<void> {
  for (const deadline = clock.now() + writePauseMs; clock.now() < deadline; await clock.sleep(1)) {
    const position = await redis.position();
    if (position.kind !== 'done' || position.value.replicationId === promoted?.replicationId) return;
  }
}

/**
 * Raises the backlog and lifts the write fence. Refuses if maxmemory fell since the probe: a new primary
 * evicts at once.
 */
async function prepareCandidate(to: GroupNode, options: Options): Promise<Outcome> {
  const { backlogBytes, knownMaxMemoryBytes: knownLimit = Number.POSITIVE_INFINITY } = options;
  // Ignore a failure to raise `repl-backlog-size`: it costs at most a full resync.
  const raise = backlogBytes && to.redis.setConfig({ [backlogSize]: String(backlogBytes) });
  const [view] = await Promise.all([to.redis.observe(), raise]);
  if (view.state === 'answers' && (view.maxMemoryBytes ?? knownLimit) < knownLimit)
    return refused(Reason.CandidateTooSmall, `maxmemory was lowered on ${to.name} during the switchover.`);
  return openToWrites(to, view);
}

/** The extra time that a command to this node gets for network round trips. */
const linkAllowanceMs = ({ redis }: GroupNode): number => redis.allowanceMs?.() ?? 0;

type Details = NonNullable<Extract<Outcome, { kind: 'done' }>['detail']>;

interface RunOptions {
  readonly linkMs: number;
  readonly pauseMs: number | undefined;
}

async function runCommand(
  command: HandOverCommand,
  from: GroupNode,
  to: GroupNode,
  { linkMs, pauseMs }: RunOptions,
): Promise<HandOverReply & { readonly promoted?: History; readonly detail?: Details }> {
  const node = command.node === 'from' ? from : to;
  switch (command.run) {
    case 'pauseWrites':
      return positionReply(await node.redis.pauseWrites(command.milliseconds + linkMs));
    case 'position':
      return positionReply(await node.redis.position());
    case 'positions':
      return positions(from, to);
    case 'follow':
      return demote(node, to);
    case 'promote':
      return promote(node, pauseMs);
    case 'resumeWrites':
      return node.redis.resumeWrites();
    case 'dropClients':
      return node.redis.dropClients('demoted');
  }
}

async function positions(from: GroupNode, to: GroupNode): Promise<HandOverReply> {
  const [replica, primary] = await Promise.all([to.redis.position(), from.redis.position()]);
  if (replica.kind !== 'done') return replica;
  return primary.kind === 'done' ? { kind: 'done', position: replica.value, source: primary.value } : primary;
}

async function demote(from: GroupNode, to: GroupNode): Promise<HandOverReply> {
  const [replica, demoted] = await Promise.all([to.redis.position(), from.redis.follow(to.endpoint)]);
  if (demoted.kind !== 'done') return demoted;
  const finalOffset = demoted.detail?.offset;
  return {
    kind: 'done',
    ...(replica.kind === 'done' && { position: replica.value }),
    ...(typeof finalOffset === 'number' && { finalOffset }),
  };
}

/**
 * Promotes the node, and pauses its writes in the same round trip if `pauseMs` is set. A refusal may then
 * concern only the pause, and a rollback would make a second primary. So it is returned as `unknown`, unless
 * the node is still a replica.
 */
async function promote({ redis }: GroupNode, pauseMs: number | undefined): Promise<Outcome> {
  const outcome = await redis.promote(pauseMs);
  if (pauseMs === undefined || outcome.kind !== 'refused') return outcome;
  const position = await redis.position();
  const isReplica = position.kind === 'done' && position.value.role === 'replica';
  return isReplica ? outcome : unknown(outcome.message);
}

function positionReply(reply: Reply<ReplicationPosition>): HandOverReply {
  return reply.kind === 'done' ? { kind: 'done', position: reply.value } : reply;
}
