import { type Journal, loadedBy, promotedFrom, startOf } from '../../lineage/journal.ts';
import { hasTooFewReplicas, isClosedSinceStart } from '../closed-to-writes.ts';
import type { GroupFacts, NodeFacts } from '../group-facts.ts';
import type { NodeMemory } from '../memory.ts';
import type { HostView, NodeObservation } from '../observation.ts';
import { observedMs } from '../time/observed-time.ts';

export const journalOf = (host: HostView): Journal | undefined =>
  host.state === 'answers' ? host.journal : undefined;

/** The probe, with what the node's closed start and journal say about its Redis. */
export function withOrigin(probe: NodeObservation, { run, demotedFor }: NodeMemory = {}): NodeObservation {
  const { redis, host } = probe;
  if (redis.state !== 'answers') return probe;
  const journal = journalOf(host) ?? [];
  // Its demotion has reset the fence, after checking that it had accepted no write.
  const isDemoted = demotedFor !== undefined && run?.runId === redis.runId && redis.role === 'replica';
  const kept = isDemoted && run.replicationId === redis.replicationId ? run.loaded : undefined;
  const loaded = kept ?? loadedBy(redis, isClosedSinceStart(redis), journal);
  const isAssigned = host.state === 'answers' && host.assignment?.role === 'primary';
  const tookOver = isAssigned ? promotedFrom(journal) : undefined;
  if (loaded === undefined && tookOver === undefined) return probe;
  return { ...probe, redis: { ...redis, loaded, tookOver } };
}

/** How long (ms) after the first answer of a process its host may still be journaling the start. */
const journalWaitMs = 2_000;
/** The same on a busy host. A standby gets that long only while its primary accepts writes without it. */
const longJournalWaitMs = 15_000;

/** Whether the journal is about to show what the node's Redis has loaded. */
export function isStartPending(group: GroupFacts, node: NodeFacts): boolean {
  const { host, data, follows, memory } = node;
  const journal = journalOf(host);
  if (journal === undefined || data === undefined || startOf(journal, data) !== undefined) return false;
  const last = journal.at(-1);
  const primary = group.nodes.find(({ name }) => name === follows)?.primary;
  const isNeeded = primary === undefined || hasTooFewReplicas(primary);
  const isWorthWaiting = last?.event === 'stop' && last.isClean && !isNeeded;
  const waitMs = isWorthWaiting ? longJournalWaitMs : journalWaitMs;
  return memory.run !== undefined && observedMs(group, memory.run.since) < waitMs;
}

/** Whether the node's journal ends with a promotion. */
export const showsPromotion = (host: HostView): boolean => promotedFrom(journalOf(host) ?? []) !== undefined;

/** The start of that process, if the journal has it. */
export const journaledStart = (
  host: HostView,
  server: Parameters<typeof startOf>[1],
): ReturnType<typeof startOf> => startOf(journalOf(host) ?? [], server);
