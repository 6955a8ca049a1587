import type { Command } from 'commander';
import { type Frame, forceOption, withWaitFlags } from '../program-frame.ts';

const yesOption = ['-y, --yes', 'do not ask before a failover; without a terminal, it never asks'] as const;

export function addMoveCommands(program: Command, { terminal, runMove }: Frame): void {
  withWaitFlags(program.command('switchover'), 60)
    .description(
      'make <node> the primary without losing a write; if the primary is down, fail over to <node>',
    )
    .argument('<node>', 'name of the node')
    .option(...forceOption)
    .option(...yesOption)
    .action(async (node: string, _flags, command: Command) => {
      const { switchoverCommand } = await import('./switchover-command.ts');
      await runMove(command, (access, flags) => switchoverCommand(terminal, access, node, flags));
    });
  withWaitFlags(program.command('failback'), 60)
    .description('after a failover, switch back to the node in spec.primary')
    .option(...forceOption)
    .option(...yesOption)
    .action(async (_flags, command: Command) => {
      const { failbackCommand } = await import('./switchover-command.ts');
      await runMove(command, (access, flags) => failbackCommand(terminal, access, flags));
    });
}
