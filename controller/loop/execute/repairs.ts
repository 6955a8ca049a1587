import { type EffectOf, type Outcome, refused } from '../../../reconcilers/action.ts';
import { isStalled, needsEveryReplica } from '../../../reconcilers/facts/replication/replication-link.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { done, inOrder } from './outcomes.ts';

type Options = Pick<EffectOf<'reconnectReplica'>, 'maxLagBytes'> & { readonly epoch: number };

/**
 * Closes both ends of a stalled replication link, so that the replica reconnects, if a partial resync is
 * still possible.
 */
export async function reconnectReplica(
  node: GroupNode,
  to: GroupNode,
  { maxLagBytes, epoch }: Options,
): Promise<Outcome> {
  const claimed = await inOrder([() => node.redis.claim(epoch), () => to.redis.claim(epoch)]);
  if (claimed.kind !== 'done') return claimed;
  const view = await node.redis.observe();
  if (view.state !== 'answers' || view.role !== 'replica')
    return refused(Reason.RoleChanged, `${node.name} no longer answers as a replica.`);
  const source = await to.redis.position();
  if (source.kind !== 'done') return source;
  if (source.value.role !== 'primary') return refused(Reason.RoleChanged, `${to.name} is not a primary.`);
  if (!isStalled(view, source.value)) return done;
  if (source.value.offset - view.offset > maxLagBytes)
    return refused(Reason.ReplicaLagging, `${node.name} is too far behind for a partial resync.`);
  const dropped = (await node.redis.dropLink?.()) ?? refused('NotSupported', 'It cannot close its link.');
  if (dropped.kind !== 'done' || dropped.detail?.address === undefined) return dropped;
  // The primary learns of the close only after TCP's backoff, and would count the replica twice until then.
  return (await to.redis.dropReplica?.(String(dropped.detail.address))) ?? done;
}

/** Forces a full resync of `node`, if it still replicates from `to`, and `to` would accept writes without it. */
export async function resyncReplica(
  node: GroupNode,
  to: GroupNode,
  { replicationId, epoch }: Pick<EffectOf<'resyncReplica'>, 'replicationId'> & { readonly epoch: number },
): Promise<Outcome> {
  const claimed = await inOrder([() => node.redis.claim(epoch), () => to.redis.claim(epoch)]);
  if (claimed.kind !== 'done') return claimed;
  const [view, source] = await Promise.all([node.redis.observe(), to.redis.observe()]);
  if (source.state !== 'answers' || source.role !== 'primary' || source.replicationId !== replicationId)
    return refused(Reason.RoleChanged, `${to.name} has changed since it was checked.`);
  const isLinked = view.state === 'answers' && view.role === 'replica' && view.link === 'up';
  if (!isLinked || view.replicationId !== replicationId)
    return refused(Reason.RoleChanged, `${node.name} no longer replicates from ${to.name}.`);
  if (needsEveryReplica(source))
    return refused(Reason.RoleChanged, `${to.name} would refuse writes without ${node.name}.`);
  const host = view.isPinned === true ? (view.linkIp ?? view.of.host) : view.of.host;
  const outcome = await node.redis.resyncFrom?.({ host, port: view.of.port });
  return outcome ?? refused('NotSupported', 'It cannot force a full resync.');
}

/** Unblocks a primary's writes, if still blocked. It rechecks the role: a FAILOVER may have promoted another node. */
export async function resumeWrites(
  { name, redis }: GroupNode,
  { heldBy }: EffectOf<'resumeWrites'>,
  epoch: number,
): Promise<Outcome> {
  const claimed = await redis.claim(epoch);
  if (claimed.kind !== 'done') return claimed;
  const view = await redis.observe();
  if (view.state !== 'answers' || view.role !== 'primary')
    return refused(Reason.RoleChanged, `${name} no longer answers as the primary.`);
  return view.writeBlock === heldBy ? redis.resumeWrites(heldBy) : done;
}

/** Starts BGSAVE. Later probes show whether it succeeded. */
export const saveSnapshot = ({ redis }: GroupNode, epoch: number): Promise<Outcome> =>
  inOrder([() => redis.claim(epoch), () => redis.startSave()]);

export const rewriteAof = ({ redis }: GroupNode, epoch: number): Promise<Outcome> =>
  inOrder([() => redis.claim(epoch), () => redis.startSave('bgrewriteaof')]);
