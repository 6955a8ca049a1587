import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const file = join(import.meta.dirname, 'surface.txt');
const header = `# The public surface: the release that introduced an entry, then the entry. This list only grows.
# \`npm run generate\` adds new entries as "next"; \`node test/compat/record.ts COMMIT\` assigns them to a release.
`;

export const unreleased = 'next';

/** From each entry to the release that introduced it. */
export async function readSurfaceList(): Promise<Map<string, string>> {
  const lines = (await readFile(file, 'utf8')).matchAll(/^([^#\s]\S*) +(.+)$/gm);
  return new Map([...lines].map(([, release = '', entry = '']) => [entry, release]));
}

/** Adds entries. Nothing is ever removed, and a released entry keeps its release. */
export async function growSurfaceList(entries: readonly string[], release: string): Promise<void> {
  const list = await readSurfaceList();
  for (const entry of entries) if ((list.get(entry) ?? unreleased) === unreleased) list.set(entry, release);
  const lines = [...list.keys()].sort().map((entry) => `${list.get(entry)?.padEnd(7)} ${entry}\n`);
  await writeFile(file, header + lines.join(''));
}

/** Entries that come from running the command, not from its source. */
export const isObserved = (entry: string): boolean => /^(run|route) /.test(entry);
