import { stripVTControlCharacters } from 'node:util';

const maxLength = 300;

/**
 * Turns another machine's output into one safe line for a message: truncated, without colours or control characters.
 */
export function remoteText(text: string): string {
  const cleaned = stripVTControlCharacters(text)
    .replace(/\p{Cc}+/gu, ' ')
    .trim();
  return cleaned.length > maxLength ? `${cleaned.slice(0, maxLength)}…` : cleaned;
}

/** The last non-empty line, where programs usually print why they failed. */
export function lastLine(text: string): string {
  const lines = text.split('\n').map(remoteText);
  return lines.findLast((line) => line !== '') ?? '';
}
