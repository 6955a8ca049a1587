import { formatProblem, type Problem } from '../../../crd/problem.ts';
import { parseUnlessStray, readGroupText } from '../../adapters/stores/file/group-text.ts';
import { ignoredIn } from '../../adapters/stores/file/ignored-groups.ts';
import type { ListedDocument } from '../../ports/group-access.ts';
import { type ParsedFile, problemsOfFiles } from './file-checks.ts';

/** Validates a folder. Conflicts across namespaces are only warnings, since the folder may be meant for a cluster. */
export async function checkFolder(
  folder: string,
  documents: readonly ListedDocument[],
): Promise<{ problems: Problem[]; warnings: string[] }> {
  const files = await Promise.all(documents.map(reparseIfInvalid));
  const all = problemsOfFiles(files);
  const warnings = (await ignoredIn(folder)).map(({ message }) => message);
  const namespaces = Map.groupBy(files, ({ parsed }) => parsed.ok && parsed.group.metadata.namespace);
  // If each namespace is valid by itself, any problem is a name or a Redis that groups in two namespaces share.
  if ([...namespaces.values()].flatMap(problemsOfFiles).length > 0) return { problems: all, warnings };
  const clashes = all.map((problem) => `Outside Kubernetes, this is refused: ${formatProblem(problem)}`);
  return { problems: [], warnings: [...warnings, ...clashes] };
}

/** Parses an invalid file again, so that another program's YAML gets advice on excluding it, not schema errors. */
async function reparseIfInvalid({ location: file, parsed }: ListedDocument): Promise<ParsedFile> {
  const text = parsed.ok ? undefined : await readGroupText(file).catch(() => undefined);
  return { file, parsed: text === undefined ? parsed : parseUnlessStray(text, file) };
}
