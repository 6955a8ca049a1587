import type { Command } from 'commander';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { type Frame, onGroup, seconds, type TimeoutFlags, timeSpan } from '../program-frame.ts';

type HoldFlags = TimeoutFlags & { readonly all?: boolean; readonly for?: number };

function checkChoice(unit: string | undefined, { all = false }: HoldFlags): void {
  if (all === (unit === undefined)) return;
  throw new UnderstudyError('BadUsage', `Name a unit or add --all${all ? ', but not both' : ''}.`);
}

export function addHoldCommands(program: Command, { runOnGroup }: Frame): void {
  onGroup(program.command('hold'))
    .description('stop one program or all of them, and keep them stopped; Redis keeps running')
    .argument('[unit]', 'name of the unit')
    .option('--all', 'every service and timer, also one that is added later')
    .option('--for <time>', 'release it automatically after this duration: 30m, 2h, 3d', timeSpan)
    .option('--timeout <seconds>', 'how long to wait until it has stopped', seconds, 30)
    .action(async (unit: string | undefined, flags: HoldFlags) => {
      checkChoice(unit, flags);
      const { holdCommand } = await import('./hold-command.ts');
      await runOnGroup(flags, (access) => holdCommand(access, { ...flags, unit, forMs: flags.for }));
    });
  onGroup(program.command('release').description('let a held program run again'))
    .argument('[unit]', 'name of the unit')
    .option('--all', 'undo hold --all; a program that was held by name stays held')
    .option('--timeout <seconds>', 'how long to wait until it runs', seconds, 30)
    .action(async (unit: string | undefined, flags: HoldFlags) => {
      checkChoice(unit, flags);
      const { releaseCommand } = await import('./hold-command.ts');
      await runOnGroup(flags, (access) => releaseCommand(access, { ...flags, unit }));
    });
}
