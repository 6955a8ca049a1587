import type { Command } from 'commander';
import { type Frame, forceOption, onGroup, seconds, type TimeoutFlags } from '../program-frame.ts';

export function addRolloutCommand(program: Command, { terminal, runMove }: Frame): void {
  onGroup(program.command('rollout'))
    .description('restart warm programs after a deployment: load them on the standby, switch over, and back')
    .option('--stay', 'do not switch back, because only the standby has the new code')
    .option('--timeout <seconds>', 'how long to wait for completion', seconds, 900)
    .option(...forceOption)
    .action(async (flags: TimeoutFlags & { stay?: boolean }, command: Command) => {
      const { rolloutCommand } = await import('./rollout-command.ts');
      // Its default timeout allows for the loading already.
      await runMove(command, (access) => rolloutCommand(terminal, access, flags));
    });
}
