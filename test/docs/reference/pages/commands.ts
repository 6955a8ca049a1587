import type { Command } from 'commander';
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

export async function commandsPage(root: string): Promise<string> {
  const [program, ...all] = await commandsOf(root);
  if (program === undefined) throw new Error('There is no root command');
  const commands = all.filter(({ command }) => command.commands.length === 0 && isVisible(command));
  return page(
    'Commands',
    ...[...Map.groupBy(commands, ({ command }) => taskOf(command))].flatMap(([task, members]) => [
      `## ${task}`,
      table(
        ['Command', 'Purpose'],
        members.map(({ name, command }) => [
          `[${code(name)}](#${name.replaceAll(' ', '-')})`,
          command.summary() || command.description(),
        ]),
      ),
    ]),
    '## Global flags',
    parameterTable(program.command),
    'Every command has `-h, --help`. Without `--file`, the file is `$UNDERSTUDY_FILE`, then `./failovergroup.yaml`, then the groups of the service in `/var/lib/understudy-controller`. [Limits](limits.md) lists the values that flags accept.',
    '## Durations',
    durationHelp.replace('\n', ' '),
    '## Exit codes',
    table(['Code', 'Meaning'], Object.entries(exitCodes)),
    'A command whose work Ctrl-C cancels, such as a full `restore`, exits with 1. `understudy demo` exits with 130 on Ctrl-C.',
    '## JSON output',
    'With `--json`, the last line of stdout is one JSON document, and progress goes to stderr. An error has `ok: false`, `exitCode`, `outcome: "error"`, a [`reason`](conditions.md) and a `message`. Fields and values are added but never renamed or removed; the wording of messages may change. The `json` entries of the [public surface](../../test/compat/surface.txt) list the fields.',
    ...commands.flatMap(section),
  );
}

function taskOf(command: Command): string {
  return command.parent?.parent ? taskOf(command.parent) : command.helpGroup().replace(/:$/, '');
}

function isVisible(command: Command): boolean {
  return command.parent === null || command.createHelp().visibleCommands(command.parent).includes(command);
}

function section({ name, command }: NamedCommand): string[] {
  const description = command.description().replace(/^./, (first) => first.toUpperCase());
  return [
    `## ${name}`,
    prose(sentence(description)),
    `\`\`\`text\n${name} ${command.usage()}\n\`\`\``,
    parameterTable(command),
  ];
}

function parameterTable(command: Command): string {
  const help = command.createHelp();
  return table(
    ['Parameter', 'Description'],
    [
      ...command.registeredArguments.map((argument) => [
        code(argument.name()),
        help.argumentDescription(argument),
      ]),
      ...command.options
        .filter(({ hidden }) => !hidden)
        .map((option) => [
          code(option.flags),
          help.optionDescription(option) + (option.mandatory ? ' (required)' : ''),
        ]),
    ],
  );
}
