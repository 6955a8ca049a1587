import type { Command, Option } from 'commander';
import { ExitCode } from '../../../../controller/commands/cli/exit-code.ts';
import { durationHelp } from '../../../../controller/commands/cli/program-frame.ts';
import { commandsOf, type NamedCommand } from '../extract/commands.ts';
import { code, page, prose, sentence, table } from '../markdown.ts';

const exitCodes: Readonly<Record<ExitCode, string>> = {
  [ExitCode.done]: 'Done. For `status`: the group is ready, and one controller is running.',
  [ExitCode.failed]: 'Failed, cancelled or rolled back. For `status`: the group is not ready.',
  [ExitCode.badInput]: 'Bad usage or input: a flag, the file, or a secret that cannot be read.',
  [ExitCode.refused]:
    'Refused; the primary has not changed. For `doctor`, `rehearse` and `adopt`: a problem was found. For `preview --fail-on-disruption`: the change is disruptive.',
  [ExitCode.timeout]:
    'Still in progress: `--timeout` expired, or Ctrl-C stopped only the wait. The controller continues with the request.',
};

/** Flags that several commands have in the same words. The page describes each set once, as the command `from` has it. */
const flagSets: readonly { title: string; from: string; pattern: RegExp }[] = [
  { title: 'Cluster flags', from: 'status', pattern: /^--(namespace|kubeconfig|context)$/ },
  { title: 'Git flags', from: 'run', pattern: /^--git/ },
  { title: 'Login flags', from: 'setup', pattern: /^--(as|identity|new-host-key)$/ },
  { title: 'TLS flags', from: 'setup', pattern: /^--(ca-from|client-(cert|key)-from|server-name)$/ },
  { title: 'Node flags', from: 'install', pattern: /^--(node|as|identity|user|data|accept-new-host-key)$/ },
];

type Row = readonly [parameter: string, description: string];

interface SharedFlags {
  readonly title: string;
  readonly rows: readonly Row[];
}

const head = ['Parameter', 'Description'];

export async function commandsPage(root: string): Promise<string> {
  const [program, ...all] = await commandsOf(root);
  if (program === undefined) throw new Error('There is no root command');
  const commands = all.filter(({ command }) => command.commands.length === 0 && isVisible(command));
  const shared = flagSets.map(({ title, from, pattern }): SharedFlags => {
    const source = commands.find(({ command }) => command.name() === from);
    if (source === undefined) throw new Error(`There is no command ${from}`);
    return { title, rows: flagRows(source.command, ({ long = '' }) => pattern.test(long)) };
  });
  const withoutJson = commands.filter(({ command }) => !command.options.some(isJson));
  return page(
    'Commands',
    'The commands are grouped by task, as in `understudy --help`. See also the [global flags](#global-flags), [exit codes](#exit-codes) and [JSON output](#json-output).',
    ...[...Map.groupBy(commands, ({ command }) => taskOf(command))].flatMap(([task, members]) => [
      `## ${task}`,
      ...members.flatMap((member) => section(member, shared)),
    ]),
    '## Global flags',
    table(head, flagRows(program.command)),
    'Every command has `-h, --help`. Without `--file`, the file is `$UNDERSTUDY_FILE`, then `./failovergroup.yaml`, then the groups of the service in `/var/lib/understudy-controller`. [Limits](limits.md) lists the values that flags accept.',
    ...shared.flatMap(({ title, rows }) => [`## ${title}`, table(head, rows)]),
    '## Durations',
    durationHelp.replace('\n', ' '),
    '## Exit codes',
    table(['Code', 'Meaning'], Object.entries(exitCodes)),
    'A command whose work Ctrl-C cancels, such as a full `restore`, exits with 1. `understudy demo` exits with 130 on Ctrl-C.',
    '## JSON output',
    `Every command has \`--json\`, except ${withoutJson.map(({ name }) => code(name)).join(', ')}.`,
    '[JSON output](json.md) lists the fields of each command.',
  );
}

function taskOf(command: Command): string {
  return command.parent?.parent ? taskOf(command.parent) : command.helpGroup().replace(/:$/, '');
}

function isVisible(command: Command): boolean {
  return command.parent === null || command.createHelp().visibleCommands(command.parent).includes(command);
}

const isJson = ({ long }: Option): boolean => long === '--json';

const hasRow = (rows: readonly Row[], [parameter, description]: Row): boolean =>
  rows.some((row) => row[0] === parameter && row[1] === description);

function section({ name, command }: NamedCommand, shared: readonly SharedFlags[]): string[] {
  const description = command.description().replace(/^./, (first) => first.toUpperCase());
  const flags = flagRows(command, (option) => !isJson(option));
  const sets = shared.filter(({ rows }) => rows.every((row) => hasRow(flags, row)));
  const links = sets.map(({ title }) => `[${title}](#${title.toLowerCase().replace(' ', '-')})`);
  return [
    `### ${name}`,
    prose(sentence(description)) +
      (links.length > 0 ? ` ${new Intl.ListFormat('en-GB').format(links)} apply.` : ''),
    table(head, [
      ...argumentRows(command),
      ...flags.filter((row) => !sets.some(({ rows }) => hasRow(rows, row))),
    ]),
  ];
}

function argumentRows(command: Command): Row[] {
  return command.registeredArguments.map((argument) => {
    const name = argument.name() + (argument.variadic ? '...' : '');
    const usage = argument.required ? `<${name}>` : `[${name}]`;
    return [code(usage), command.createHelp().argumentDescription(argument)];
  });
}

function flagRows(command: Command, isWanted: (option: Option) => boolean = () => true): Row[] {
  return command.options
    .filter((option) => !option.hidden && isWanted(option))
    .map((option) => [
      code(option.flags),
      command.createHelp().optionDescription(option) + (option.mandatory ? ' (required)' : ''),
    ]);
}
