import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { filesRunBy } from '../tiers/tiers.ts';
import { parseSuites, type Stage } from './stage-table.ts';

/** They decide which programs every stage runs, and in which versions. */
const tools: readonly string[] = [
  '.npmrc',
  'package.json',
  'package-lock.json',
  'deploy/bootstrap.sh',
  '.ci/suites',
];

/** In place of a folder: all the source that the stage's test code imports. */
export const imported = 'imported';

/** In place of a folder: not even --all runs the stage unless one of its inputs has changed. */
export const onlyIfChanged = 'only-if-changed';

/** Test code reads the guides through this file. */
const guideReader = 'test/e2e/lab/page-blocks.ts';

const isTestCode = (path: string): boolean => path.startsWith('test/');
const isIn = (path: string, folder: string): boolean => path === folder || path.startsWith(`${folder}/`);

/** Determines which files of a checkout each stage depends on. */
export class StageInputs {
  readonly #root: string;
  readonly #files: ReadonlySet<string>;
  readonly #scripts: Readonly<Record<string, string>>;
  readonly #suites: ReadonlyMap<string, string>;
  readonly #named = new Map<string, readonly string[]>();

  constructor(root: string, files: Iterable<string>) {
    this.#root = root;
    this.#files = new Set([...files].filter((file) => existsSync(join(root, file))));
    this.#scripts = JSON.parse(this.#read('package.json')).scripts;
    this.#suites = parseSuites(this.#read('.ci/suites'));
  }

  /** Answers for deleted files too. */
  of(stage: Stage): (path: string) => boolean {
    const listed = [...tools, ...stage.inputs.flatMap((word) => this.#expand(stage, word))];
    const isListed = (path: string): boolean => listed.some((folder) => isIn(path, folder));
    const reached = new Set([
      ...this.#startedBy(stage.command),
      ...[...this.#files].filter((file) => isTestCode(file) && isListed(file)),
    ]);
    const followsSource = stage.inputs.includes(imported);
    for (const file of reached)
      for (const named of this.#namedIn(file)) if (followsSource || isTestCode(named)) reached.add(named);
    if (reached.has(guideReader)) listed.push('docs');
    return (path) => reached.has(path) || isListed(path);
  }

  #expand({ name }: Stage, word: string): string[] {
    if (word === imported || word === onlyIfChanged) return [];
    // Braces are opened first, so that each of their names has to exist.
    const [, before = word, names = '', after = ''] = /^([^{]*)\{(.*)\}(.*)$/.exec(word) ?? [];
    return names.split(',').flatMap((one) => {
      const found = globSync(before + one + after, { cwd: this.#root });
      if (found.length === 0)
        throw new Error(`The stage ${name} lists ${before + one + after}, which does not exist.`);
      return found;
    });
  }

  #startedBy(command: string): string[] {
    const scripts = [...command.matchAll(/npm run (\S+)/g)].map(([, name = '']) => this.#scripts[name] ?? '');
    const suites = [...command.matchAll(/\.ci\/suite (\S+)/g)].map(
      ([, name = '']) => this.#suites.get(name) ?? '',
    );
    const patterns = [command, ...scripts, ...suites].join(' ').split(/[ ;]/).filter(isTestCode);
    return [...patterns, ...globSync(patterns, { cwd: this.#root }), ...filesRunBy(command)];
  }

  /** In test code every quoted path counts, which finds workers, child programs and data beside the imports. */
  #namedIn(file: string): readonly string[] {
    if (!this.#files.has(file)) return [];
    const known = this.#named.get(file);
    if (known !== undefined) return known;
    const code = this.#read(file).replaceAll(/^(?:import|export) type [^;]*;/gm, '');
    const named = [
      ...code.matchAll(isTestCode(file) ? /'([\w./-]+\.\w+)'/g : /(?:from |import\(?\s*)'(.+?)'/g),
    ].map(([, path = '']) => join(dirname(file), path));
    // A program that is started from the root of the checkout, or of its copy on a lab host.
    if (isTestCode(file)) named.push(...(code.match(/(?<=\w\/|root, ')test\/[\w./-]+\.\w+/g) ?? []));
    this.#named.set(file, named);
    return named;
  }

  #read(file: string): string {
    return readFileSync(join(this.#root, file), 'utf8');
  }
}
