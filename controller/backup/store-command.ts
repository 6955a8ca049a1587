import { operatorCommand } from '../../reconcilers/facts/operator-command.ts';
import { shellWord } from '../../reconcilers/facts/shell-word.ts';

/** A command to paste that uses the same backups as the one that prints it. `to` is the value of --to. */
export const storeCommand = (
  target: { readonly commandOptions?: string | undefined },
  to: string | undefined,
  words: string,
): string => operatorCommand(target, to === undefined ? words : `${words} --to ${shellWord(to)}`);
