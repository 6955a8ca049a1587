/** Shell completion for commands, options and fixed choices. Anything else completes as a file name. */
import type { Command } from 'commander';
import { type CommandEntry, commandTree } from './command-tree.ts';

const operands = ({ command, subcommands }: CommandEntry): string[] => [
  ...subcommands.map((child) => child.name()),
  ...command.registeredArguments.flatMap(({ argChoices }) => argChoices ?? []),
];

/** Generates shell code that sets $candidates from $typed, $previous and $current. It is valid in both bash and zsh. */
function lookup(program: Command): string {
  const tree = commandTree(program);
  const cases = tree.flatMap((entry) => [
    ...entry.options
      .filter(({ required }) => required)
      .map(({ long, short, argChoices = [] }) => {
        const patterns = [long ?? [], short ?? []].flat().map((flag) => `'${entry.path}:${flag}:'*`);
        return `${patterns.join(' | ')}) candidates='${argChoices.join(' ')}' ;;`;
      }),
    `'${entry.path}:'*:-*) candidates='${entry.options.map(({ long }) => long).join(' ')}' ;;`,
    `'${entry.path}:'*) candidates='${operands(entry).join(' ')}' ;;`,
  ]);
  return `  local found=understudy word candidates=
  for word in "\${typed[@]}"; do
    case "$found $word" in
      ${tree.map(({ path }) => `'${path}'`).join(' | ')}) found="$found $word" ;;
    esac
  done
  case "$found:$previous:$current" in
    ${cases.join('\n    ')}
  esac`;
}

export const bashCompletion = (program: Command): string => `_understudy() {
  local typed=("\${COMP_WORDS[@]:1:COMP_CWORD-1}") previous=\${COMP_WORDS[COMP_CWORD-1]} current=\${COMP_WORDS[COMP_CWORD]}
${lookup(program)}
  mapfile -t COMPREPLY < <(compgen -W "$candidates" -- "$current")
}
complete -o default -F _understudy understudy
`;

export const zshCompletion = (program: Command): string => `#compdef understudy
  local typed=("\${(@)words[2,CURRENT-1]}") previous=\${words[CURRENT-1]} current=\${words[CURRENT]}
${lookup(program)}
  compadd -- \${=candidates} || _files
`;
