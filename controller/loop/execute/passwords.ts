import { type EffectOf, type Outcome, refused } from '../../../reconcilers/action.ts';
import { skippedDetail, unsavedDetail } from '../../../reconcilers/plan/settings/config-files.ts';
import { RedisReason } from '../../adapters/redis/refusals.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { inOrder } from './outcomes.ts';
import { persist } from './persist.ts';

export function rotatePassword(
  node: GroupNode,
  stage: 'accept' | 'retire' | 'first',
  epoch: number,
): Promise<Outcome> {
  const { redis } = node;
  return inOrder([
    () => redis.claim(epoch),
    () => (stage === 'retire' ? redis.retirePassword() : redis.acceptPassword()),
    () => persist(node, epoch),
  ]);
}

const noPasswords = refused(RedisReason.CommandRefused, 'it has no passwords.');

/** Copies passwords by their hashes, because the controller may have forgotten the previous one. */
export async function sharePasswords(node: GroupNode, from: GroupNode, epoch: number): Promise<Outcome> {
  const { redis } = node;
  const hashes = (await from.redis.passwordHashes?.()) ?? noPasswords;
  if (hashes.kind !== 'done') return hashes;
  return inOrder([
    () => redis.claim(epoch),
    ...hashes.value.map((hash) => async () => redis.setPasswordHash?.(hash, true) ?? noPasswords),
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
    async () => redis.setPasswordHash?.(hash, isAccepted) ?? noPasswords,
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
