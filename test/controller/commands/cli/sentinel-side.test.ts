import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { sentinelSide } from '../../../../controller/commands/daemon/sentinel-side.ts';
import { Directory } from '../../../../controller/serve/clients/directory.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

test('an empty file is no password: anybody could log in, and move the primary', async (context) => {
  const folder = temporaryFolder(context);
  const file = join(folder, 'password');
  await writeFile(file, '\n');
  const directory = new Directory({ store: { keys: () => [], get: () => undefined } });
  const options = { directory, failover: async () => undefined, warn: () => undefined };
  const side = sentinelSide({ sentinel: '127.0.0.1:0', sentinelPasswordFrom: file }, options);
  context.after(() => side.close());
  await assert.rejects(side.open(), /is empty\. .*openssl rand -hex 32$/);
});
