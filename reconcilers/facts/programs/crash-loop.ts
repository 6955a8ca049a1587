import type { NodeFacts } from '../group-facts.ts';
import { isLoop } from './unit-run.ts';

/** Whether a unit keeps crashing. A single look cannot tell: it may find the unit starting, running or failed. */
export function isCrashLooping({ memory }: Pick<NodeFacts, 'memory'>, unit: string): boolean {
  return isLoop(memory.unitRuns?.[unit]);
}
