import type { EffectId } from './reports.ts';
import type { RunOrder } from './run-scenario.ts';

/** What is done to a controller at one of its effects. */
export interface Disturbance {
  readonly name: 'killed' | 'killedThenOldView' | 'oldView';
  /** Only at effects that cannot be taken back. */
  readonly destructiveOnly: boolean;
  readonly order: (at: EffectId) => RunOrder;
}

export const disturbances: readonly Disturbance[] = [
  {
    name: 'killed',
    destructiveOnly: false,
    order: (killAfter) => ({ killAfter }),
  },
  {
    name: 'killedThenOldView',
    destructiveOnly: true,
    order: (killAfter) => ({ killAfter, oldViewAfterwards: true }),
  },
  {
    name: 'oldView',
    destructiveOnly: true,
    order: (replayAfter) => ({ replayAfter }),
  },
];

const destructive =
  /^(?:fence \w+ powerOff|redis \w+ (?:follow|promote|startSave|pauseWrites)|host \w+ (?:startUnits|stopUnits|copyAside|stopRedis|startRedis))\b/;

export function isDestructive({ name }: EffectId): boolean {
  return destructive.test(name);
}
