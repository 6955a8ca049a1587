import { formatProblem, type ParsedGroup, problemsOf } from '../../../../crd/parse.ts';
import { nodesSharingFence } from '../../../../reconcilers/facts/power-fence.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { checkFolder } from '../../access/check-folder.ts';
import { listDocuments } from '../../access/open-group.ts';
import { isInFiles } from '../../access/proposed-group.ts';
import { ExitCode } from '../exit-code.ts';
import type { CommandOutcome } from '../outcome.ts';

/** Reports every problem of a file, folder or namespace. Connects to no node. */
export async function validateCommand(options: GroupChoice): Promise<CommandOutcome> {
  const { location, documents, whenEmpty } = await listDocuments(options);
  const groups = documents.flatMap(({ parsed }) => (parsed.ok ? [parsed.group.metadata.name] : []));
  const isFolder = isInFiles(options) && documents[0]?.location !== location;
  const { problems: invalid, warnings: folderWarnings } = isFolder
    ? await checkFolder(location, documents)
    : { problems: documents.flatMap(({ parsed }) => problemsOf(parsed)), warnings: [] };
  const cautions = documents.flatMap(({ parsed }) => (parsed.ok ? (parsed.warnings ?? []) : []));
  // A controller loads a group whose drill can never run, since it must still protect it.
  const drills = cautions.filter(({ path }) => path === 'spec.drill.kind');
  const problems = [...invalid, ...drills];
  const warnings = [
    ...cautions.filter((one) => !drills.includes(one)).map(formatProblem),
    ...documents.flatMap(({ parsed }) => fenceWarnings(parsed)),
    ...folderWarnings,
  ];
  const end = (code: ExitCode, text: string): CommandOutcome => ({
    code,
    text: [...warnings.map((one) => `Warning: ${one}`), text].join('\n'),
    document: { groups, problems, ...(warnings.length > 0 && { warnings }) },
  });
  if (problems.length > 0) return end(ExitCode.badInput, problems.map(formatProblem).join('\n'));
  if (groups.length === 0) return end(ExitCode.badInput, whenEmpty);
  return end(ExitCode.done, `${location}: valid (${groups.join(', ')}).`);
}

/** Warns of nodes with identical fences. It is no error, because earlier releases accepted such a spec. */
function fenceWarnings(parsed: ParsedGroup): string[] {
  if (!parsed.ok) return [];
  const { metadata, spec } = parsed.group;
  const names = spec.nodes.map(({ name }) => name).filter((name) => nodesSharingFence(name, spec).length > 0);
  if (names.length === 0) return [];
  return [
    `${metadata.name}: the fences of ${names.join(' and ')} are identical, so they are not used. Give each node's fence its own ID or address.`,
  ];
}
