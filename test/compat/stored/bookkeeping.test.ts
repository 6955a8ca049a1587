import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { releaseFile, releasesWith } from '../releases.ts';
import { assertStatusOpensWhole } from './whole-status.ts';

for (const release of releasesWith('bookkeeping'))
  test(`every part of the status.internal of ${release} opens whole`, async (t) => {
    const folder = temporaryFolder(t);
    cpSync(releaseFile(release, 'bookkeeping'), folder, { recursive: true });
    await assertStatusOpensWhole({ path: (name) => join(folder, name) });
  });
