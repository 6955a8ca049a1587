/** Whether acknowledged writes may be missing, for tests that write a key for each. */
import assert from 'node:assert/strict';
import type { RedisAddress } from '../../../controller/commands/demo/admin-connection.ts';
import { missingKeys } from '../../../controller/commands/demo/missing-keys.ts';
import type { TransitionRecord } from '../../../crd/status.ts';

export interface CheckedWrites {
  readonly checkedWrites: number;
  /** Acknowledged writes that the primary does not hold. */
  readonly lostKeys: readonly string[];
}

/** true: a loss must be counted or bounded in status. uncounted: it need not be, as after a restore or a manual takeover. */
export type MayLose = boolean | 'uncounted';

export const countedBytes = (changes: readonly TransitionRecord[]): number =>
  changes.reduce((sum, { lostBytes = 0 }) => sum + lostBytes, 0);

/** `changes`: the changes of primary while the writes were made. */
export function lossProblems(
  { checkedWrites, lostKeys }: CheckedWrites,
  mayLose: MayLose = false,
  changes: readonly TransitionRecord[] = [],
): string[] {
  if (checkedWrites === 0) return ['no write was ever acknowledged: nothing was tried'];
  if (lostKeys.length === 0 || mayLose === 'uncounted') return [];
  const sample = lostKeys.slice(0, 3).join(', ');
  const lost = `${lostKeys.length} acknowledged writes were lost (${sample} …)`;
  if (!mayLose) return [lost];
  const isBounded = changes.some(
    ({ lostBytesExact, unreplicatedSeconds }) => !lostBytesExact && unreplicatedSeconds,
  );
  return countedBytes(changes) > 0 || isBounded ? [] : [`${lost}, and counted as 0 bytes`];
}

export async function assertNoWriteLost(
  acknowledged: Iterable<string>,
  address: RedisAddress,
): Promise<void> {
  const keys = [...acknowledged];
  const lostKeys = await missingKeys(keys, address);
  assert.deepEqual(lossProblems({ checkedWrites: keys.length, lostKeys }), []);
}
