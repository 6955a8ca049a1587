import type { Command } from 'commander';
import { type Frame, type WaitFlags, withWaitFlags } from '../program-frame.ts';

export function addPauseCommands(program: Command, { terminal, runOnGroup }: Frame): void {
  for (const [name, description, paused] of [
    ['pause', 'suspend all changes, including failover, until you run resume', true],
    ['resume', 'let the controller manage the group again', false],
  ] as const)
    withWaitFlags(program.command(name), 10)
      .description(description)
      .action(async (flags: WaitFlags) => {
        const { pauseCommand } = await import('./pause-command.ts');
        await runOnGroup(flags, (access) => pauseCommand(terminal, access, paused, flags));
      });
}
