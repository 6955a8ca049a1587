import { formatProblem, problemsOf } from '../../../crd/parse.ts';
import type { Problem } from '../../../crd/problem.ts';
import { listDocuments } from '../../access/open-group.ts';
import { isInFiles } from '../../access/proposed-group.ts';
import { type ParsedFile, problemsOfFiles } from '../../git/commit-checks.ts';
import type { GroupChoice, ListedDocument } from '../../ports/group-access.ts';
import { parseUnlessStray, readGroupText } from '../../stores/file/group-text.ts';
import { ignoredIn } from '../../stores/file/ignored-groups.ts';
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
  const { problems, warnings } = isFolder
    ? await checkFolder(location, documents)
    : { problems: documents.flatMap(({ parsed }) => problemsOf(parsed)), warnings: [] };
  const document = { groups, problems, ...(warnings.length > 0 && { warnings }) };
  const end = (code: ExitCode, text: string) =>
    printOutcome(terminal, options, { code, text: [...warnings, text].join('\n'), document });
  if (problems.length > 0) return end(ExitCode.badInput, problems.map(formatProblem).join('\n'));
  if (groups.length === 0) return end(ExitCode.badInput, whenEmpty);
  return end(ExitCode.done, `${location}: valid (${groups.join(', ')}).`);
}

/** A folder may be meant for a cluster, where groups of different namespaces can share a name. */
async function checkFolder(
  folder: string,
  documents: readonly ListedDocument[],
): Promise<{ problems: Problem[]; warnings: string[] }> {
  const files = await Promise.all(documents.map(asInFolder));
  const all = problemsOfFiles(files);
  const warnings = (await ignoredIn(folder)).map(({ message }) => message);
  const namespaces = Map.groupBy(files, ({ parsed }) => parsed.ok && parsed.group.metadata.namespace);
  if ([...namespaces.values()].flatMap(problemsOfFiles).length > 0) return { problems: all, warnings };
  const outside = all.map((problem) => `Outside Kubernetes, this is refused: ${formatProblem(problem)}`);
  return { problems: [], warnings: [...warnings, ...outside] };
}

/** An invalid file may belong to another program. */
async function asInFolder({ location: file, parsed }: ListedDocument): Promise<ParsedFile> {
  const text = parsed.ok ? undefined : await readGroupText(file).catch(() => undefined);
  return { file, parsed: text === undefined ? parsed : parseUnlessStray(text, file) };
}
