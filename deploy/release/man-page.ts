import type { Command } from 'commander';
import { exitCodeHelp } from '../../controller/commands/cli/program.ts';
import { type CommandEntry, commandTree } from './command-tree.ts';
import { manifest, releaseDate } from './project.ts';

const roff = (text: string): string =>
  text.replaceAll('\\', '\\e').replaceAll('-', '\\-').replaceAll(/^[.']/gm, '\\&$&');

const item = (term: string, text: string): string => `.TP\n\\fB${roff(term)}\\fR\n${roff(text)}\n`;

function parameters(command: Command): string {
  const help = command.createHelp();
  return [
    ...help
      .visibleArguments(command)
      .map((argument) => item(argument.name(), help.argumentDescription(argument))),
    ...command.options
      .filter(({ hidden }) => !hidden)
      .map((option) => item(option.flags, help.optionDescription(option))),
  ].join('');
}

const section = ({ path, command }: CommandEntry): string =>
  `.SS "${roff(`${path} ${command.usage()}`)}"\n${roff(command.description())}\n${parameters(command)}`;

function exitCodes(): string {
  return [...exitCodeHelp.matchAll(/^ {2}(\d) {2}(.*)$/gm)]
    .map(([, code = '', meaning = '']) => item(code, meaning))
    .join('');
}

const files = {
  '/etc/default/understudy': 'Options of the service.',
  '/etc/understudy/': 'Secrets, one per file.',
  '/var/lib/understudy-controller/': 'The groups of the service, and their status.',
  '/usr/share/doc/understudy/': 'The guides. Start with two-hosts.md.',
};

/** understudy(1), generated from the definitions behind --help. */
export function manPage(program: Command): string {
  return `.TH UNDERSTUDY 1 ${releaseDate().toISOString().slice(0, 10)} "Understudy ${manifest.version}"
.ad l
.nh
.SH NAME
understudy \\- Redis failover controller
.SH SYNOPSIS
\\fBunderstudy\\fR ${roff(program.usage())}
.br
\\fBkubectl understudy\\fR ${roff(program.usage())}
.SH DESCRIPTION
${roff(program.description())}
.SH OPTIONS
${parameters(program)}.SH COMMANDS
${commandTree(program).slice(1).map(section).join('')}.SH EXIT STATUS
${exitCodes()}.SH FILES
${Object.entries(files)
  .map(([path, text]) => item(path, text))
  .join('')}`;
}
