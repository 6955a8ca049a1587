import type { FencingProof } from '../../crd/status.ts';
import type { NodeObservation } from './observation.ts';
import type { Situation } from './situation.ts';
import { isCurrentOverride } from './situation.ts';

/** The proof that a whole node is off; a host that answers is on. */
export function proofOfPowerOff(
  { name, redis, host }: Pick<NodeObservation, 'name' | 'redis' | 'host'>,
  { overrides, status, memory }: Pick<Situation, 'overrides' | 'status' | 'memory'>,
): FencingProof | undefined {
  // safeguard: back-after-fence
  if (host.state === 'answers' || redis.state === 'answers') return undefined;
  const confirmed = overrides.confirmedFenced;
  if (confirmed?.node === name && isCurrentOverride(status, confirmed.epoch)) return 'OperatorConfirmed';
  if (memory.poweredOff.includes(name)) return 'PoweredOff';
  // A person switched the node off, so we must not switch it on again, as we do after a fence.
  if (memory.nodes[name]?.isFoundOff === true) return 'OperatorConfirmed';
  const known = status.fences?.find((fence) => fence.node === name)?.proof;
  // An expired lease has to be proved again at each look: its Redis may have come back since.
  return known === 'LeaseExpired' ? undefined : known;
}
