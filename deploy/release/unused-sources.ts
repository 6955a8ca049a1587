// Prints the files of the source folders that the image does not need, each with a zero byte, for the Dockerfile to
// delete.
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { entryPoints } from '../../controller/ports/shipped-files.ts';
import { filesIn, sourceFolders } from './file-lists.ts';

const relativeImport = /(?<=\b(?:from|import)\s*\(?\s*')\.[^']*\.ts(?=')/g;

const used = new Set<string>(Object.values(entryPoints));
for (const file of used)
  for (const target of readFileSync(file, 'utf8').match(relativeImport) ?? [])
    used.add(join(dirname(file), target));

const unused = new Set(
  sourceFolders
    .flatMap((folder) => readdirSync(folder, { recursive: true, withFileTypes: true }))
    .flatMap((entry) => (entry.isDirectory() ? [] : join(entry.parentPath, entry.name))),
).difference(used.union(new Set(filesIn('image'))));
for (const file of unused) process.stdout.write(`${file}\0`);
