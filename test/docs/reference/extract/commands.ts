import { mock } from 'node:test';
import { Command } from 'commander';
import { importFrom } from './source-tree.ts';

export interface NamedCommand {
  /** As typed: `understudy node install`. */
  readonly name: string;
  readonly command: Command;
}

interface ProgramModule {
  runProgram(args: readonly string[], terminal: object): Promise<number>;
}

/** The root command and all subcommands. Not every release exports its definition, so it is taken from the parser call. */
export async function commandsOf(root: string): Promise<NamedCommand[]> {
  const { runProgram } = await importFrom<ProgramModule>(root, 'controller/commands/cli/program.ts');
  const parse = mock.method(Command.prototype, 'parseAsync', async () => undefined);
  try {
    await runProgram([], { columns: 100, masker: { addArguments: () => undefined } });
    const program = parse.mock.calls[0]?.this;
    if (!(program instanceof Command)) throw new Error(`${root}: runProgram did not call Commander`);
    return flatten(program.name(), program);
  } finally {
    parse.mock.restore();
  }
}

function flatten(name: string, command: Command): NamedCommand[] {
  return [
    { name, command },
    ...command.commands.flatMap((child) => flatten(`${name} ${child.name()}`, child)),
  ];
}
