import type { Command } from 'commander';
import { type Frame, type WaitFlags, withWaitFlags } from '../program-frame.ts';

export function addMoveCommands(program: Command, { terminal, runOnGroup }: Frame): void {
  withWaitFlags(program.command('switchover'), 60)
    .description('make <node> the primary without losing a write, and wait until it is done')
    .argument('<node>', 'name of the node')
    .action(async (node: string, flags: WaitFlags) => {
      const { switchoverCommand } = await import('./switchover-command.ts');
      await runOnGroup(flags, (access) => switchoverCommand(terminal, access, node, flags));
    });
  withWaitFlags(program.command('failback'), 60)
    .description('after a failover, switch back to the node in spec.primary')
    .action(async (flags: WaitFlags) => {
      const { failbackCommand } = await import('./switchover-command.ts');
      await runOnGroup(flags, (access) => failbackCommand(terminal, access, flags));
    });
}
