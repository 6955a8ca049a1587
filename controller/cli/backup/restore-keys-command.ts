import { restoreKeys } from '../../backup/keys/restore-keys.ts';
import { ExitCode } from '../exit-code.ts';
import { printOutcome } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';
import { besideCopy, type CopyOptions } from './beside-copy.ts';

/** `understudy restore --keys`. */
export async function restoreKeysCommand(
  terminal: Terminal,
  options: CopyOptions & { readonly replace?: boolean | undefined },
): Promise<ExitCode> {
  const { id, name, result } = await besideCopy(terminal, options, (selection, primary) =>
    restoreKeys(selection, primary, options.replace === true),
  );
  const { restored, kept, expired } = result;
  const text = [
    `${restored} keys were copied to ${name}.`,
    ...(expired === 0 ? [] : [`${expired} have expired.`]),
    ...(kept === 0
      ? []
      : [`${kept} were left alone, since ${name} has them. To overwrite them, add --replace.`]),
  ].join(' ');
  return printOutcome(terminal, options, {
    code: ExitCode.done,
    text,
    document: { outcome: 'done', id, ...result },
  });
}
