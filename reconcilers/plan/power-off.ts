import type { Effect } from '../action.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { isFenceInUse, isResponsive } from '../facts/power-fence.ts';
import { hasWatchdog } from '../fencing/lease.ts';
import { isUnreachable } from './switched-off.ts';

const maxRebootMs = 120_000;

/** How often (ms) a fence is asked for the proof that an unreachable node is off. */
const askAgainMs = 10_000;

/**
 * Whether an unreachable machine may be booting: it will come back by itself, unless a fence switches it off. Signs are
 * that its Redis was stopped cleanly just before, or that Redis refused connections while sshd did not answer.
 */
function mayBeBooting({ memory }: NodeFacts, now: number): boolean {
  const { restartingAt, redisProcess, hostUnreachableSince } = memory;
  const { says } = redisProcess ?? {};
  const shutDownAt = says === 'stoppedCleanly' || says === 'stopping' ? hostUnreachableSince : undefined;
  const wentDownAt = restartingAt ?? shutDownAt;
  return wentDownAt !== undefined && now - wentDownAt < maxRebootMs;
}

const powerOff = ({ name }: NodeFacts): Effect[] => [{ kind: 'fence', node: name, method: 'outOfBand' }];

/** Queries the power state. That proves at once that a machine is off, and does not harm one that is booting. */
const powerQuery = ({ name, memory }: NodeFacts, now: number): Effect[] =>
  now - (memory.askedIfOffAt ?? Number.NEGATIVE_INFINITY) >= askAgainMs
    ? [{ kind: 'askWhetherOff', node: name }]
    : [];

/** What the fence of a failed primary is to do. A booting machine is spared only if its lease will prove the same. */
export function powerSteps(group: GroupFacts, from: NodeFacts, willLeaseProve: boolean): Effect[] {
  if (!isFenceInUse(from)) return [];
  const isSpared = hasWatchdog(from) && willLeaseProve && mayBeBooting(from, group.now);
  return isSpared ? powerQuery(from, group.now) : powerOff(from);
}

const isUnproved = (node: NodeFacts): boolean =>
  isUnreachable(node) && node.off === undefined && isFenceInUse(node);

/** For programs that await proof that they run nowhere else: repeats a failover's power-off, or else queries the fence. */
export function proofsByFence(
  { nodes, now }: Pick<GroupFacts, 'nodes' | 'now'>,
  primary: NodeFacts,
): Effect[] {
  return othersThan(nodes, primary)
    .filter(isUnproved)
    .flatMap((node) => {
      const command = node.powerFence?.order;
      return command !== undefined && command.until === undefined ? powerOff(node) : powerQuery(node, now);
    });
}

/** A machine that is on but unreachable for this long (ms) no longer counts as booting. */
const bootedMs = 60_000;

/** The lease has moved the programs, but a frozen machine would still run them if it resumed. So its fence is retried. */
export function overduePowerOffs(
  { nodes, now }: Pick<GroupFacts, 'nodes' | 'now'>,
  primary: NodeFacts,
): Effect[] {
  // Only a node that has been unreachable since the failover: one that has rejoined runs no program.
  const isOverdue = ({ powerFence, memory }: NodeFacts): boolean =>
    powerFence?.failure !== undefined &&
    memory.demotedFor === undefined &&
    now - (powerFence.onSince ?? now) >= bootedMs;
  // Without a host, a closed port is all that shows a machine that runs.
  const mayBeFrozen = (node: NodeFacts): boolean =>
    node.host.state === 'none' ? node.redis.state === 'silent' : !isResponsive(node);
  return othersThan(nodes, primary)
    .filter((node) => isUnproved(node) && isOverdue(node) && mayBeFrozen(node))
    .flatMap(powerOff);
}
