import type { Command, Option } from 'commander';

export interface CommandEntry {
  /** Such as "understudy node install". */
  readonly path: string;
  readonly command: Command;
  readonly subcommands: readonly Command[];
  /** Its own and the inherited ones. */
  readonly options: readonly Option[];
}

/** Flattens a CLI command and all subcommands that --help lists, for the man page and shell completion. */
export function commandTree(command: Command, path: string = command.name()): CommandEntry[] {
  const help = command.createHelp();
  const subcommands = help.visibleCommands(command).filter((child) => child.name() !== 'help');
  const options = [...help.visibleOptions(command), ...help.visibleGlobalOptions(command)];
  return [
    { path, command, subcommands, options },
    ...subcommands.flatMap((child) => commandTree(child, `${path} ${child.name()}`)),
  ];
}
