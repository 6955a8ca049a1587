import { stripVTControlCharacters } from 'node:util';

const longest = 300;

/** Another machine's output as one line for a message: truncated, and without colours or control characters. */
export function remoteText(text: string): string {
  const plain = stripVTControlCharacters(text)
    .replace(/\p{Cc}+/gu, ' ')
    .trim();
  return plain.length > longest ? `${plain.slice(0, longest)}…` : plain;
}

/** The last non-empty line, where programs usually print why they failed. */
export function lastLine(text: string): string {
  const lines = text.split('\n').map(remoteText);
  return lines.findLast((line) => line !== '') ?? '';
}
