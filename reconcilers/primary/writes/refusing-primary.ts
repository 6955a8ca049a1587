import { type GroupFacts, type NodeFacts, othersThan } from '../../facts/group-facts.ts';
import { isRepairOn } from '../../facts/repairs.ts';
import { Reason } from '../../reasons.ts';
import { waitsForPerson } from '../../transition/failed-attempt.ts';
import { whyNotSwitchOver } from '../guards.ts';
import { begunRequest, type Request } from '../request.ts';
import { lastingBlock } from './blocked-writes.ts';

const cause = Reason.PrimaryRefusesWrites;

/** A restart hides a failing disk until the next save, so two broken nodes could take turns for ever. */
const mostMoves = 2;
const withinMs = 3_600_000;

/** A standby must stay below this part of its maxmemory, or it would soon refuse writes too. */
const roomyShare = 0.9;

/**
 * The primary refuses writes for a cause of its own node: a switchover to a standby that would accept them. `asked` goes
 * first if it is possible, since it moves the primary as well.
 */
export function requestForRefusing(
  group: GroupFacts,
  from: NodeFacts,
  asked: Request | undefined,
): Request | undefined {
  const { spec, status } = group;
  if (status.transition !== undefined) return begunRequest(status, from, [cause]);
  const block = lastingBlock(from, group, spec.failover.unreachableAfterSeconds);
  if ((block !== 'disk' && block !== 'memory') || !mayMove(group)) return undefined;
  const attempt = status.failedAttempt;
  const able = othersThan(group.nodes, from).filter(
    (node) => whyNotSwitchOver({ group, from, to: node }) === undefined,
  );
  if (able.some(({ name }) => name === asked?.to)) return undefined;
  // The guards have checked the standby's disk.
  const to = able.find(
    (node) =>
      !(attempt?.to === node.name && waitsForPerson(attempt)) &&
      (block === 'disk' || hasMoreMemory(group, node, from)),
  );
  return to === undefined ? undefined : { kind: 'Switchover', to: to.name, cause };
}

function mayMove({ spec, status, now }: GroupFacts): boolean {
  if (spec.paused || spec.failover.mode !== 'Automatic' || !isRepairOn(spec, 'refusedWrites')) return false;
  const moves = (status.history ?? []).filter((record) => {
    const ageMs = now - Date.parse(record.completionTime);
    return record.cause === cause && ageMs >= 0 && ageMs < withinMs;
  });
  return moves.length < mostMoves;
}

/** A limit in the spec is about to be the same on both nodes. */
function hasMoreMemory({ spec }: GroupFacts, { data }: NodeFacts, from: NodeFacts): boolean {
  if (data === undefined || Object.hasOwn(spec.redis.config, 'maxmemory')) return false;
  const limit = data.maxMemoryBytes ?? Number.POSITIVE_INFINITY;
  const present = from.data?.maxMemoryBytes ?? Number.POSITIVE_INFINITY;
  return limit > present && data.usedMemoryBytes < limit * roomyShare;
}
