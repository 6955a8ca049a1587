import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const root: string = join(import.meta.dirname, '../..');

export const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** Every Markdown file, relative to the repository's root. */
export const pages: readonly string[] = globSync(['*.md', '{docs,deploy,test}/**/*.md'], {
  cwd: root,
}).sort();

export const writtenPages: readonly string[] = pages.filter((page) => !page.startsWith('docs/reference/'));

/** A page without its code blocks, whose comments look like headings. */
export const proseOf = (page: string): string => read(page).replace(/^```.*?^```$/gms, '');
