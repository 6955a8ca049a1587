import type { EffectId } from './reports.ts';
import type { RunOptions } from './run-scenario.ts';

/** What is done to a controller at one of its effects. */
export interface Disturbance {
  readonly name: 'killed' | 'killedThenOldView' | 'oldView';
  /** Only at effects that cannot be taken back. */
  readonly destructiveOnly: boolean;
  readonly runOptions: (at: EffectId) => RunOptions;
}

export const disturbances: readonly Disturbance[] = [
  {
    name: 'killed',
    destructiveOnly: false,
    runOptions: (killAfter) => ({ killAfter }),
  },
  {
    name: 'killedThenOldView',
    destructiveOnly: true,
    runOptions: (killAfter) => ({ killAfter, oldViewAfterwards: true }),
  },
  {
    name: 'oldView',
    destructiveOnly: true,
    runOptions: (replayAfter) => ({ replayAfter }),
  },
];

const destructive =
  /^(?:fence \w+ powerOff|redis \w+ (?:follow|promote|startSave|pauseWrites)|host \w+ (?:startUnits|stopUnits|copyAside|stopRedis|startRedis))\b/;

export function isDestructive({ name }: EffectId): boolean {
  return destructive.test(name);
}
