import type { Command } from 'commander';
import { type Frame, onGroup, seconds, type TimeoutFlags } from '../program-frame.ts';

export function addPasswordCommand(program: Command, { terminal, runOnGroup }: Frame): void {
  onGroup(program.command('rotate-password'))
    .description('set or rotate the Redis password, and list clients that lack the new one')
    .option('--show', 'show the progress of the rotation; changes nothing')
    .option('--finish', 'revoke the previous password now; all clients must reconnect')
    .option('--yes', 'set a first password, or --finish, even if connected clients lack the new one')
    .option('--timeout <seconds>', 'how long to wait for the nodes', seconds, 60)
    .action(async (flags: TimeoutFlags & { show?: boolean; finish?: boolean; yes?: boolean }) => {
      const { rotatePasswordCommand } = await import('./rotate-password-command.ts');
      await runOnGroup(flags, (access) => rotatePasswordCommand(terminal, access, flags));
    });
}
