import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const folder = join(import.meta.dirname, 'releases');

/** The releases that record.ts has recorded. */
export const releases: readonly string[] = readdirSync(folder);

export const releaseFile = (release: string, ...path: readonly string[]): string =>
  join(folder, release, ...path);

/** The releases whose recording has this file or folder. Earlier ones predate its format. */
export const releasesWith = (...path: readonly string[]): string[] =>
  releases.filter((release) => existsSync(releaseFile(release, ...path)));
