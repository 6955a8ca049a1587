import { unknown } from '../../../../reconcilers/action.ts';
import type { CheckView } from '../../../../reconcilers/facts/observation.ts';
import type { ConnectedProgram, Rehearsed } from '../../../ports/host.ts';
import type { Reply } from '../../../ports/redis-node.ts';
import { lastLine, remoteText } from './remote-text.ts';
import type { Ran } from './transport/ssh-session.ts';

/** The first line of every reply of deploy/understudy-node, with the version of the protocol. */
export const greeting = 'understudy-node 2';
/** The previous version. Its commands carry no deadline, so it also runs one that arrives late. */
export const formerGreeting = 'understudy-node 1';

/** The lines between the greeting and the final status line. */
export type ScriptReply = Reply<readonly string[]>;

/**
 * Reads what the node's script answered. Anything but a whole reply is an unknown outcome: it may have done
 * all that it was asked to.
 */
export function scriptReply(ran: Ran): ScriptReply {
  if (ran.kind === 'lost') return unknown(ran.detail);
  if (ran.code !== 0) return unknown(failureOf(ran.code, ran.stderr));
  const lines = ran.stdout.split('\n');
  // A status line without its newline may be truncated.
  if (lines.pop() !== '') return unknown('its answer is cut off');
  const [first] = lines;
  const last = lines.length > 1 ? (lines.at(-1) ?? '') : '';
  if (first !== greeting && first !== formerGreeting)
    return unknown(`it answered with something else than ${greeting}: ${remoteText(first ?? '')}`);
  if (last === 'done') return { kind: 'done', value: lines.slice(1, -1) };
  const refusal = /^refused ([A-Za-z]+) ?(.*)$/.exec(last);
  if (refusal !== null)
    return { kind: 'refused', reason: refusal[1] ?? '', message: remoteText(refusal[2] ?? '') };
  const doubt = /^unknown ?(.*)$/.exec(last);
  return unknown(doubt === null ? 'its answer has no end' : remoteText(doubt[1] ?? ''));
}

/** Why the host did not run the script to its end: its exit code, and what it last said to stderr. */
export function failureOf(code: number, stderr: string): string {
  const why = lastLine(stderr);
  // timeout(1) says 124, and 137 when it had to kill.
  if (code === 124 || code === 137) return 'it took too long on the host';
  return why === '' ? `it ended with exit code ${code}` : why;
}

/** Reads `client OWN PEER PLACE`, the lines of `clients` in deploy/understudy-node. */
export const connectedPrograms = (lines: readonly string[]): readonly ConnectedProgram[] =>
  lines.flatMap((line) => {
    const [word, own = '', peer = '', ...place] = line.split(' ');
    return word === 'client' ? [{ own, peer, place: place.join(' ') }] : [];
  });

const checkStates: readonly CheckView['state'][] = ['running', 'passed', 'failed', 'never', 'missing'];
/** A check may write a whole traceback: its end says why. */
const maxLogLength = 500;

/** Reads `check UNIT STATE SECONDS`, the `log UNIT TEXT` after it, and `file PATH HASH`; - stands for what is not there. */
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
