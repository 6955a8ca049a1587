import type { CheckView } from '../../../reconcilers/facts/observation.ts';
import type { Rehearsed } from '../../ports/host.ts';
import { remoteText } from './remote-text.ts';

const states: readonly CheckView['state'][] = ['running', 'passed', 'failed', 'never', 'missing'];
/** A check may write a whole traceback: its end says why. */
const longestLog = 500;

/** Reads `check UNIT STATE SECONDS`, the `log UNIT TEXT` after it, and `file PATH HASH`; - stands for what is not there. */
export function rehearsedIn(lines: readonly string[]): Rehearsed {
  const logs = new Map<string, string[]>();
  for (const line of lines) {
    const [, unit, text] = /^log (\S+) (.*)$/.exec(line) ?? [];
    if (unit !== undefined) logs.set(unit, [...(logs.get(unit) ?? []), remoteText(text ?? '')]);
  }
  const checks = lines.flatMap((line): CheckView[] => {
    const [, unit = '', word, seconds = ''] = /^check (\S+) (\w+) (\S+)$/.exec(line) ?? [];
    const state = states.find((known) => known === word);
    if (state === undefined) return [];
    const log = logs.get(unit)?.join(' / ').slice(-longestLog);
    const ended = /^\d+$/.test(seconds) ? { endedSeconds: Number(seconds) } : {};
    return [{ unit, state, ...ended, ...(log === undefined ? {} : { log }) }];
  });
  const files = lines.flatMap((line) => {
    const [, path, digest] = /^file (\S+) ([0-9a-f]{64}|-)$/.exec(line) ?? [];
    return path === undefined ? [] : [[path, digest === '-' ? null : (digest ?? null)] as const];
  });
  return { checks, files: Object.fromEntries(files) };
}
