import type { Advice } from '../../reasons.ts';
import { runOn, say } from '../advice.ts';
import type { NodeFacts } from '../group-facts.ts';
import { logFile } from './unit-folders.ts';

/** Where to read why a unit ended. It ends with a command, so it ends the message, too. */
export function unitLog({ spec }: Pick<NodeFacts, 'spec'>, unit: string): Advice {
  if (spec?.local === undefined)
    return say`Look at its log there: ${runOn(spec?.name ?? 'that node', 'journalctl', '-u', unit)}`;
  return say`Look at its log: ${runOn(spec.name, 'tail', logFile(spec.local.directory, unit))}`;
}
