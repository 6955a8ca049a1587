import type { Command } from 'commander';
import type { Frame } from '../program-frame.ts';

interface NotifyFlags {
  readonly sink?: string;
  readonly namespace?: string;
  readonly kubeconfig?: string;
  readonly json?: boolean;
}

/** The commands about spec.notify. */
export function addNotifyCommands(program: Command, { terminal, ended, choice }: Frame): void {
  const notify = program.command('notify').description('test the notifications in spec.notify');
  notify
    .command('test')
    .description('send a test notification to every sink and show the responses')
    .option('--sink <name>', 'test only this sink')
    .option('-n, --namespace <name>', 'Kubernetes namespace of the group and its Secrets')
    .option('--kubeconfig <file>', 'with --namespace: kubeconfig file (default: same as kubectl)')
    .option('--json', 'print one JSON document')
    .action(async (flags: NotifyFlags) => {
      const { notifyTestCommand } = await import('./notify-command.ts');
      ended(await notifyTestCommand(terminal, { ...choice(), ...flags }));
    });
}
