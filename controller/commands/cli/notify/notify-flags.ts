import type { Command } from 'commander';
import { type Frame, type GroupFlags, onGroup } from '../program-frame.ts';

export function addNotifyCommands(program: Command, { terminal, runOnGroup }: Frame): void {
  const notify = program.command('notify').description('test the notifications in spec.notify');
  onGroup(notify.command('test'))
    .description('send a test notification to every sink and show the responses')
    .option('--sink <name>', 'test only this sink')
    .action(async (flags: GroupFlags & { sink?: string }) => {
      const { notifyTestCommand } = await import('./notify-command.ts');
      await runOnGroup(flags, (access) => notifyTestCommand(terminal, access, flags.sink));
    });
}
