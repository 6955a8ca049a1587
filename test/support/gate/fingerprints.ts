import { execFileSync } from 'node:child_process';
import { isWorded, logicOf } from './logic.ts';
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
  page
    .match(/^##+ .*|^```(?:yaml|haproxy|nginx|sql|php|python|ruby|js\n|sh\n# on )[\s\S]*?^```/gm)
    ?.join('\n') ?? '';

const filesOf = (tree: string): { mode: string; blob: string; path: string }[] =>
  [...git('ls-tree', '-rz', tree).matchAll(/(\d+) \w+ (\w+)\t([^\0]+)\0/g)].map(
    ([, mode = '', blob = '', path = '']) => ({ mode, blob, path }),
  );

/** The product's files, byte for byte. */
export const productOf = (tree: string): object => filesOf(tree).filter(({ path }) => isProduct(path));

/** The text of each blob, from one process. */
function textsOf(blobs: readonly string[]): Map<string, string> {
  const separator = '\u0001';
  const input = blobs.map((blob) => `${blob}\n`).join('');
  const out = execFileSync('git', ['cat-file', `--batch=${separator}`], {
    input,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  return new Map(
    out
      .split(separator)
      .slice(1)
      .map((text, index) => [blobs[index] ?? '', text]),
  );
}

/** `npm test` compares the golden files, and the catalogue that is generated from the reasons counts in their place. */
const isProse = (path: string): boolean =>
  /^docs\/|\.md$|^reconcilers\/reasons\/.*\.yaml$|^test\/controller\/commands\/cli\/golden\//.test(path);

export function fingerprintsOf(tree: string): Fingerprints {
  const prints = new Map<string, string>();
  const files = filesOf(tree);
  const worded = textsOf(files.filter(({ path }) => isWorded(path)).map(({ blob }) => blob));
  for (const { mode, blob, path } of files) {
    if (path === table) {
      for (const { name, command } of parseStages(git('cat-file', 'blob', blob)))
        prints.set(commandOf(name), command);
    } else if (/^docs\/[^/]+\.md$/.test(path)) prints.set(path, blocksIn(git('cat-file', 'blob', blob)));
    else if (isWorded(path)) prints.set(path, `logic ${logicOf(worded.get(blob) ?? '')}`);
    else if (!isProse(path)) prints.set(path, `${mode} ${blob}`);
  }
  return new Map([...prints].filter(([, print]) => print !== ''));
}
