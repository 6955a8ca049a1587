import { unknown } from '../../../../reconcilers/action.ts';
import type { CheckView } from '../../../../reconcilers/facts/observation.ts';
import type { ConnectedProgram, Rehearsed } from '../../../ports/host.ts';
import type { Reply } from '../../../ports/redis-node.ts';
import { lastLine, remoteText } from './remote-text.ts';
import type { Ran } from './transport/ssh-session.ts';

/** The first line of every reply of deploy/understudy-node, with the version of the protocol. */
export const greeting = 'understudy-node 2';

/** The lines between the greeting and the final status line. */
export type ScriptReply = Reply<readonly string[]>;

/**
 * Parses the script's output as done, refused or unknown. A partial reply is unknown: the script may have
 * done its work.
 */
export function scriptReply(ran: Ran): ScriptReply {
  if (ran.kind === 'lost') return unknown(ran.detail);
  if (ran.code !== 0) return unknown(failureOf(ran.code, ran.stderr));
  const lines = ran.stdout.split('\n');
  // A status line without its newline may be truncated.
  if (lines.pop() !== '') return unknown('its answer is cut off');
  const [first] = lines;
  const last = lines.length > 1 ? (lines.at(-1) ?? '') : '';
  if (first !== greeting)
    return unknown(`it answered with something else than ${greeting}: ${remoteText(first ?? '')}`);
  if (last === 'done') return { kind: 'done', value: lines.slice(1, -1) };
  const refusal = /^refused ([A-Za-z]+) ?(.*)$/.exec(last);
  if (refusal !== null)
    return { kind: 'refused', reason: refusal[1] ?? '', message: remoteText(refusal[2] ?? '') };
  const unknownMatch = /^unknown ?(.*)$/.exec(last);
  return unknown(unknownMatch === null ? 'its answer has no end' : remoteText(unknownMatch[1] ?? ''));
}

export function failureOf(code: number, stderr: string): string {
  const why = lastLine(stderr);
  // timeout(1) exits with 124, or with 137 if it had to send SIGKILL.
  if (code === 124 || code === 137) return 'it took too long on the host';
  return why === '' ? `it ended with exit code ${code}` : why;
}

/** Parses the `client OWN PEER PLACE` lines of `understudy-node clients`: the programs that are connected to Redis. */
export const connectedPrograms = (lines: readonly string[]): readonly ConnectedProgram[] =>
  lines.flatMap((line) => {
    const [word, own = '', peer = '', ...place] = line.split(' ');
    return word === 'client' ? [{ own, peer, place: place.join(' ') }] : [];
  });

const checkStates: readonly CheckView['state'][] = ['running', 'passed', 'failed', 'never', 'missing'];
/** Only the end of a check's log is kept, which is where a traceback has its cause. */
const maxLogLength = 500;

/**
 * Parses the results of `check` units: `check UNIT STATE SECONDS`, `log UNIT TEXT` and `file PATH HASH`. `-` is absent.
 */
export function parseRehearsal(lines: readonly string[]): Rehearsed {
  const logs = new Map<string, string[]>();
  for (const line of lines) {
    const [, unit, text] = /^log (\S+) (.*)$/.exec(line) ?? [];
    if (unit !== undefined) logs.set(unit, [...(logs.get(unit) ?? []), remoteText(text ?? '')]);
  }
  const checks = lines.flatMap((line): CheckView[] => {
    const [, unit = '', word, seconds = ''] = /^check (\S+) (\w+) (\S+)$/.exec(line) ?? [];
    const state = checkStates.find((known) => known === word);
    if (state === undefined) return [];
    const log = logs.get(unit)?.join(' / ').slice(-maxLogLength);
    const ended = /^\d+$/.test(seconds) ? { endedSeconds: Number(seconds) } : {};
    return [{ unit, state, ...ended, ...(log === undefined ? {} : { log }) }];
  });
  const files = lines.flatMap((line) => {
    const [, path, digest] = /^file (\S+) ([0-9a-f]{64}|-)$/.exec(line) ?? [];
    return path === undefined ? [] : [[path, digest === '-' ? null : (digest ?? null)] as const];
  });
  return { checks, files: Object.fromEntries(files) };
}
