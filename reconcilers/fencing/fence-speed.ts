/** Detects a power fence that answers its power checks in time, but would time out on a power-off. */

import { fenceLimitMs, maxFenceTimeoutSeconds } from '../../crd/spec/fence-spec.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { FenceMemory } from '../facts/memory.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

/** A power-off reads the state, switches, and reads again. On a BMC, each of these takes as long as a check. */
const callsPerPowerOff = 3;
/**
 * The finding clears once the timeout covers this many checks. That is more than above, so the finding does not flap.
 */
const callsToClear = 4;

const timeoutMsOf = ({ spec }: NodeFacts): number => fenceLimitMs(spec?.fence ?? {});

/** Notes a successful power check. A slow one sets `wasSlow`; a second in a row sets `slowSeconds`, for the finding. */
export function withCheckDuration(fence: FenceMemory, node: NodeFacts, group: GroupFacts): FenceMemory {
  const check = group.reports.fences?.[node.name];
  if (check === undefined || fence.power?.answer === 'none') return fence;
  const [tookMs, limitMs] = [check.answeredAt - check.askedAt, timeoutMsOf(node)];
  if (callsPerPowerOff * tookMs <= limitMs) {
    const slowSeconds = callsToClear * tookMs <= limitMs ? undefined : fence.slowSeconds;
    return { ...fence, wasSlow: undefined, slowSeconds };
  }
  if (fence.wasSlow !== true) return { ...fence, wasSlow: true };
  return isSlow(fence, limitMs) ? fence : { ...fence, slowSeconds: Math.ceil(tookMs / 1_000) };
}

/** Whether the recorded checks are too slow for this timeout, which may have been raised since. */
export const isSlow = ({ slowSeconds = 0 }: Pick<FenceMemory, 'slowSeconds'>, limitMs: number): boolean =>
  callsPerPowerOff * slowSeconds * 1_000 > limitMs;

export function slowFence(node: NodeFacts): Finding | undefined {
  const { name, powerFence } = node;
  const limitMs = timeoutMsOf(node);
  if (powerFence?.state !== 'Working' || !isSlow(powerFence, limitMs)) return undefined;
  const { slowSeconds = 0 } = powerFence;
  const fact = `The fence of ${name} takes about ${slowSeconds} s to report the power state.`;
  const why = `A power-off can take ${callsPerPowerOff} times as long, and is given up after ${limitMs / 1_000} s.`;
  const step = `Find out what slows the device, or set its fence.timeoutSeconds to ${Math.min(callsToClear * slowSeconds, maxFenceTimeoutSeconds)}.`;
  return worded({ reason: Reason.FenceSlow, fact, why, step });
}
