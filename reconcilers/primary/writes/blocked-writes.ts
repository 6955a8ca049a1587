import type { Repairing } from '../../action.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import type { NodeMemory } from '../../facts/memory.ts';
import type { WriteBlock } from '../../facts/observation.ts';
import { isRepairOn, mayRepair, type Repair } from '../../facts/repairs.ts';
import { watchedMs } from '../../facts/time/watched-time.ts';

/** Since when the same cause has kept this node from accepting writes as a primary. */
export function writeBlockNow({ primary, memory }: NodeFacts, now: number): NodeMemory['writeBlock'] {
  const cause = primary?.writeBlock;
  if (cause === undefined) return undefined;
  return memory.writeBlock?.cause === cause ? memory.writeBlock : { cause, since: now };
}

/** What blocks the node's writes, if it has done so for at least this long. */
export function lastingBlock(
  { memory }: NodeFacts,
  group: Pick<GroupFacts, 'now' | 'absences'>,
  seconds: number,
): WriteBlock | undefined {
  const block = memory.writeBlock;
  return block !== undefined && watchedMs(group, block.since) >= seconds * 1000 ? block.cause : undefined;
}

/** A pause is stuck when it outlasts any handover, and the time for which a BUSY primary is tolerated. */
export const stuckAfterSeconds = ({ spec }: Pick<GroupFacts, 'spec'>): number =>
  Math.max(spec.failover.blockedAfterSeconds / 2, spec.switchover.catchUpTimeoutSeconds);

/** Why the controller leaves a pause alone, however long it lasts. */
export function whyPauseStays(group: GroupFacts, primary: NodeFacts): string | undefined {
  if (group.spec.paused) return 'the group is paused';
  if (!isRepairOn(group.spec, 'pausedWrites')) return 'spec.repair.pausedWrites is false';
  if (primary.isLeaving) return 'its Redis is about to stop';
  // A person may be half way through a switchover by hand.
  const rival = othersThan(group.nodes, primary).find((node) => node.primary !== undefined);
  return rival === undefined ? undefined : `${rival.name} is a primary too`;
}

/** Ends a stuck CLIENT PAUSE or FAILOVER on the primary. */
export function resumedWrites(group: GroupFacts, primary: NodeFacts): Repairing {
  const heldBy = lastingBlock(primary, group, stuckAfterSeconds(group));
  const repair: Repair = { kind: 'pausedWrites', node: primary.name };
  const isStuck = heldBy === 'pause' || heldBy === 'failover';
  return isStuck && whyPauseStays(group, primary) === undefined && mayRepair(group, repair)
    ? { actions: [{ kind: 'resumeWrites', node: primary.name, heldBy }], repairs: [repair] }
    : { actions: [], repairs: [] };
}
