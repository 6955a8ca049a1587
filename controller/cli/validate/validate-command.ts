import { formatProblem, problemsOf, warningsOf } from '../../../crd/parse.ts';
import { checkFolder } from '../../access/check-folder.ts';
import { listDocuments } from '../../access/open-group.ts';
import { isInFiles } from '../../access/proposed-group.ts';
import type { GroupChoice } from '../../ports/group-access.ts';
import { ExitCode } from '../exit-code.ts';
import { type OutputOptions, printOutcome } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';

/** Reports every problem of a file, folder or namespace. Connects to no node. */
export async function validateCommand(
  terminal: Terminal,
  options: OutputOptions & GroupChoice,
): Promise<ExitCode> {
  const { location, documents, whenEmpty } = await listDocuments(options);
  const groups = documents.flatMap(({ parsed }) => (parsed.ok ? [parsed.group.metadata.name] : []));
  const isFolder = isInFiles(options) && documents[0]?.location !== location;
  const { problems, warnings: ofFolder } = isFolder
    ? await checkFolder(location, documents)
    : { problems: documents.flatMap(({ parsed }) => problemsOf(parsed)), warnings: [] };
  const warnings = [...documents.flatMap(({ parsed }) => warningsOf(parsed)), ...ofFolder];
  const document = { groups, problems, ...(warnings.length > 0 && { warnings }) };
  const end = (code: ExitCode, text: string) =>
    printOutcome(terminal, options, {
      code,
      text: [...warnings.map((one) => `Warning: ${one}`), text].join('\n'),
      document,
    });
  if (problems.length > 0) return end(ExitCode.badInput, problems.map(formatProblem).join('\n'));
  if (groups.length === 0) return end(ExitCode.badInput, whenEmpty);
  return end(ExitCode.done, `${location}: valid (${groups.join(', ')}).`);
}
