import { globSync, readFileSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { guardUserPrefix } from '../../../../reconcilers/facts/replication/resync-guard.ts';
import {
  commandLine,
  type Declaration,
  declarationKinds,
} from '../../../../reconcilers/plan/settings/config-rewrite.ts';
import { attempt } from '../../../ports/error-code.ts';
import { unquoted } from '../split-words.ts';

const maxIncludeDepth = 8;

/** The users and modules that Redis reads at start-up. `command`: the ExecStart of its unit, if it has one. */
export function declarationsOf(configFile: string, command: readonly string[] = []): Declaration[] {
  const isKnown = command[1] === configFile && !command.some((word) => word.includes('$'));
  const options = command.join(' ').split(' --').slice(1);
  return [
    ...inFile(configFile, maxIncludeDepth),
    ...inLines(options, commandLine, maxIncludeDepth),
    ...(isKnown ? [] : unread(commandLine)),
  ];
}

const unread = (place: string): Declaration[] => [{ kind: 'unread', name: '-', place }];

function inFile(file: string, depth: number): Declaration[] {
  // A relative path depends on the directory in which Redis was started.
  if (depth === 0 || !isAbsolute(file)) return unread(file);
  return attempt(() => inLines(readFileSync(file, 'utf8').split('\n'), file, depth)) ?? unread(file);
}

function inLines(lines: readonly string[], place: string, depth: number): Declaration[] {
  return lines.flatMap((line): Declaration[] => {
    const [directive, name, ...rules] = (line.match(/"[^"]*"|'[^']*'|\S+/g) ?? []).map(unquoted);
    const kind = declarationKinds.find((one) => one === directive?.toLowerCase());
    if (kind === undefined || !name) return [];
    if (kind === 'user' && name.startsWith(guardUserPrefix))
      return ([kind, stateOf(rules)] as const).map((one) => ({ kind: one, name, place }));
    const included = kind === 'include' ? matching(name) : [];
    return [{ kind, name, place }, ...included.flatMap((file) => inFile(file, depth - 1))];
  });
}

const stateOf = (rules: readonly string[]): 'enabled' | 'disabled' =>
  rules.findLast((rule) => /^(on|off|reset)$/i.test(rule))?.toLowerCase() === 'on' ? 'enabled' : 'disabled';

const matching = (pattern: string): string[] =>
  isAbsolute(pattern) && /[*?[]/.test(pattern) ? globSync(pattern).sort() : [pattern];
