// Writes the lists of file-lists.ts. `--check` only reports a stale one.
import { join } from 'node:path';
import { checkLists, staleLists } from './file-lists.ts';
import { repository, write } from './project.ts';

if (process.argv.includes('--check')) checkLists();
else for (const { file, text } of staleLists()) write(join(repository, file), text);
