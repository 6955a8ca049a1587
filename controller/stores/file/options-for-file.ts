import { shellWord } from '../../../reconcilers/facts/shell-word.ts';

/** How a command that is pasted into a shell names the group of a file. */
export function optionsForFile(file: string): string {
  return `--file ${shellWord(file)}`;
}
