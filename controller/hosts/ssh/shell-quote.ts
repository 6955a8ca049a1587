import { shellQuote } from '../../../reconcilers/facts/shell-word.ts';

export function shellCommand(words: readonly string[]): string {
  return words.map(shellQuote).join(' ');
}
