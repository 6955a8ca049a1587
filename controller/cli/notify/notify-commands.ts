import type { Command } from 'commander';
import type { Frame, GroupFlags } from '../program-frame.ts';

/** The commands about spec.notify. */
export function addNotifyCommands(program: Command, { terminal, runOnGroup }: Frame): void {
  const notify = program.command('notify').description('test the notifications in spec.notify');
  notify
    .command('test')
    .description('send a test notification to every sink and show the responses')
    .option('--sink <name>', 'test only this sink')
    .option('-n, --namespace <name>', 'Kubernetes namespace of the group and its Secrets')
    .option('--kubeconfig <file>', 'with --namespace: kubeconfig file (default: same as kubectl)')
    .option('--json', 'print one JSON document')
    .action(async (flags: GroupFlags & { sink?: string }) => {
      const { notifyTestCommand } = await import('./notify-command.ts');
      await runOnGroup(flags, (access) => notifyTestCommand(terminal, access, flags.sink));
    });
}
