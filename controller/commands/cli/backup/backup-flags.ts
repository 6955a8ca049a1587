import type { Command } from 'commander';
import { type Frame, type GroupFlags, onGroup } from '../program-frame.ts';

export const withStore = (command: Command): Command =>
  onGroup(command).option('--to <folder>', 'local backup directory; overrides spec.backup.to');

export const idHelp =
  'an ID from understudy backups, "latest" (the group\'s newest backup) or "kept" (newest preserved snapshot)';

export const keyFlags = (command: Command): Command =>
  command
    .option('--keys <pattern>', "key pattern, such as 'orders:*'")
    .option(
      '--redis-user <name>',
      'Redis ACL user with read and write access to the keys; password in $REDISCLI_AUTH',
    );

export function addBackupCommands(program: Command, { terminal, runOnGroup }: Frame): void {
  withStore(program.command('backup'))
    .description('back up all data from a standby, and verify the backup')
    .option('--from <node>', 'the node to back up')
    .action(async (flags: GroupFlags & { to?: string; from?: string }) => {
      const { backupCommand } = await import('./backup-command.ts');
      await runOnGroup(flags, (access) => backupCommand(terminal, access, flags));
    });
  withStore(program.command('backups'))
    .description('list backups and preserved snapshots')
    .action(async (flags: GroupFlags & { to?: string }) => {
      const { backupsCommand } = await import('./backups-command.ts');
      await runOnGroup(flags, (access) => backupsCommand(access, flags.to));
    });
  keyFlags(withStore(program.command('diff')))
    .description('list keys in a backup or preserved snapshot that the primary lacks')
    .argument('<id>', idHelp)
    .action(async (id: string, flags: GroupFlags) => {
      const { diffCommand } = await import('./diff-command.ts');
      await runOnGroup(flags, (access) => diffCommand(terminal, access, { ...flags, id }));
    });
  onGroup(program.command('dismiss').description('delete preserved snapshots that you no longer need'))
    .argument('[ids...]', 'IDs of preserved snapshots, from understudy backups')
    .option('--all', 'every preserved snapshot that status lists')
    .option('--yes', 'skip the confirmation prompt')
    .action(async (ids: string[], flags: GroupFlags) => {
      const { dismissCommand } = await import('./dismiss-command.ts');
      await runOnGroup(flags, (access) => dismissCommand(terminal, access, { ...flags, ids }));
    });
}
