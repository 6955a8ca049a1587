/**
 * Proves that the group's programs (units) have stopped on a node, which must be known before they start on another.
 */
import type { Fence, FencingProof } from '../../crd/status.ts';
import type { ProvedStopped } from '../action.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { epochOf } from '../facts/situation.ts';
import { observedMs } from '../facts/time/observed-time.ts';
import { stamp } from '../facts/time/wall-clock.ts';
import { unitsEndedInMs } from './lease.ts';
import { withoutStopsInDoubt } from './uncontained-units.ts';

/** The proof that no unit runs on an unreachable node. With `LeaseExpired`, its Redis may still accept writes. */
export function proofOfFence(node: NodeFacts, now: number): FencingProof | undefined {
  return node.off ?? (unitsEndedInMs(node, now) === 0 ? 'LeaseExpired' : undefined);
}

/** The proof that no unit of the group runs on a node. `Unreachable` is no proof. */
export function proofOfStop(node: NodeFacts, { spec, now }: GroupFacts): FencingProof | undefined {
  if (spec.units.length === 0) return 'Stopped';
  // safeguard: unreachable-host
  if (node.activeUnits === undefined) return proofOfFence(node, now);
  return node.activeUnits.length === 0 ? 'Stopped' : undefined;
}

/**
 * Returns a proof of stop for every node but `node`, and lists the nodes that lack one.
 * It does not cover `unitsOutOfReach`.
 */
export function proofsElsewhere(
  group: GroupFacts,
  node: NodeFacts,
  // The nodes whose units an earlier action of the same plan stops. The success of that action is their proof.
  stopping: readonly string[],
): { proofs: ProvedStopped[]; unproved: NodeFacts[] } {
  const proofs: ProvedStopped[] = [];
  const unproved: NodeFacts[] = [];
  for (const other of othersThan(group.nodes, node).map(withoutStopsInDoubt)) {
    // safeguard: stop-proof
    const proof = stopping.includes(other.name) ? 'Stopped' : proofOfStop(other, group);
    if (proof !== undefined) proofs.push({ node: other.name, proof });
    else if (!mayBeAssumedStopped(other, group)) unproved.push(other);
  }
  return { proofs, unproved };
}

/**
 * True after a long timeout with `fencing: BestEffort`. The operator has accepted that a program may then run twice.
 */
function mayBeAssumedStopped({ memory, recorded }: NodeFacts, group: GroupFacts): boolean {
  const { fencing, unreachableAfterSeconds, leaseSeconds } = group.spec.failover;
  const since = memory.hostUnreachableSince;
  if (fencing === 'Required' || since === undefined) return false;
  const longestSeconds = Math.max(leaseSeconds, recorded?.lease?.seconds ?? 0);
  return observedMs(group, since) >= (unreachableAfterSeconds + longestSeconds) * 1000;
}

/**
 * Returns the fencing proofs for status: earlier ones of nodes that have not answered since, and those of this pass.
 */
export function currentFences({ nodes, status, now, wall }: GroupFacts): Fence[] {
  return nodes.flatMap((node) => {
    const proof = proofOfFence(node, now);
    if (proof === undefined) return [];
    if (node.fence?.proof === proof) return [node.fence];
    return [{ node: node.name, proof, epoch: epochOf(status), time: stamp(wall, now) }];
  });
}
