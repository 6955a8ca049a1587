import { Argument, type Command } from 'commander';
import { type DrillKind, drillKinds } from '../../../crd/spec/drill-spec.ts';
import { type Frame, onGroup, seconds, type TimeoutFlags } from '../program-frame.ts';

interface DrillFlags {
  readonly yes?: boolean;
  readonly targetSeconds: number;
  readonly output?: string;
}

export function addDrillCommand(program: Command, { terminal, runOnGroup }: Frame): void {
  onGroup(
    program
      .command('drill')
      .description('test a switchover or a failure, restore the original state, and report client downtime'),
  )
    .addArgument(new Argument('<kind>', 'the drill to run').choices(drillKinds))
    .option('--yes', 'skip the confirmation prompt')
    .option('--target-seconds <seconds>', 'maximum acceptable client downtime', seconds, 30)
    .option('--output <file>', 'also write the report to this file, as Markdown')
    .action(async (kind: DrillKind, { timeout: _none, ...flags }: TimeoutFlags & DrillFlags) => {
      const { drillCommand } = await import('./drill-command.ts');
      await runOnGroup(flags, (access) => drillCommand(terminal, access, { ...flags, kind }));
    });
}
