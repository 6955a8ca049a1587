import { printed, say } from '../../../reconcilers/facts/advice.ts';
import { type Advice, Reason } from '../../../reconcilers/reasons.ts';

const nbsp = '\u00a0';

/** A piece of a message. A command is shown so that it can be copied as a whole. */
export interface TextPart {
  readonly text: string;
  readonly isCommand?: true;
}

/** Splits a message into plain text and commands. Only the advice's `remedies` count as commands. */
export function partsOf(advice: Advice | string): readonly TextPart[] {
  const { message, remedies = [] } = say`${advice}`;
  // The longest first: one command may begin with another.
  const commands = remedies.map(printed).sort((one, other) => other.length - one.length);
  let parts: readonly TextPart[] = [{ text: message }];
  for (const command of commands)
    parts = parts.flatMap((part) => (part.isCommand ? part : splitOn(command, part.text)));
  return parts.filter(({ text }) => text !== '');
}

const splitOn = (command: string, whole: string): TextPart[] =>
  whole
    .split(command)
    .flatMap((text): TextPart[] => [{ text: command, isCommand: true }, { text }])
    .slice(1);

/** Findings with these reasons quote an error, which may have a command or a layout of its own. */
const unwrappedReasons: readonly (string | undefined)[] = [
  Reason.HostUnusable,
  Reason.Unconnected,
  Reason.SpecInvalid,
];

/** Returns the width to wrap a finding at. It is unlimited for a quoted error, which the terminal wraps. */
export const widthFor = (reason: string | undefined, columns: number): number =>
  unwrappedReasons.includes(reason) ? Number.POSITIVE_INFINITY : columns;

/** Breaks a text at spaces; every line is indented and, where a word or a command allows it, at most `columns` long. */
export function wrap(advice: Advice | string, columns: number, indent = ''): string[] {
  const lines: string[] = [];
  const texts = partsOf(advice).map(({ text, isCommand }) => (isCommand ? text.replaceAll(' ', nbsp) : text));
  for (const paragraph of texts.join('').split('\n')) {
    let line = '';
    for (const word of paragraph.split(' ')) {
      if (line !== '' && indent.length + line.length + 1 + word.length > columns) {
        lines.push(indent + line);
        line = word;
      } else line = line === '' ? word : `${line} ${word}`;
    }
    lines.push(indent + line);
  }
  return lines.map((line) => line.replaceAll(nbsp, ' '));
}
