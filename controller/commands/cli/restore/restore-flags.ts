import type { Command } from 'commander';
import { keyFlags, withStore } from '../backup/backup-flags.ts';
import type { Frame, GroupFlags } from '../program-frame.ts';

const help = `
Ctrl-C rolls a full restore back, and the command exits with 1.
Once the standby is being promoted, the restore finishes instead.`;

export function addRestoreCommand(program: Command, { terminal, ended, choice }: Frame): void {
  keyFlags(
    withStore(
      program,
      'restore',
      'restore selected keys (--keys) or all data from a backup or preserved snapshot',
    ),
  )
    .argument(
      '[id]',
      'an ID from understudy backups, "latest" (newest backup) or "kept" (newest preserved snapshot)',
    )
    .option('--replace', 'with --keys: overwrite existing keys')
    .option('--node <name>', 'for a full restore: the standby to restore to and then promote')
    .option('--undo', 'undo the last full restore')
    .option('--yes', 'skip the confirmation prompt')
    .addHelpText('after', help)
    .action(async (id: string | undefined, flags: GroupFlags) => {
      const { restoreCommand } = await import('./restore-command.ts');
      ended(await restoreCommand(terminal, { ...choice(), ...flags, id }));
    });
}
