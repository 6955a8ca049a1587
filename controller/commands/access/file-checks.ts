import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { type ParsedGroup, problemsOf } from '../../../crd/parse.ts';
import type { Problem } from '../../../crd/problem.ts';
import { definedTwice } from '../../adapters/stores/file/group-names.ts';
import { firstSharingRedis } from './shared-servers.ts';

export interface ParsedFile {
  readonly file: string;
  readonly parsed: ParsedGroup;
}

/**
 * Returns the files' parse errors, and groups that share a name or a Redis. Both `validate` and the controller use it.
 */
export function problemsOfFiles(files: readonly ParsedFile[]): Problem[] {
  const rivalOf = firstSharingRedis(files.flatMap(({ parsed }) => (parsed.ok ? parsed.group : [])));
  const firstFileOf = new Map<string, string>();
  const earlier = new Set<FailoverGroup>();
  const conflict = (file: string, group: FailoverGroup): string | undefined => {
    const { name } = group.metadata;
    const [first, rival] = [firstFileOf.get(name), rivalOf(group)];
    earlier.add(group);
    if (first !== undefined) return definedTwice(first, file, group);
    firstFileOf.set(name, file);
    return rival !== undefined && earlier.has(rival)
      ? `the groups ${rival.metadata.name} and ${name} have a Redis in common. Give each group its own servers.`
      : undefined;
  };
  return files.flatMap(({ file, parsed }) => {
    const message = parsed.ok ? conflict(file, parsed.group) : undefined;
    return message === undefined ? problemsOf(parsed) : { file, line: 0, column: 0, path: '', message };
  });
}
