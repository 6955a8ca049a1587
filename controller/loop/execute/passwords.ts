import { type EffectOf, type Outcome, refused } from '../../../reconcilers/action.ts';
import { skippedDetail, unsavedDetail } from '../../../reconcilers/plan/settings/config-files.ts';
import { RedisReason } from '../../adapters/redis/refusals.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { inOrder } from './outcomes.ts';
import { persist } from './persist.ts';

export function rotatePassword(node: GroupNode, stage: 'accept' | 'retire', epoch: number): Promise<Outcome> {
  const { redis } = node;
  return inOrder([
    () => redis.claim(epoch),
    () => (stage === 'accept' ? redis.acceptPassword() : redis.retirePassword()),
    () => persist(node, epoch),
  ]);
}

/** Adds or removes a password by its hash, and saves that for the node's next start. */
export async function setPasswordHash(
  node: GroupNode,
  { hash, isAccepted }: EffectOf<'setPasswordHash'>,
  epoch: number,
): Promise<Outcome> {
  const { redis } = node;
  const changed = await inOrder([
    () => redis.claim(epoch),
    async () =>
      redis.setPasswordHash?.(hash, isAccepted) ??
      refused(RedisReason.CommandRefused, 'it has no passwords.'),
  ]);
  if (changed.kind !== 'done') return changed;
  const saved = await persist(node, epoch);
  const isSkipped = saved.kind === 'done' && saved.detail?.[skippedDetail] !== undefined;
  // Refuse a new password that neither `persist` nor an aclfile has saved: a restart would lock the controller out.
  return isSkipped && isAccepted && !changed.detail?.aclFile
    ? refused(RedisReason.CommandRefused, `it cannot be saved. ${saved.detail?.[unsavedDetail]}`)
    : saved;
}

export const disconnectClients = ({ redis }: GroupNode, epoch: number): Promise<Outcome> =>
  inOrder([() => redis.claim(epoch), () => redis.dropClients()]);
