import { basename } from 'node:path';
import { stringify } from 'yaml';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { keptEdits, type Origin, originAnnotation } from '../../../crd/git-source.ts';
import { formatProblem, warningsOf } from '../../../crd/parse.ts';
import { decodeText } from '../../../crd/yaml/encoding.ts';
import { maxBytes, tooLarge } from '../../../crd/yaml/limits.ts';
import { readYaml } from '../../../crd/yaml/yaml-source.ts';
import { isGroupFileName, parseUnlessStray } from '../../adapters/stores/file/group-text.ts';
import {
  type IgnoredGroup,
  ignoredAmong,
  searchedEndings,
} from '../../adapters/stores/file/ignored-groups.ts';
import { terminalText } from '../../ports/terminal-text.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { type ParsedFile, problemsOfFiles } from '../access/file-checks.ts';
import type { Head, Repository, TreeEntry } from './repository.ts';

export interface CommittedGroup {
  readonly group: FailoverGroup;
  readonly text: string;
  readonly origin: Origin;
  readonly warnings?: readonly string[];
}

/** Maximum number of problems in the error message. `validate` lists them all. */
const maxProblems = 3;

const invalid = (message: string): UnderstudyError => new UnderstudyError('GroupInvalid', message);

/** The error for a commit without a trusted signature. A change of the signers can resolve it without a new commit. */
export class UnsignedCommit extends UnderstudyError {}

/** Reads and validates every group of a commit. Throws UnderstudyError, with GroupInvalid if the commit is at fault. */
export async function groupsOfCommit(
  repository: Repository,
  { otherDefault: _other, ...head }: Head,
): Promise<CommittedGroup[]> {
  const { path, ...place } = repository.source.place;
  const unsigned = await repository.signatureProblem(head.commit);
  if (unsigned !== undefined)
    throw new UnsignedCommit('GroupInvalid', `It is not signed by a key of --git-signers-from: ${unsigned}.`);
  const groups: CommittedGroup[] = [];
  const files: ParsedFile[] = [];
  for (const { kind, blob, bytes, ...entry } of await filesAt(repository, head.commit, path)) {
    const file = terminalText(entry.file);
    if (kind !== 'file') throw invalid(`${file} is a ${kind}, not a regular file.`);
    if (bytes > maxBytes) throw invalid(`${file}: ${tooLarge}.`);
    const text = decodeText(await repository.read(blob));
    const parsed = parseUnlessStray(text, file);
    files.push({ file, parsed });
    if (!parsed.ok) break;
    const { group } = parsed;
    const { primary, paused } = group.spec;
    const origin = { ...place, ...head, file, blob, committed: { primary, paused } };
    groups.push({ group, text, origin, warnings: warningsOf(parsed) });
  }
  const problems = problemsOfFiles(files);
  if (problems.length > 0) throw invalid(problems.slice(0, maxProblems).map(formatProblem).join('\n'));
  return groups;
}

/** Finds FailoverGroup files under --git-path that the controller does not read, to warn of them. Never rejects. */
export async function ignoredInCommit(repository: Repository, commit: string): Promise<IgnoredGroup[]> {
  const { path = '' } = repository.source.place;
  const paths = await repository
    .search(`${commit}:${path}`, 'FailoverGroup', searchedEndings)
    .catch(() => []);
  return ignoredAmong(path, paths, async (file) => decodeText(await repository.read(`${commit}:${file}`)));
}

async function filesAt(
  repository: Repository,
  commit: string,
  path: string | undefined,
): Promise<TreeEntry[]> {
  const [named] = path === undefined ? [] : await repository.list(commit, path);
  if (named !== undefined && named.kind !== 'folder') return [named];
  const entries = await repository.list(commit, `${path ?? '.'}/`);
  return entries.filter(({ file }) => isGroupFileName(basename(file)));
}

/** Builds the YAML to store: the file from Git, its origin, and the edits by commands to `live` that still apply. */
export function storedCopy({ group, text, origin }: CommittedGroup, live: FailoverGroup | undefined): string {
  const reading = readYaml(text);
  // Use the YAML as written, since `group` also has defaults and derived units.
  const { apiVersion, kind, metadata, spec } = (reading.ok ? reading.value : group) as FailoverGroup;
  const annotations = { ...metadata.annotations, [originAnnotation]: JSON.stringify(origin) };
  const copy = {
    apiVersion,
    kind,
    metadata: { ...metadata, annotations },
    spec: { ...spec, ...(live && keptEdits(live, group)) },
  };
  const yaml = stringify(copy, { aliasDuplicateObjects: false, lineWidth: 0, compat: 'yaml-1.1' });
  return `# A copy of ${origin.file} in ${origin.url}. While the controller follows that, edit it there.\n${yaml}`;
}
