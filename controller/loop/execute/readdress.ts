import { type EffectOf, type Outcome, refused } from '../../../reconcilers/action.ts';
import type { RedisView, ReplicaView } from '../../../reconcilers/facts/observation.ts';
import {
  addressText,
  isSameAddress,
  usedAddress,
} from '../../../reconcilers/facts/replication/replication-addresses.ts';
import { foundNoLink, notReturned } from '../../../reconcilers/plan/pinned-links.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { Clock } from '../../ports/clock.ts';
import type { GroupNode, Reach } from '../../ports/group-nodes.ts';
import type { Endpoint } from '../../ports/redis-node.ts';
import { inOrder } from './outcomes.ts';
import { persist } from './persist.ts';

/** The longest pause of writes (ms), besides the round trips of a replication handshake. */
const maxPauseMs = 500;

const replicaIn = (view: RedisView): ReplicaView | undefined =>
  view.state === 'answers' && view.role === 'replica' ? view : undefined;

/** Waits until the replica's link is no longer down. Returns false if it still is after `ms`. */
async function connectsWithin(clock: Clock, node: GroupNode, ms: number): Promise<boolean> {
  const deadline = clock.now() + ms;
  // A Redis that is looking up a name does not answer.
  while ((replicaIn(await node.redis.observe())?.link ?? 'down') === 'down') {
    if (clock.now() >= deadline) return false;
    await clock.sleep(1);
  }
  return true;
}

interface AddressTrial {
  readonly address: Endpoint;
  readonly fallback?: Endpoint | undefined;
  readonly ms: number;
}

/** Points a replica at `address`, and waits for its link. If there is none after `ms`, it returns to `fallback`. */
export async function tryAddress(clock: Clock, node: GroupNode, trial: AddressTrial): Promise<Outcome> {
  const { address, fallback, ms } = trial;
  const outcome = await node.redis.follow(address, 'verbatim');
  // A Redis that blocks on the lookup of the new name does not even confirm the command.
  if (outcome.kind === 'refused' || (await connectsWithin(clock, node, ms)) || fallback === undefined)
    return outcome;
  const returned = await tryAddress(clock, node, { address: fallback, ms });
  return returned.kind === 'done'
    ? { kind: 'done', detail: { returnedTo: addressText(fallback) } }
    : { kind: 'unknown', reason: notReturned, message: returned.message };
}

/** Points a replica at another address of its current primary. */
export async function readdress(
  { clock }: Pick<Reach, 'clock'>,
  node: GroupNode,
  to: GroupNode,
  options: Omit<EffectOf<'readdress'>, 'kind' | 'node' | 'to'> & { readonly epoch: number },
): Promise<Outcome> {
  const { host, port = to.endpoint.port, from, epoch } = options;
  const claimed = await inOrder([() => node.redis.claim(epoch), () => to.redis.claim(epoch)]);
  if (claimed.kind !== 'done') return claimed;
  const replica = replicaIn(await node.redis.observe());
  if (replica === undefined || !isSameAddress(replica.of, from ?? to.endpoint))
    return refused(Reason.RoleChanged, `${node.name} is no longer a replica of ${to.name}.`);
  const follow = (): Promise<Outcome> => node.redis.follow({ host, port }, 'verbatim');
  /** Repoints with writes paused, so that the replica misses none and the backlog cannot overflow. */
  const followInPause = async (): Promise<Outcome> => {
    const ms = maxPauseMs + 2 * Math.max(...[node, to].map(({ redis }) => redis.allowanceMs?.() ?? 0));
    const paused = await to.redis.pauseWrites(from === undefined ? ms : 2 * ms);
    if (paused.kind !== 'done') return paused;
    const fallback = from && usedAddress(replica);
    const outcome = await tryAddress(clock, node, { address: { host, port }, fallback, ms });
    // If this fails, the pause ends by itself.
    await to.redis.resumeWrites();
    return outcome;
  };
  const outcome = await (replica.link === 'up' ? followInPause() : follow());
  return outcome.kind !== 'done' || foundNoLink(outcome) ? outcome : persist(node, epoch);
}
