import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { Command } from 'commander';
import { drillKinds } from '../../../crd/spec/drill-spec.ts';
import { operatorCommand, storeCommand, type Target } from '../../../reconcilers/facts/operator-command.ts';
import { commandLine } from '../../../reconcilers/facts/shell-word.ts';
import { firstSteps } from '../../serve/render/first-steps.ts';

const selectors = {
  file: { type: 'string', short: 'f' },
  group: { type: 'string', short: 'g' },
  'state-dir': { type: 'string' },
  'database-from': { type: 'string' },
  namespace: { type: 'string', short: 'n' },
  kubeconfig: { type: 'string' },
  context: { type: 'string' },
} as const;

/** Suggests what the user probably meant by a command line that Commander has rejected with this error code. */
export function usageHint(program: Command, argv: readonly string[], code: string): string | undefined {
  const [name] = program.args;
  const target = targetOf(argv);
  const command = program.commands.find((one) => one.name() === name);
  if (command === undefined)
    return code === 'commander.unknownCommand' ? commandHint(name, target) : undefined;
  if (code === 'commander.excessArguments') return argumentHint(command, argv, target);
  if (code === 'commander.missingArgument' && name === 'drill')
    return `The kinds are ${drillKinds.join(', ')}. For the one that loses no write, run: ${operatorCommand(target, 'drill', 'switchover')}`;
  return undefined;
}

/**
 * Extracts the options that select a group, for use in a hint. Commander does not parse those of an unknown command.
 */
function targetOf(argv: readonly string[]): Target {
  const { values } = parseArgs({ args: [...argv], options: selectors, strict: false });
  const commandOptions = Object.keys(selectors).flatMap((name) => {
    const value = values[name];
    return typeof value === 'string' && !value.startsWith('-') ? [`--${name}`, value] : [];
  });
  return { commandOptions };
}

/** Suggests the equivalent of a command that similar tools have. */
function commandHint(name: string | undefined, target: Target): string | undefined {
  switch (name) {
    case 'failover':
    case 'promote':
      return [
        `The controller decides on a failover. To see what it would do, run: ${operatorCommand(target, 'plan')}`,
        `To move the primary yourself, run: ${operatorCommand(target, 'switchover', 'NODE')}`,
      ].join('\n');
    case 'init':
    case 'install':
      return firstSteps;
    case 'log':
    case 'logs':
      return [
        `To see what happened to the group, run: ${operatorCommand(target, 'events')}`,
        'For the log of the service, run: journalctl -u understudy',
      ].join('\n');
    case 'start':
      if (target.commandOptions?.some((word) => ['--namespace', '--context'].includes(word)))
        return 'In Kubernetes, the Deployment of the Helm chart runs the controller.';
      return [
        'To start the installed service, run: systemctl start understudy',
        `To start a controller in this terminal, run: ${operatorCommand(target, 'run')}`,
      ].join('\n');
    case 'stop':
      return `To have the controller leave the group alone, run: ${operatorCommand(target, 'pause')}`;
    case 'unpause':
      return `To end a pause, run: ${operatorCommand(target, 'resume')}`;
    case 'version':
      return 'To print the version, run: understudy --version';
    default:
      return undefined;
  }
}

function argumentHint(command: Command, argv: readonly string[], target: Target): string | undefined {
  const [name, { args, registeredArguments }] = [command.name(), command];
  const [first = ''] = args;
  const given = command.optsWithGlobals<{ file?: string; group?: string; to?: string }>();
  if (['backup', 'backups'].includes(name) && ['list', 'ls'].includes(first))
    return `To list the backups, run: ${storeCommand(target, given.to, 'backups')}`;
  if (args.length !== registeredArguments.length + 1 || ['validate', 'preview', 'demo'].includes(name))
    return undefined;
  const withOption = (option: 'file' | 'group', value: string): string | undefined =>
    given[option] === undefined
      ? `To select that ${option}, run: ${commandLine(['understudy', ...argv.toSpliced(argv.lastIndexOf(value), 0, `--${option}`)])}`
      : undefined;
  const file = args.find((arg) => /\.ya?ml$/i.test(arg));
  if (file !== undefined) return withOption('file', file);
  // After other commands, an extra argument could also mean a node, a program or a backup folder.
  if (!['status', 'plan', 'events', 'doctor', 'run'].includes(name)) return undefined;
  if (existsSync(first)) return withOption('file', first);
  return name !== 'run' && /^[a-z][a-z\d-]*$/.test(first) ? withOption('group', first) : undefined;
}
