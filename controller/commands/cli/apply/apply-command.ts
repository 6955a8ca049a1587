import type { GroupChoice } from '../../../ports/group-access.ts';
import { applyDocuments, storedDocument } from '../../access/stored-documents.ts';
import { ExitCode } from '../exit-code.ts';
import { type OutputOptions, printOutcome } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';

/** Runs `understudy apply`: stores the groups of a file or folder in the database. */
export async function applyCommand(
  terminal: Terminal,
  options: GroupChoice & OutputOptions & { readonly dryRun?: boolean },
): Promise<ExitCode> {
  const isDryRun = options.dryRun === true;
  const groups = await applyDocuments(options, isDryRun);
  return printOutcome(terminal, options, {
    code: ExitCode.done,
    text: groups.map(({ name, change }) => `${name} ${change}${isDryRun ? ' (dry run)' : ''}`).join('\n'),
    document: { outcome: isDryRun ? 'dryRun' : 'done', groups },
  });
}

/** Prints the stored document with its comments, and with the edits of `switchover` and `pause`. */
export async function exportCommand(
  terminal: Terminal,
  options: GroupChoice & OutputOptions,
): Promise<ExitCode> {
  const { group, yaml, problem } = await storedDocument(options);
  if (problem !== undefined) terminal.err(`${problem} This is this machine's copy.\n`);
  return printOutcome(terminal, options, {
    code: ExitCode.done,
    text: yaml.replace(/\n$/, ''),
    document: { group, yaml },
    isData: true,
  });
}
