import { stripVTControlCharacters } from 'node:util';

const longest = 300;

/** A text that another machine wrote, as one line for a message: no colours or control characters, not endless. */
export function remoteText(text: string): string {
  const plain = stripVTControlCharacters(text)
    .replace(/\p{Cc}+/gu, ' ')
    .trim();
  return plain.length > longest ? `${plain.slice(0, longest)}…` : plain;
}

/** The last line that says something: programs put there why they gave up. */
export function lastLine(text: string): string {
  const lines = text.split('\n').map(remoteText);
  return lines.findLast((line) => line !== '') ?? '';
}
