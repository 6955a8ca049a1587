/** Reads a node's journal: the log that its host keeps of Redis's starts, stops and promotions. */
import { withoutEmptyBase } from '../../lineage/aof-size.ts';
import { type Journal, loadedBy, promotedFrom, startOf } from '../../lineage/journal.ts';
import { hasTooFewReplicas, isClosedSinceStart } from '../closed-to-writes.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import type { NodeMemory } from '../memory.ts';
import type { HostView, NodeObservation, ServerView } from '../observation.ts';
import { observedMs } from '../time/observed-time.ts';

export const journalOf = (host: HostView): Journal | undefined =>
  host.state === 'answers' ? host.journal : undefined;

/** Adds `loaded` and `tookOver` to a probe. They tell which writes a node has after a restart or a manual promotion. */
export function withOrigin(probe: NodeObservation, { run, demotedFor }: NodeMemory = {}): NodeObservation {
  const { redis, host } = probe;
  if (redis.state !== 'answers') return probe;
  const journal = journalOf(host) ?? [];
  // `loaded` is the position of the files that Redis started with. For a primary, it is known only while the write
  // fence shows it closed since its start. A demotion resets that fence, but first checks that no write was accepted.
  const isDemoted = demotedFor !== undefined && run?.runId === redis.runId && redis.role === 'replica';
  const knownLoaded = isDemoted && run.replicationId === redis.replicationId ? run.loaded : undefined;
  const loaded = knownLoaded ?? loadedBy(redis, isClosedSinceStart(redis), journal);
  const isAssigned = host.state === 'answers' && host.assignment?.role === 'primary';
  // `tookOver` is the replication ID that the node had before it was promoted without the controller.
  const tookOver = isAssigned ? promotedFrom(journal) : undefined;
  const loadedAofBytes = loadedAofBytesOf(redis, journal);
  if ((loaded ?? tookOver ?? loadedAofBytes) === undefined) return probe;
  return { ...probe, redis: { ...redis, loaded, tookOver, loadedAofBytes } };
}

/** The size of the AOF that a primary started with, while it refuses writes. Expiry makes the file grow even then. */
function loadedAofBytesOf(view: ServerView, journal: Journal): number | undefined {
  if (view.role !== 'primary' || !hasTooFewReplicas(view)) return undefined;
  const start = startOf(journal, view);
  if (start?.aofBytes === undefined || start.replicationId !== view.replicationId) return undefined;
  return withoutEmptyBase(start.aofBytes, view);
}

/** How long after Redis's first reply its host may still be writing the start to the journal. */
const journalWaitMs = 2_000;
/**
 * A longer wait for a busy host. It applies only after a clean stop, while the primary accepts writes without the node.
 */
const longJournalWaitMs = 15_000;

/** True while it is worth waiting for the journal's entry on this start of Redis, which tells what data it loaded. */
export function isStartPending(group: GroupFacts, node: NodeFacts): boolean {
  const { host, data, follows, memory } = node;
  const journal = journalOf(host);
  if (journal === undefined || data === undefined || startOf(journal, data) !== undefined) return false;
  const last = journal.at(-1);
  const primary = group.nodes.find(({ name }) => name === follows)?.primary;
  const isStandbyNeeded = primary === undefined || hasTooFewReplicas(primary);
  const mayWaitLonger = last?.event === 'stop' && last.isClean && !isStandbyNeeded;
  const waitMs = mayWaitLonger ? longJournalWaitMs : journalWaitMs;
  return memory.run !== undefined && observedMs(group, memory.run.since) < waitMs;
}

export const showsPromotion = (host: HostView): boolean => promotedFrom(journalOf(host) ?? []) !== undefined;

export const journaledStart = (
  host: HostView,
  server: Parameters<typeof startOf>[1],
): ReturnType<typeof startOf> => startOf(journalOf(host) ?? [], server);
