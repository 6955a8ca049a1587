import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from './repository.ts';

/** Unpacks the source of a commit into `folder`. It runs with this checkout's packages. */
export function unpackSource(commit: string, folder: string): string {
  execFileSync('sh', ['-ec', 'git -C "$0" archive "$1" | tar -xC "$2"', repository, commit, folder]);
  symlinkSync(join(repository, 'node_modules'), join(folder, 'node_modules'));
  return folder;
}
