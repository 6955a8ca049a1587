import { UnderstudyError } from '../../ports/understudy-error.ts';
import { restoreKeysCommand } from '../backup/restore-keys-command.ts';
import type { ExitCode as Code } from '../exit-code.ts';
import type { Terminal } from '../terminal.ts';
import type { RestoreOptions } from './restore-options.ts';
import { restoreWhole } from './whole-restore.ts';

/** Copies single keys back while everything runs, or replaces all data by that of a backup. */
export async function restoreCommand(terminal: Terminal, options: RestoreOptions): Promise<Code> {
  const { id: wanted, keys: pattern } = options;
  const mistake = mistakeIn(options);
  if (mistake !== undefined) throw new UnderstudyError('BadUsage', `${mistake} Nothing was changed.`);
  if (wanted === undefined || pattern === undefined) return restoreWhole(terminal, options);
  return restoreKeysCommand(terminal, { ...options, id: wanted });
}

/** What would do something else than it says: all data instead of some keys. */
function mistakeIn({ id, keys, undo, replace }: RestoreOptions): string | undefined {
  if (undo === true && (id !== undefined || keys !== undefined))
    return '--undo brings all data back as it was before the last restore, so it takes no backup and no --keys.';
  if (keys !== undefined && id === undefined) return '--keys needs a backup, such as: latest';
  if (keys === undefined && replace === true)
    return '--replace is for single keys (--keys). Without it, all data is replaced anyway.';
  return undefined;
}
