import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { attempt } from '../../../ports/error-code.ts';
import type { RoleAtStart } from '../../../ports/host.ts';

/** How deep files may include each other. */
const deepest = 8;

/** The role that Redis has when it starts with this config file; undefined when the file cannot be read. */
export function roleAtStart(file: string): RoleAtStart | undefined {
  const isReadable = linesOf(file).length > 0;
  return isReadable ? (roleIn(file) ?? { file, replicaOf: 'no one' }) : undefined;
}

/** The last `replicaof` in the order in which Redis reads its config files (config.c, loadServerConfig). */
function roleIn(file: string, depth = deepest): RoleAtStart | undefined {
  let role: RoleAtStart | undefined;
  for (const line of linesOf(file)) {
    const [key = '', ...values] = line.trim().split(/\s+/).map(unquoted);
    if (/^(replicaof|slaveof)$/i.test(key)) role = { file, replicaOf: values.join(' ') };
    if (depth === 0 || !/^include$/i.test(key)) continue;
    for (const included of matching(values[0] ?? '')) role = roleIn(included, depth - 1) ?? role;
  }
  return role;
}

const unquoted = (word: string): string => word.replace(/^"(.*)"$/, '$1');

/** The file's lines; none when it cannot be read. */
function linesOf(file: string): string[] {
  return attempt(() => readFileSync(file, 'utf8').split('\n')) ?? [];
}

/**
 * The files that an `include` matches. In practice only the file's name has wildcards. Relative paths are left out: they
 * depend on where Redis was started.
 */
function matching(pattern: string): string[] {
  if (!isAbsolute(pattern)) return [];
  if (!/[*?]/.test(pattern)) return [pattern];
  const name = basename(pattern)
    .replace(/[.+^${}()|[\]\\]/g, '\\$&')
    .replaceAll('*', '.*')
    .replaceAll('?', '.');
  const folder = dirname(pattern);
  return namesIn(folder)
    .filter((one) => new RegExp(`^${name}$`).test(one) && !one.startsWith('.'))
    .sort()
    .map((one) => join(folder, one));
}

function namesIn(folder: string): string[] {
  return attempt(() => readdirSync(folder)) ?? [];
}
