import { keysRestoredAnnotation } from '../../../../crd/annotations.ts';
import { forCount, plural } from '../../../../crd/plural.ts';
import { storeCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { restoreKeys } from '../../../adapters/backup/keys/restore-keys.ts';
import { errorText } from '../../../ports/error-code.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { type CopyOptions, usingKeysOfCopy } from '../backup/keys-of-copy.ts';
import { type CommandOutcome, done } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';

/** Copies the keys that match --keys from a backup or preserved snapshot to the primary. */
export async function restoreKeysCommand(
  terminal: Terminal,
  access: GroupAccess,
  options: CopyOptions & { readonly keys: string; readonly replace?: boolean | undefined },
): Promise<CommandOutcome> {
  const { id, name, result } = await usingKeysOfCopy(terminal, access, options, (selection, primary) =>
    restoreKeys(selection, primary, options.replace === true),
  );
  const { restored, kept, expired } = result;
  if (restored > 0) await outdateComparisons(terminal, access);
  const text = [
    restored + kept + expired === 0
      ? `No key of ${id} matches ${terminalText(options.keys)}, so nothing was copied. To list the keys that differ, run: ${storeCommand(access, options.to, 'diff', id)}`
      : `${plural(restored, 'key was', 'keys were')} copied to ${name}.`,
    ...(expired === 0 ? [] : [`${expired} ${forCount(expired, 'has', 'have')} expired.`]),
    ...(kept === 0
      ? []
      : [
          forCount(
            kept,
            `1 was left alone, since ${name} has it. To overwrite it, and give up its newer value, add --replace.`,
            `${kept} were left alone, since ${name} has them. To overwrite them, and give up their newer values, add --replace.`,
          ),
        ]),
  ].join(' ');
  return done(text, { id, ...result });
}

/** Marks the snapshots' key counts in status as outdated. A failure is only a warning: the keys are back either way. */
async function outdateComparisons(terminal: Terminal, access: GroupAccess): Promise<void> {
  try {
    if ((await access.record()).status.preserved === undefined) return;
    await access.request(keysRestoredAnnotation, () => new Date().toISOString());
  } catch (cause) {
    terminal.err(
      `Warning: status keeps the counts of its snapshots from before this restore. ${errorText(cause)}\n`,
    );
  }
}
