import { type Outcome, refused } from '../../../reconcilers/action.ts';
import type { RedisView, ReplicaView } from '../../../reconcilers/facts/observation.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { GroupNode, Reach } from '../../ports/group-nodes.ts';
import { inOrder } from './outcomes.ts';
import { persist } from './persist.ts';

/** The longest pause of writes (ms), besides the round trips of a replication handshake. */
const maxPauseMs = 500;

const replicaIn = (view: RedisView): ReplicaView | undefined =>
  view.state === 'answers' && view.role === 'replica' ? view : undefined;

/** Points a replica at another address of its current primary. */
export async function readdress(
  { clock }: Pick<Reach, 'clock'>,
  node: GroupNode,
  to: GroupNode,
  { host, epoch }: { readonly host: string; readonly epoch: number },
): Promise<Outcome> {
  const claimed = await inOrder([() => node.redis.claim(epoch), () => to.redis.claim(epoch)]);
  if (claimed.kind !== 'done') return claimed;
  const replica = replicaIn(await node.redis.observe());
  if (replica?.of.host !== to.endpoint.host || replica.of.port !== to.endpoint.port)
    return refused(Reason.RoleChanged, `${node.name} is no longer a replica of ${to.name}.`);
  const follow = (): Promise<Outcome> => node.redis.follow({ ...to.endpoint, host }, 'verbatim');
  /** Repoints with writes paused: without its replica, the primary's fence would refuse them, or its backlog overflow. */
  const followInPause = async (): Promise<Outcome> => {
    const limitMs = maxPauseMs + 2 * Math.max(...[node, to].map(({ redis }) => redis.allowanceMs?.() ?? 0));
    const deadline = clock.now() + limitMs;
    const paused = await to.redis.pauseWrites(limitMs);
    if (paused.kind !== 'done') return paused;
    const outcome = await follow();
    while (
      outcome.kind === 'done' &&
      clock.now() < deadline &&
      replicaIn(await node.redis.observe())?.link === 'down'
    )
      await clock.sleep(1);
    // If this fails, the pause ends by itself.
    await to.redis.resumeWrites();
    return outcome;
  };
  return inOrder([replica.link === 'up' ? followInPause : follow, () => persist(node, epoch)]);
}
