import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Command } from 'commander';
import { describeProgram } from '../../../../controller/commands/cli/program.ts';
import type { Terminal } from '../../../../controller/commands/cli/terminal.ts';
import { commandTable } from './command-table.ts';

/** These create or remove a whole installation on this machine, so neither adapter applies. */
const withoutGroup = ['demo', 'setup', 'teardown'];

/** postgres-commands.test.ts has these. */
const databaseOnly = ['apply', 'export'];

const namesOf = ({ commands }: Command): string[] =>
  commands.flatMap((command) =>
    command.commands.length === 0
      ? [command.name()]
      : namesOf(command).map((name) => `${command.name()} ${name}`),
  );

test('every command has a row in the table that every-command.k8s.ts runs', () => {
  const names = namesOf(describeProgram({} as Terminal, () => undefined));
  assert.deepEqual([...Object.keys(commandTable), ...withoutGroup, ...databaseOnly].sort(), names.sort());
});
