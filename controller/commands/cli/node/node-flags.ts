import type { Command } from 'commander';
import { type Frame, onGroup } from '../program-frame.ts';
import type { NodeOptions } from './node-command.ts';

export function addNodeCommands(program: Command, { terminal, runOnGroup }: Frame): void {
  const nodes = program.command('node').description('install or uninstall Understudy on a node');
  for (const [name, how, description] of [
    [
      'install',
      'install',
      'set up a node for the controller; run it again after an upgrade, or when you add units',
    ],
    ['uninstall', 'remove', 'remove what node install set up'],
  ] as const)
    onGroup(nodes.command(name))
      .description(description)
      .requiredOption('--node <name>', 'name of the node')
      .option('--as <login>', 'SSH user: root, or a user with passwordless sudo', 'root')
      .option(
        '--identity <file>',
        'SSH private key for that user (default: the key of the controller, your own in ~/.ssh, or your ssh-agent)',
      )
      .option('--user <login>', 'user to create for the controller', 'understudy')
      .option('--data <folder>', 'Redis data directory on the node (default: the current one)')
      .option('--accept-new-host-key', 'trust the SSH host key on first use; a changed key is still rejected')
      .action(async ({ data, ...flags }: NodeOptions & { data?: string }) => {
        const { nodeCommand } = await import('./node-command.ts');
        await runOnGroup(flags, (access) => {
          access.announceChange?.();
          return nodeCommand(terminal, access, how, { ...flags, dataFolder: data });
        });
      });
}
