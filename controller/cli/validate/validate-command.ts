import { formatProblem } from '../../../crd/parse.ts';
import { listDocuments } from '../../access/open-group.ts';
import type { GroupChoice } from '../../ports/group-access.ts';
import { ExitCode } from '../exit-code.ts';
import type { OutputOptions } from '../outcome.ts';
import { printOutcome } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';

/** Reports every problem of a file, folder or namespace. Connects to no node. */
export async function validateCommand(
  terminal: Terminal,
  options: OutputOptions & GroupChoice,
): Promise<ExitCode> {
  const { location, documents, whenEmpty } = await listDocuments(options);
  const groups = documents.flatMap(({ parsed }) => (parsed.ok ? [parsed.group.metadata.name] : []));
  const problems = documents.flatMap(({ parsed }) => (parsed.ok ? [] : parsed.problems));
  const lines = problems.map(formatProblem);
  if (lines.length > 0 || groups.length === 0) {
    const text = lines.length > 0 ? lines.join('\n') : whenEmpty;
    return printOutcome(terminal, options, { code: ExitCode.badInput, text, document: { groups, problems } });
  }
  const text = `${location}: valid (${groups.join(', ')}).`;
  return printOutcome(terminal, options, { code: ExitCode.done, text, document: { groups, problems } });
}
