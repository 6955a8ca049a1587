/** Builds messages for operators. Each command in a message (a `Remedy`) is also returned as data. */
import type { Remedy } from '../../crd/status/finding-status.ts';
import type { Advice } from '../reasons.ts';
import { commandLine } from './shell-word.ts';

/** `Remedy.on` for a command that is not run on a node. No node can have this name. */
export const theController = 'the controller';

export const runOn = (on: string, ...args: string[]): Remedy => ({ on, args });

export const printed = ({ args, andThen }: Remedy): string =>
  andThen === undefined ? commandLine(args) : `${commandLine(args)} && ${commandLine(andThen)}`;

type Part = string | number | Remedy | Advice;

export function joined(parts: readonly Part[], separator = ''): Advice {
  const remedies: Remedy[] = [];
  const texts = parts.map((part) => {
    if (typeof part !== 'object') return part;
    remedies.push(...('args' in part ? [part] : (part.remedies ?? [])));
    return 'args' in part ? printed(part) : part.message;
  });
  const message = texts.join(separator);
  return remedies.length === 0 ? { message } : { message, remedies };
}

/** Template tag for a message with commands. End a line after each command, or the rest gets pasted too. */
export const say = (texts: TemplateStringsArray, ...parts: readonly Part[]): Advice =>
  joined(texts.flatMap((text, at) => [text, parts[at] ?? '']));
