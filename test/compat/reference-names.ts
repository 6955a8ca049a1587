import { execFileSync } from 'node:child_process';
import { latestRelease } from '../support/releases.ts';
import { repository } from '../support/repository.ts';

/** The generated pages of docs/reference. */
const pages: readonly string[] = ['commands', 'conditions', 'json', 'metrics', 'spec'];

export interface ReferenceName {
  /** The command of a flag or a JSON field, or else the page. */
  readonly scope: string;
  readonly name: string;
}

/** The commands, flags, fields, annotations, conditions, reasons and metrics on the pages that `read` returns. */
export const namesInReference = (read: (path: string) => string): ReferenceName[] =>
  pages.flatMap((page) => namesOnPage(page, read(`docs/reference/${page}.md`)));

export function namesOfLatestRelease(): ReferenceName[] {
  const git = (...args: readonly string[]): string =>
    execFileSync('git', args, { cwd: repository, encoding: 'utf8' });
  return namesInReference((path) =>
    git('ls-tree', latestRelease, path) === '' ? '' : git('show', `${latestRelease}:${path}`),
  );
}

/** The names of those `before` that are gone `now`, and that the changelog does not quote. */
export function goneUnsaid(
  before: readonly ReferenceName[],
  now: readonly ReferenceName[],
  changelog: string,
): string[] {
  const label = ({ scope, name }: ReferenceName): string => `${scope}: ${name}`;
  const present = new Set(now.map(label));
  return before
    .filter(({ name }) => !changelog.includes(`\`${name}\``))
    .map(label)
    .filter((one) => !present.has(one));
}

export function namesOnPage(page: string, text: string): ReferenceName[] {
  const sections = new Map(text.split(/^#+ /m).map((section) => [section.split('\n', 1)[0] ?? '', section]));
  return [...sections].flatMap(([title, section]) => {
    if (!title.startsWith('understudy ')) return namesInRows(section).map((name) => ({ scope: page, name }));
    // A command links to the flags that it shares with others.
    const shared = [...section.matchAll(/\[(\w+ flags)\]/g)].map(([, set = '']) => sections.get(set) ?? '');
    const names = [section, ...shared].flatMap(namesInRows);
    return [{ scope: page, name: title }, ...names.map((name) => ({ scope: `${page}, ${title}`, name }))];
  });
}

/** What the first cells of a table name. The placeholders of arguments and values are no names. */
const namesInRows = (section: string): string[] =>
  [...section.matchAll(/^\| (`.*?) \|/gm)]
    .flatMap(([, cell = '']) => [...cell.matchAll(/`([^`]+)`/g)])
    .flatMap(([, span = '']) => (span.startsWith('-') ? (span.match(/(?<![\w-])--?[\w-]+/g) ?? []) : span))
    .filter((name) => !/^[<[]/.test(name));
