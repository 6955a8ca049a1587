import type { Command } from 'commander';
import { withGitFlags } from '../git-flags.ts';
import { type Frame, portNumber } from '../program-frame.ts';
import { withTlsFlags } from '../tls-flags.ts';
import type { ChangeFlags, SetupFlags } from './changes.ts';

const repeated = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value];

const withChangeFlags = (command: Command, yesHelp: string): Command =>
  command
    .option('-y, --yes', yesHelp)
    .option('--dry-run', 'list the changes without making them')
    .option('--as <login>', 'SSH user: root, or a user with passwordless sudo (default: same as ssh)')
    .option('--identity <file>', 'SSH private key for that user (default: same as ssh)')
    .option(
      '--new-host-key <fingerprint>',
      'trust this host key of a rebuilt node instead of its old one',
      repeated,
    )
    .option('--json', 'print one JSON document as the last line; progress goes to stderr');

export function addSetupCommands(program: Command, { terminal, report, choice }: Frame): void {
  // These commands are about the service first, so they choose their default themselves.
  const chosen = (): ChangeFlags => ({ ...choice(), file: program.opts<ChangeFlags>().file });
  const setup = withChangeFlags(
    program.command('setup'),
    'do not ask: trust host keys that are not known yet, and stop programs that have left the spec',
  )
    .description(
      'protect running hosts with the service on this machine, or with --database-from on each node; repeat it after an edit or upgrade',
    )
    .argument('[host...]', 'SSH hosts (default: the nodes of the existing group)')
    .option('--name <name>', 'name of a new group (default: the common prefix of its program names)')
    .option('--unit <name>', 'add this service or timer to spec.units; may be repeated', repeated)
    .option('--file-mode', 'move the group out of the database, to the service on this machine')
    .option('--forget <node>', 'stop looking for a removed node that is gone for good', repeated)
    .option('-v, --verbose', 'list every file, setting and step instead of a summary')
    .option('--paused', 'leave a new group paused')
    .option('--port <n>', 'Redis port, if a host runs several instances', portNumber)
    .option('--password-from <file>', 'file with the Redis password (default: read from the Redis config)');
  withGitFlags(withTlsFlags(setup))
    .option('--no-git', 'stop following the repository, and keep the groups as they are')
    .action(async (places: string[], flags: SetupFlags) => {
      const { setupCommand } = await import('./setup-command.ts');
      report(flags, await setupCommand(terminal, places, { ...chosen(), ...flags }));
    });
  withChangeFlags(program.command('teardown'), 'do not ask, and trust host keys that are not known yet')
    .description('undo setup or adopt, and leave ordinary replication; Redis and the programs keep running')
    .action(async (flags: ChangeFlags) => {
      const { teardownCommand } = await import('./teardown-command.ts');
      report(flags, await teardownCommand(terminal, { ...chosen(), ...flags, verbose: true }));
    });
}
