import assert from 'node:assert/strict';
import { globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Command } from 'commander';
import { describeProgram } from '../../../../controller/commands/cli/program.ts';
import type { Terminal } from '../../../../controller/commands/cli/terminal.ts';
import { installNode } from '../../../../reconcilers/facts/operator-command.ts';

const root = join(import.meta.dirname, '../../../..');
const describe = () =>
  describeProgram({ columns: 80, out: () => {}, err: () => {} } as unknown as Terminal, () => {});

/** Why the real program would not take the command; nothing where it would. Nothing is carried out. */
function usageError(line: string): string | undefined {
  const args = (line.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replace(/^'(.*)'$/, '$1'));
  const program = describe();
  const disarm = (command: Command): void => {
    if (command.commands.length === 0) command.action(() => {});
    command.commands.forEach(disarm);
  };
  disarm(program);
  try {
    program.parse(args, { from: 'user' });
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

function filesIn(folder: string): string[] {
  return readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
}

const commandNames = describe().commands.map((command) => command.name());
/** From the name of the program to the end of the command: nothing may follow it in its line. */
const printed = new RegExp(
  `\\bunderstudy ((?:--file \\S+ )?(?:${commandNames.join('|')})\\b[^\\n"\`]*)`,
  'g',
);

function assertUsable(commands: readonly (readonly [string, string])[]): void {
  const wrong = commands.flatMap(([command, place]) => {
    const error = usageError(command);
    return error === undefined ? [] : [`${place}: understudy ${command}: ${error}`];
  });
  assert.deepEqual(wrong, []);
}

test('every command in the golden files and transcripts is one that the program takes', () => {
  const files = [
    ...filesIn('test/controller/commands/cli/golden'),
    ...filesIn('test/reconcilers/transcripts'),
  ];
  const commands = files
    .filter((file) => file.endsWith('.txt'))
    .flatMap((file) =>
      [...readFileSync(file, 'utf8').matchAll(printed)].map(([, args = '']) => [args, file] as const),
    );
  assert.ok(commands.length > 10);
  assertUsable(commands);
});

/** The source, with the arguments of each command written as one string. */
const sourceOf = (file: string): string =>
  readFileSync(file, 'utf8').replaceAll(
    /\b(?:(?:understudy|operatorCommand)\((?:[\w.]+|\{\})|storeCommand\(\w+, [\w.?]+), ('[^()]+)\)/g,
    (_call, list: string) => {
      const args = list.split(', ').map((arg) => (arg.startsWith("'") ? arg.slice(1, -1) : 'ct101'));
      return `operatorCommand(target, '${args.join(' ')}')`;
    },
  );

/** How the group is named after a command: by nothing, by its file, or in a cluster (controller/adapters/stores/kubernetes/kubernetes-store.ts). */
const targets = ['', ' --file /etc/fg.yaml', ' --namespace prod --group quantshift'];

test('every command that the reconcilers can print is one that the program takes, for a file and in a cluster', () => {
  const commands = filesIn('reconcilers').flatMap((file) => {
    const calls = sourceOf(file).matchAll(/operatorCommand\(\s*\w+,\s*(['`])(.+?)\1,?\s*\)/g);
    return [...calls].flatMap(([, , args = '']) =>
      targets.map((target) => [`${args.replaceAll(/\$\{[^}]*\}/g, 'ct101')}${target}`, file] as const),
    );
  });
  assert.ok(commands.length > 20);
  assertUsable(commands);
});

test('setup is advised only with options that it takes', () => {
  const spec = {
    ssh: { privateKeyFrom: { file: '/etc/understudy/ssh-key' } },
    nodes: [{ ssh: {} }],
  } as never;
  const advised = [...targets, ' --group quantshift'].map((target) =>
    installNode({ spec, commandOptions: target.split(' ').slice(1) }, 'ct101').args.slice(1),
  );
  assert.deepEqual(
    advised.map(([name]) => name),
    ['setup', 'node', 'node', 'setup'],
  );
  assertUsable(advised.map((args) => [args.join(' '), 'installNode']));
});

test('every command that the command line and the scripts on the nodes print is one that the program takes', () => {
  const files = [
    ...filesIn('controller'),
    // The YAML files are manual text, whose commands test/docs/reference checks.
    ...filesIn('reconcilers').filter((file) => file.endsWith('.ts')),
    ...globSync(join(root, 'deploy/node/**/*.sh')),
    join(root, 'deploy/understudy-node'),
    join(root, 'deploy/understudy-node-install'),
  ];
  const commands = files.flatMap((file) => {
    const text = sourceOf(file)
      .replaceAll(/^\s*(?:\/?\*|\/\/|#).*$/gm, '')
      .replaceAll(/operatorCommand\(\s*\w+(?:\.\w+)?,\s*(['`])(.+?)\1,?\s*\)/g, '"understudy $2"');
    return [...text.matchAll(printed)].map(
      ([, args = '']) =>
        [
          args
            .replaceAll(/\$\{[^}]*\}/g, 'ct101')
            .replace(/['),;].*$/, '')
            .trim(),
          file,
        ] as const,
    );
  });
  assert.ok(commands.length > 10);
  assertUsable(commands);
});
