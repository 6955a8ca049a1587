/** Handles a primary that answers but accepts no writes: ends a stuck pause, or switches over to a standby. */
import type { RepairPlan } from '../action.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import type { NodeMemory } from '../facts/memory.ts';
import type { ServerView, WriteBlock } from '../facts/observation.ts';
import { isRepairOn, mayRepair, type Repair } from '../facts/repairs.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { pastInstantOf } from '../facts/time/wall-clock.ts';
import { Reason } from '../reasons.ts';
import { waitsForPerson } from '../transition/failed-attempt.ts';
import { successorsOf } from './choose-successor.ts';
import { whyNotSwitchOver } from './guards.ts';
import { begunRequest, type Request } from './request.ts';

/** Tracks what blocks a primary's writes (CLIENT PAUSE, FAILOVER, a failing disk, maxmemory), and since when. */
export function writeBlockNow({ primary, memory }: NodeFacts, now: number): NodeMemory['writeBlock'] {
  const cause = primary?.writeBlock;
  if (cause === undefined) return undefined;
  return memory.writeBlock?.cause === cause ? memory.writeBlock : { cause, since: now };
}

export function lastingBlock(
  { memory }: NodeFacts,
  group: Pick<GroupFacts, 'now' | 'absences'>,
  seconds: number,
): WriteBlock | undefined {
  const block = memory.writeBlock;
  return block !== undefined && observedMs(group, block.since) >= seconds * 1000 ? block.cause : undefined;
}

/** A write pause is stuck once it outlasts both a switchover's catch-up and half of `failover.blockedAfterSeconds`. */
export const stuckAfterSeconds = ({ spec }: GroupFacts): number =>
  Math.max(spec.failover.blockedAfterSeconds / 2, spec.switchover.catchUpTimeoutSeconds);

/** Returns why the controller must not end a write pause, however long it lasts, or undefined if it may. */
export function whyPauseStays(group: GroupFacts, primary: NodeFacts): string | undefined {
  if (group.spec.paused) return 'the group is paused';
  if (!isRepairOn(group.spec, 'pausedWrites')) return 'spec.repair.pausedWrites is false';
  if (primary.isLeaving) return 'its Redis is about to stop';
  // A person may be half way through a switchover by hand.
  const rival = othersThan(group.nodes, primary).find((node) => node.primary !== undefined);
  return rival === undefined ? undefined : `${rival.name} is a primary too`;
}

export function resumedWrites(group: GroupFacts, primary: NodeFacts): RepairPlan {
  const heldBy = lastingBlock(primary, group, stuckAfterSeconds(group));
  const repair: Repair = { kind: 'pausedWrites', node: primary.name };
  const isStuck = heldBy === 'pause' || heldBy === 'failover';
  return isStuck && whyPauseStays(group, primary) === undefined && mayRepair(group, repair)
    ? { actions: [{ kind: 'resumeWrites', node: primary.name, heldBy }], repairs: [repair] }
    : { actions: [], repairs: [] };
}

const cause = Reason.PrimaryRefusesWrites;

/**
 * Limits switchovers per hour. A restart hides a failing disk until the next save, so two broken nodes could alternate.
 */
const maxMoves = 2;
const moveWindowMs = 3_600_000;

/** A standby must stay below this part of its maxmemory, or it would soon refuse writes too. */
const maxMemoryShare = 0.9;

export const isNearMaxMemory = ({ usedMemoryBytes, maxMemoryBytes }: ServerView): boolean =>
  maxMemoryBytes !== undefined && usedMemoryBytes >= maxMemoryBytes * maxMemoryShare;

/**
 * Requests a switchover if the primary refuses writes because of its disk or maxmemory, and a standby would
 * accept them.
 */
export function requestForRefusedWrites(
  group: GroupFacts,
  from: NodeFacts,
  pending: Request | undefined,
): Request | undefined {
  const { spec, status } = group;
  if (status.transition !== undefined) return begunRequest(status, from, 'refusal');
  const block = lastingBlock(from, group, spec.failover.unreachableAfterSeconds);
  if ((block !== 'disk' && block !== 'memory') || !mayMove(group)) return undefined;
  const attempt = status.failedAttempt;
  const eligible = successorsOf(group, from).filter(
    (node) => whyNotSwitchOver({ group, from, to: node }) === undefined,
  );
  // Yield to a pending request that can be carried out, since it moves the primary as well.
  if (eligible.some(({ name }) => name === pending?.to)) return undefined;
  // `whyNotSwitchOver` has checked the standby's disk. Skip a target whose last attempt failed and needs an operator.
  const to = eligible.find(
    (node) =>
      !(attempt?.to === node.name && waitsForPerson(attempt)) &&
      (block === 'disk' || hasMoreMemory(group, node, from)),
  );
  return to === undefined ? undefined : { kind: 'Switchover', to: to.name, cause };
}

function mayMove({ spec, status, now, wall }: GroupFacts): boolean {
  if (spec.paused || spec.failover.mode !== 'Automatic' || !isRepairOn(spec, 'refusedWrites')) return false;
  const moves = (status.history ?? []).filter((record) => {
    const ageMs = now - pastInstantOf({ now, wall }, record.completionTime);
    return record.cause === cause && ageMs < moveWindowMs;
  });
  return moves.length < maxMoves;
}

/**
 * Whether the standby has a higher maxmemory, with room. False if the spec sets one: both nodes are about to get that.
 */
function hasMoreMemory({ spec }: GroupFacts, { data }: NodeFacts, from: NodeFacts): boolean {
  if (data === undefined || Object.hasOwn(spec.redis.config, 'maxmemory')) return false;
  const limit = data.maxMemoryBytes ?? Number.POSITIVE_INFINITY;
  const primaryLimit = from.data?.maxMemoryBytes ?? Number.POSITIVE_INFINITY;
  return limit > primaryLimit && !isNearMaxMemory(data);
}
