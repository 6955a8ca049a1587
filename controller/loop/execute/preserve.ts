import { type EffectOf, type Outcome, refused } from '../../../reconcilers/action.ts';
import { closedToWrites, isClosedToWrites } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { RedisView } from '../../../reconcilers/facts/observation.ts';
import { holdMs } from '../../../reconcilers/facts/replication/preserving.ts';
import { isMovedByPings } from '../../../reconcilers/lineage/history.ts';
import { isUnlinked } from '../../../reconcilers/plan/preserve.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import type { ReplicationPosition, Reply } from '../../ports/redis-node.ts';

type Preserve = EffectOf<'preserve'>;

/**
 * The longest time (ms) between a probe and its action. It bounds how far PINGs alone can have moved an offset since.
 */
export const probeAgeMs = 5_000;

/**
 * Runs one step of saving a node's diverged data as an RDB, before a full resync overwrites it.
 *
 * Every step first blocks the node's writes, so that the snapshot misses none. No step waits for the disk:
 * later probes show the progress.
 */
export async function preserve(node: GroupNode, action: Preserve, epoch: number): Promise<Outcome> {
  const { host, redis } = node;
  if (host === undefined && node.pulled === undefined) return noStorage(node);
  const claimed = await redis.claim(epoch);
  if (claimed.kind !== 'done') return claimed;
  const view = await redis.observe();
  const blocked = await blockWrites(node, view);
  if (blocked.kind !== 'done') return blocked;
  const context = { node, action, epoch, view, position: blocked.value };
  switch (action.step) {
    case 'hold':
      return hold(context);
    case 'save':
      return startSave(context);
    case 'copy':
      return copySavedFile(context);
    case 'pull':
      return startPull(context);
  }
}

interface StepContext {
  readonly node: GroupNode;
  readonly action: Preserve;
  readonly epoch: number;
  /** The node's Redis before this step blocked its writes. */
  readonly view: RedisView;
  /** Its replication position after that. */
  readonly position: ReplicationPosition;
}

/** Pauses the node's writes, and has a primary refuse any that get past the pause. Returns its replication position. */
async function blockWrites({ redis }: GroupNode, view: RedisView): Promise<Reply<ReplicationPosition>> {
  // A replica without a link gets no data anyway. Paused, it would not accept any from its next primary (seen
  // on Redis 7.0).
  if (view.state === 'answers' && isUnlinked(view)) return redis.position();
  const position = await redis.pauseWrites(holdMs);
  if (position.kind !== 'done' || position.value.role === 'replica' || refusesWrites(view)) return position;
  const closed = await redis.setConfig(closedToWrites);
  return closed.kind === 'done' ? position : closed;
}

/** Only keeps the writes blocked. If they were blocked before, it just extends the pause, and the clients stay. */
async function hold(context: StepContext): Promise<Outcome> {
  if (!refusesWrites(context.view)) await disconnectClientsOfPrimary(context);
  return doneAt(context.position);
}

/** Starts BGSAVE. */
async function startSave(context: StepContext): Promise<Outcome> {
  await disconnectClientsOfPrimary(context);
  const started = await context.node.redis.startSave();
  return started.kind === 'done' ? doneAt(context.position) : started;
}

/** Has the host copy the file that BGSAVE wrote, unless the data has changed since. */
async function copySavedFile({ node, action, epoch, position }: StepContext): Promise<Outcome> {
  const { host, redis } = node;
  if (host === undefined) return noStorage(node);
  const { replicationId, offset } = position;
  const { data } = action;
  const isUnchanged = replicationId === data.replicationId && isMovedByPings(data.offset, offset, probeAgeMs);
  if (!isUnchanged)
    return refused(Reason.RoleChanged, `${node.name} took writes while its snapshot was written.`);
  const file = await redis.savedFile();
  if (file.kind !== 'done') return file;
  const copied = await host.copyAside({ path: file.value, epoch, replicationId, offset });
  if (copied.kind !== 'done') return copied;
  return copied.value === 'underway'
    ? doneAt(position)
    : { kind: 'done', detail: { offset, ...copied.value } };
}

/** Starts to fetch the data over the Redis port. */
async function startPull(context: StepContext): Promise<Outcome> {
  const { node, action, epoch, view, position } = context;
  await disconnectClientsOfPrimary(context);
  if (node.pulled === undefined) return noStorage(node);
  const isDisconnected = view.state === 'answers' && view.role === 'replica' && view.link !== 'up';
  const started = await node.pulled.pull({ epoch, runId: action.data.runId, isDisconnected });
  return started.kind === 'done' ? doneAt(position) : started;
}

/**
 * A primary's clients would otherwise wait, or read stale data, until its demotion. This must precede the
 * fork: before Redis 7.2, they would not notice a disconnect after it. A failure does not stop the snapshot.
 */
async function disconnectClientsOfPrimary({ node, position }: StepContext): Promise<void> {
  if (position.role === 'primary') await node.redis.dropClients();
}

const refusesWrites = (view: RedisView): boolean => view.state === 'answers' && isClosedToWrites(view);

const doneAt = ({ offset }: ReplicationPosition): Outcome => ({ kind: 'done', detail: { offset } });

const noStorage = ({ name }: GroupNode): Outcome =>
  refused(Reason.PreserveImpossible, `${name} has no host to keep a copy on.`);
