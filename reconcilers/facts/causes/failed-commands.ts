/** Keeps the error of a start or stop that fails again and again, since no probe shows it. */
import type { NodeFacts } from '../group-facts.ts';
import { type Memory, nodeMemory, withNodeMemory } from '../memory.ts';

const kinds = ['startUnits', 'stopUnits', 'warmUp', 'startRedis', 'kill'] as const;
/** Twice the longest backoff (ms). An older failure belongs to another occasion. */
const recentMs = 120_000;

export function noteFailedCommand(
  memory: Memory,
  action: { readonly kind: string; readonly node?: string; readonly units?: readonly string[] },
  outcome: { readonly kind: 'done' } | { readonly kind: 'refused' | 'unknown'; readonly message: string },
  at: number,
): Memory {
  const kind = kinds.find((one) => one === action.kind);
  if (kind === undefined || action.node === undefined) return memory;
  const { [kind]: before, ...others } = nodeMemory(memory, action.node).failedCommands ?? {};
  if (outcome.kind === 'done')
    return before === undefined ? memory : withNodeMemory(memory, action.node, { failedCommands: others });
  const count = before !== undefined && at - before.at < recentMs ? before.count + 1 : 1;
  const failedCommands = { ...others, [kind]: { count, at, message: outcome.message, units: action.units } };
  return withNodeMemory(memory, action.node, { failedCommands });
}

/** The error of a command that has just failed twice in a row. It names the host that failed, which may be another. */
export function lastingError(
  { memory }: Pick<NodeFacts, 'memory'>,
  kind: (typeof kinds)[number],
  now: number,
): string | undefined {
  const failed = memory.failedCommands?.[kind];
  return failed !== undefined && failed.count > 1 && now - failed.at < recentMs ? failed.message : undefined;
}

/** Those of `units` that the last failed command of this kind was for. Its error says nothing of the others. */
export const unitsOfFailed = (
  { memory }: Pick<NodeFacts, 'memory'>,
  kind: (typeof kinds)[number],
  units: readonly string[],
): string[] => units.filter((unit) => memory.failedCommands?.[kind]?.units?.includes(unit));
