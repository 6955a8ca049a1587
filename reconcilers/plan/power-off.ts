/** Decides when a power fence switches an unreachable node off, and when it only queries the power state. */

import type { Effect } from '../action.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { lastSeenOf } from '../facts/last-seen.ts';
import { isFenceInUse, isResponsive } from '../facts/power-fence.ts';
import { reportedOnSince } from '../facts/power-reading.ts';
import { hasWatchdog } from '../fencing/lease.ts';
import { isUnreachable } from './switched-off.ts';

const maxRebootMs = 120_000;

const queryIntervalMs = 10_000;

/** True if an unreachable machine may be rebooting. It then comes back by itself, unless a fence switches it off. */
function mayBeBooting({ memory }: NodeFacts, now: number): boolean {
  const { restartingAt, redisProcess, hostUnreachableSince } = memory;
  const { says } = redisProcess ?? {};
  const shutDownAt = says === 'stoppedCleanly' || says === 'stopping' ? hostUnreachableSince : undefined;
  // The evidence: Redis refused connections while sshd did not answer (`restartingAt`), or had just been
  // stopped cleanly.
  const wentDownAt = restartingAt ?? shutDownAt;
  return wentDownAt !== undefined && now - wentDownAt < maxRebootMs;
}

const powerOff = ({ name }: NodeFacts): Effect[] => [{ kind: 'fence', node: name, method: 'outOfBand' }];

/** Queries the power state. That proves at once that a machine is off, and does not harm one that is booting. */
const powerQuery = ({ name, memory }: NodeFacts, now: number): Effect[] =>
  now - (memory.askedIfOffAt ?? Number.NEGATIVE_INFINITY) >= queryIntervalMs
    ? [{ kind: 'askWhetherOff', node: name }]
    : [];

/**
 * Powers a failed primary off. If it may be rebooting, and will stop accepting writes anyway, only queries its state.
 */
export function powerSteps(group: GroupFacts, from: NodeFacts, willRefuseWrites: boolean): Effect[] {
  if (!isFenceInUse(from)) return [];
  const isSpared = hasWatchdog(from) && willRefuseWrites && mayBeBooting(from, group.now);
  return isSpared ? powerQuery(from, group.now) : powerOff(from);
}

/**
 * Asks again whether the old primary is off, if a boot could make it accept writes. A partition hides that boot from
 * the probes. A primary whose write fence is saved restarts fenced, so the usual failover waits for no query.
 */
export function powerRecheck({ nodes, status }: GroupFacts, from: NodeFacts): Effect[] {
  if (from.off !== 'PoweredOff' || !isFenceInUse(from) || from.powerFence?.recheck !== undefined) return [];
  const isPromoted = nodes.some(({ primary }) => primary !== undefined);
  const restartsFenced =
    lastSeenOf(status, from)?.refusesAlone === true && status.configNotSaved?.includes(from.name) !== true;
  // safeguard: power-recheck
  return isPromoted || restartsFenced ? [] : [{ kind: 'askWhetherOff', node: from.name, isRecheck: true }];
}

const needsProofOfOff = (node: NodeFacts): boolean =>
  isUnreachable(node) && node.off === undefined && isFenceInUse(node);

/**
 * Seeks proof that unreachable nodes are off, so programs may start. Repeats an unconfirmed power-off, or only queries.
 */
export function proofsByFence({ nodes, now }: GroupFacts, primary: NodeFacts): Effect[] {
  return othersThan(nodes, primary)
    .filter(needsProofOfOff)
    .flatMap((node) => {
      // `order` is an unconfirmed power-off. It has `until` once it is no longer planned, and is then not repeated.
      const command = node.powerFence?.order;
      return command !== undefined && command.until === undefined ? powerOff(node) : powerQuery(node, now);
    });
}

/** An unreachable machine no longer counts as booting once its fence has reported it as on for this long (ms). */
const bootedMs = 60_000;

/**
 * Retries failed power-offs after lease expiry has moved the programs: a frozen machine would run them if it resumed.
 */
export function overduePowerOffs({ nodes, now }: GroupFacts, primary: NodeFacts): Effect[] {
  // Skip a node that has been demoted since the failover (`demotedFor`): it has rejoined, and runs no program.
  const isOverdue = ({ powerFence, memory }: NodeFacts): boolean =>
    powerFence?.failure !== undefined &&
    memory.demotedFor === undefined &&
    now - (reportedOnSince(powerFence.power) ?? now) >= bootedMs;
  // Without host access, a Redis that times out may be frozen, while a refused connection shows that the machine runs.
  const mayBeFrozen = (node: NodeFacts): boolean =>
    node.host.state === 'none' ? node.redis.state === 'silent' : !isResponsive(node);
  return othersThan(nodes, primary)
    .filter((node) => needsProofOfOff(node) && isOverdue(node) && mayBeFrozen(node))
    .flatMap(powerOff);
}
