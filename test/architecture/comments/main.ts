// Wraps the source's comments at 120 columns. `--check` only names the files that need it.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../support/repository.ts';
import { sourcesOf } from '../source-files.ts';
import { wrapComments } from './wrap-comments.ts';

const columns = 120;

for (const { path, text } of ['crd', 'reconcilers', 'controller', 'deploy/release'].flatMap(sourcesOf)) {
  // Its generator owns its layout.
  if (path === 'reconcilers/reasons/catalogue.ts') continue;
  const wrapped = wrapComments(text, columns);
  if (wrapped === text) continue;
  if (process.argv.includes('--check')) {
    console.error(`${path} has a comment that is not wrapped at ${columns} columns: run npm run format`);
    process.exitCode = 1;
  } else writeFileSync(join(repository, path), wrapped);
}
