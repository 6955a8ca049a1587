import { type ParsedGroup, problemsOf } from '../../../crd/parse.ts';
import type { Problem } from '../../../crd/problem.ts';
import { definedTwice } from '../../adapters/stores/file/group-names.ts';
import { hasSameRedis } from '../../loop/pass/retire.ts';

export interface ParsedFile {
  readonly file: string;
  readonly parsed: ParsedGroup;
}

/**
 * Returns the files' parse errors, and groups that share a name or a Redis. Both `validate` and the controller use it.
 */
export function problemsOfFiles(files: readonly ParsedFile[]): Problem[] {
  return files.flatMap((one, at) => [
    ...problemsOf(one.parsed),
    ...files
      .slice(0, at)
      .flatMap((earlier) => conflict(earlier, one) ?? [])
      .slice(0, 1)
      .map((message) => ({ file: one.file, line: 0, column: 0, path: '', message })),
  ]);
}

function conflict(first: ParsedFile, second: ParsedFile): string | undefined {
  if (!first.parsed.ok || !second.parsed.ok) return undefined;
  const [one, other] = [first.parsed.group, second.parsed.group];
  if (one.metadata.name === other.metadata.name) return definedTwice(first.file, second.file, one);
  return hasSameRedis(one, other)
    ? `the groups ${one.metadata.name} and ${other.metadata.name} have a Redis in common. Give each group its own servers.`
    : undefined;
}
