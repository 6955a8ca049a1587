import { type Command, Option } from 'commander';
import { type Frame, type GroupFlags, onGroup } from '../program-frame.ts';

export function addStatusCommands(program: Command, { terminal, ended, choice, runOnGroup }: Frame): void {
  onGroup(program.command('status'))
    .description('show the state of the group and what to do next')
    .option('-v, --verbose', 'also show acknowledged findings, conditions, fences, backups and history')
    .addOption(new Option('-w, --watch', 'refresh every second; press q to quit').conflicts('json'))
    .addOption(
      new Option('-A, --all-namespaces', 'list every group of the Kubernetes cluster, as recorded').conflicts(
        ['watch', 'namespace'],
      ),
    )
    .action(async (flags: GroupFlags & { verbose?: boolean; watch?: boolean; allNamespaces?: boolean }) => {
      if (flags.allNamespaces === true) {
        const { statusOfAll } = await import('./all-namespaces.ts');
        return ended(await statusOfAll(terminal, { ...choice(), ...flags }));
      }
      if (flags.watch === true) {
        const { watchStatus } = await import('./watch-status.ts');
        return ended(await watchStatus(terminal, { ...choice(), ...flags }));
      }
      const { statusCommand } = await import('./status-command.ts');
      ended(await statusCommand(terminal, { ...choice(), ...flags }));
    });
  onGroup(program.command('plan'))
    .description('show what the controller would do now, and why; changes nothing')
    .action(async (flags: GroupFlags) => {
      const { planCommand } = await import('./plan-command.ts');
      await runOnGroup(flags, (access) => planCommand(terminal, access, flags));
    });
}
