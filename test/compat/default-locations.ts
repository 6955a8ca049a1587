import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { importFrom } from '../docs/reference/extract/source-tree.ts';

/** Where the Understudy in `root` keeps the state of /etc/understudy without --state-dir, by environment variable. */
export async function defaultLocations(root: string): Promise<Record<string, object>> {
  const { createDefaultStateDir } = await importFrom<
    typeof import('../../controller/adapters/stores/file/state-dir.ts')
  >(root, 'controller/adapters/stores/file/state-dir.ts');
  const { ownCopyFile } = await importFrom<
    typeof import('../../controller/adapters/stores/postgres/saved-rows.ts')
  >(root, 'controller/adapters/stores/postgres/saved-rows.ts');
  const base = await mkdtemp(join(tmpdir(), 'understudy-locations-'));
  const { env } = process;
  const locations: Record<string, object> = {};
  try {
    for (const variable of ['XDG_STATE_HOME', 'STATE_DIRECTORY']) {
      process.env = { [variable]: base };
      locations[variable] = {
        stateDirectory: relative(base, (await createDefaultStateDir('/etc/understudy')) ?? base),
        databaseCopy: relative(base, (await ownCopyFile('/etc/understudy/database')) ?? base),
      };
    }
    return locations;
  } finally {
    process.env = env;
    await rm(base, { recursive: true });
  }
}
