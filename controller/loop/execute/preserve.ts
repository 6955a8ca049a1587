import { type EffectOf, type Outcome, refused } from '../../../reconcilers/action.ts';
import { closedToWrites, isClosedToWrites } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { RedisView } from '../../../reconcilers/facts/observation.ts';
import { holdMs } from '../../../reconcilers/facts/replication/preserving.ts';
import { isMovedByPings } from '../../../reconcilers/lineage/history.ts';
import { isUnlinked } from '../../../reconcilers/plan/preserve.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { type HostPort, keepAll } from '../../ports/host.ts';
import type { ReplicationPosition, Reply } from '../../ports/redis-node.ts';

type Preserve = EffectOf<'preserve'>;

/**
 * The longest time (ms) between a probe and its action. It bounds how far PINGs alone can have moved an offset since.
 */
export const probeAgeMs = 5_000;

/**
 * Runs one step of saving a node's diverged data as an RDB, before a full resync. Every step blocks its
 * writes until the demotion, so that the RDB misses none. `hold` does only that. `save` also starts BGSAVE,
 * `copy` has the host copy that file, and `pull` fetches the data over the Redis port. No step waits for the
 * disk: later probes show the progress.
 */
export async function preserve(node: GroupNode, action: Preserve, epoch: number): Promise<Outcome> {
  const { host, redis } = node;
  if (host === undefined && node.pulled === undefined) return noStorage(node);
  const claimed = await redis.claim(epoch);
  if (claimed.kind !== 'done') return claimed;
  const view = await redis.observe();
  const position = await blockWrites(node, view);
  if (position.kind !== 'done') return position;
  const { offset } = position.value;
  if (action.step === 'copy')
    return host === undefined ? noStorage(node) : copy({ node, host, at: position.value }, action, epoch);
  // A primary's clients would wait, or read old data, until the demotion. Before Redis 7.2 they would not notice a
  // disconnect after the fork. A `hold` that only extends the pause leaves them alone, and a failure stops no snapshot.
  const isExtension = action.step === 'hold' && view.state === 'answers' && isClosedToWrites(view);
  if (position.value.role === 'primary' && !isExtension) await redis.dropClients();
  const started = await startSnapshot(node, action, { epoch, view });
  return started.kind === 'done' ? { kind: 'done', detail: { offset } } : started;
}

const noStorage = ({ name }: GroupNode): Outcome =>
  refused(Reason.PreserveImpossible, `${name} has no host to keep a copy on.`);

async function startSnapshot(
  node: GroupNode,
  { step, data: { runId }, prune }: Preserve,
  { epoch, view }: { readonly epoch: number; readonly view: RedisView },
): Promise<Outcome> {
  if (step !== 'pull') return step === 'save' ? node.redis.startSave() : { kind: 'done' };
  const isDisconnected = view.state === 'answers' && view.role === 'replica' && view.link !== 'up';
  return node.pulled?.pull({ epoch, keep: prune?.keep ?? keepAll, runId, isDisconnected }) ?? noStorage(node);
}

/** Pauses the node's writes, and has a primary refuse any that get past the pause. Returns its replication position. */
async function blockWrites({ redis }: GroupNode, view: RedisView): Promise<Reply<ReplicationPosition>> {
  // A replica without a link gets no data anyway. Paused, it would not accept any from its next primary (seen
  // on Redis 7.0).
  if (view.state === 'answers' && isUnlinked(view)) return redis.position();
  const position = await redis.pauseWrites(holdMs);
  if (position.kind !== 'done' || position.value.role === 'replica') return position;
  if (view.state === 'answers' && isClosedToWrites(view)) return position;
  const closed = await redis.setConfig(closedToWrites);
  return closed.kind === 'done' ? position : closed;
}

async function copy(
  { node, host, at }: { node: GroupNode; host: HostPort; at: ReplicationPosition },
  { data, prune }: Preserve,
  epoch: number,
): Promise<Outcome> {
  const { replicationId, offset } = at;
  if (replicationId !== data.replicationId || !isMovedByPings(data.offset, offset, probeAgeMs))
    return refused(Reason.RoleChanged, `${node.name} took writes while its snapshot was written.`);
  const file = await node.redis.savedFile();
  if (file.kind !== 'done') return file;
  const copied = await host.copyAside({
    path: file.value,
    epoch,
    replicationId,
    offset,
    keep: prune?.keep ?? keepAll,
  });
  if (copied.kind !== 'done') return copied;
  return {
    kind: 'done',
    detail: copied.value === 'underway' ? { offset } : { offset, ...copied.value },
  };
}
