import { execFileSync } from 'node:child_process';
import { parseStages } from './stage-table.ts';

export const table = '.ci/proof.stages';

/** For each file that can decide a result, a text that changes when the file does. */
export type Fingerprints = ReadonlyMap<string, string>;

/** A stage's command counts as a file of its own, so that an edit of the table repeats only that stage. */
export const commandOf = (stage: string): string => `${table}:${stage}`;

/** What users get, and what it is built from. */
export const isProduct = (path: string): boolean =>
  !/^(test|docs|\.ci|\.github)\/|\.md$|^(\.git(ignore|attributes)|(biome|knip)\.json)$/.test(path);

const git = (...args: readonly string[]): string => execFileSync('git', args, { encoding: 'utf8' });

/** Tests run these blocks of the guides, and find them by heading. The rest of the docs is prose. */
const blocksIn = (page: string): string =>
  page.match(/^##+ .*|^```(?:yaml|haproxy|sql|php|python|ruby|js\n|sh\n# on )[\s\S]*?^```/gm)?.join('\n') ??
  '';

export function fingerprintsOf(tree: string): Fingerprints {
  const prints = new Map<string, string>();
  for (const [, mode, blob = '', path = ''] of git('ls-tree', '-rz', tree).matchAll(
    /(\d+) \w+ (\w+)\t([^\0]+)\0/g,
  )) {
    if (path === table) {
      for (const { name, command } of parseStages(git('cat-file', 'blob', blob)))
        prints.set(commandOf(name), command);
    } else if (/^docs\/[^/]+\.md$/.test(path)) prints.set(path, blocksIn(git('cat-file', 'blob', blob)));
    else if (!/^docs\/|\.md$/.test(path)) prints.set(path, `${mode} ${blob}`);
  }
  return new Map([...prints].filter(([, print]) => print !== ''));
}
