/** Converts between a node's integrity and its entry in status, from which a new controller continues. */
import type { Integrity } from '../../../crd/status/integrity-status.ts';
import type { NodeStatus } from '../../../crd/status.ts';
import { evictionsFromRecord, evictionsOnRecord } from './evictions.ts';
import type { KnownIntegrity } from './integrity.ts';
import type { LastLink } from './integrity-baseline.ts';

type Recorded = Pick<NodeStatus, 'integrity' | 'server'>;

/** Returns the part that status stores. `recorded` is what it has now. */
export function integrityOnRecord(
  known: KnownIntegrity | undefined,
  recorded: Integrity | undefined,
): Recorded {
  if (known === undefined) return {};
  const { server } = known;
  const integrity = storedIntegrity(known, recorded);
  return { ...(server && { server }), ...(integrity && { integrity }) };
}

/** Returns undefined for a complete node that has nothing to account for. */
function storedIntegrity(known: KnownIntegrity, recorded: Integrity | undefined): Integrity | undefined {
  const { runId, errorReplies, resyncs } = known;
  const counts = { ...(resyncs !== undefined && { resyncs }), ...evictionsOnRecord(known.evictions) };
  if (known.fault === undefined) {
    const isBlank = errorReplies === 0 && Object.keys(counts).length === 0;
    return isBlank ? undefined : { runId, errorReplies, ...counts };
  }
  const { fault, link } = known;
  // The counter of a faulty replica may grow with every write, so it is stored only when the fault begins.
  const isStillFaulty = recorded?.fault === fault && recorded.runId === runId;
  return {
    runId,
    errorReplies: isStillFaulty ? recorded.errorReplies : errorReplies,
    ...counts,
    ...(link && { link: storedLink(link) }),
    fault,
  };
}

function storedLink({ runId, primaryRunId, fullResyncs }: LastLink): NonNullable<Integrity['link']> {
  return { runId, primaryRunId, fullResyncs };
}

export function integrityFromRecord({ integrity, server }: Recorded = {}): KnownIntegrity | undefined {
  if (integrity === undefined) return server && { runId: server.runId, errorReplies: 0, server };
  const { fault, runId, errorReplies, resyncs, link } = integrity;
  const known = { runId, errorReplies, resyncs, evictions: evictionsFromRecord(integrity), server };
  return fault === undefined ? known : { ...known, fault, link };
}
