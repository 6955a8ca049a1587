import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { findStateDir } from '../../stores/file/find-state.ts';
import { knownStateDirs } from '../../stores/file/state-dir.ts';
import { statusFileOf } from '../../stores/file/status-file.ts';

/** Deletes status and requests, which a later group on the same servers would inherit. No controller may be running. */
export async function forgetState(file: string, group: string, stateDir: string | undefined): Promise<void> {
  const folder = dirname(file);
  for (const dir of [
    (await findStateDir(file, stateDir)) ?? folder,
    folder,
    ...(await knownStateDirs(folder)),
  ]) {
    const status = statusFileOf(file, dir);
    for (const path of [status, `${status}.spec`, join(dir, `.${group}.requests.json`)])
      await rm(path, { force: true });
  }
}
