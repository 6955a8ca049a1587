import assert from 'node:assert/strict';
import { chmod, chown, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { oneChunk } from '../../../../controller/adapters/backup/chunks.ts';
import { DirectoryStore } from '../../../../controller/adapters/backup/directory-store.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const skip = process.getuid?.() !== 0 && 'needs root';

for (const [name, uid, mode, isShared, folders, file] of [
  ['belongs to the service that owns the directory', 900, 0o755, true, '900:901 700', '900:901 400'],
  ['is open to a group that may write the directory', 0, 0o770, true, '0:901 770', '0:901 440'],
  ["stays private outside the spec's directory", 900, 0o770, false, '0:0 700', '0:0 400'],
] as const)
  test(`a backup made by root ${name}`, { skip }, async (t) => {
    const parent = temporaryFolder(t);
    await chown(parent, uid, 901);
    await chmod(parent, mode);
    await new DirectoryStore(join(parent, 'backups/group'), { isShared }).write('file', oneChunk('data'));
    const found = await Promise.all(
      ['backups', 'backups/group', 'backups/group/file'].map((path) => stat(join(parent, path))),
    );
    assert.deepEqual(
      found.map((one) => `${one.uid}:${one.gid} ${(one.mode & 0o777).toString(8)}`),
      [folders, folders, file],
    );
  });
