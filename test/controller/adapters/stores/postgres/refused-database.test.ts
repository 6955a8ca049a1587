import assert from 'node:assert/strict';
import dns from 'node:dns';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Database } from '../../../../../controller/adapters/stores/postgres/database.ts';
import { freePort } from '../../../../support/redis/free-port.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';

test('a refused database whose name has two addresses is reported with an address and its port', async (t) => {
  const port = await freePort();
  const addresses = [
    { address: '127.0.0.1', family: 4 },
    { address: '::1', family: 6 },
  ];
  type Found = (error: null, found: typeof addresses) => void;
  t.mock.method(dns, 'lookup', (_name: string, _options: object, found: Found) =>
    setImmediate(found, null, addresses),
  );
  const folder = temporaryFolder(t);
  const file = join(folder, 'url');
  await writeFile(file, `postgres://user@localhost:${port}/db`, { mode: 0o600 });
  const database = new Database(file, 20_000);
  t.after(() => database.close());
  await assert.rejects(
    database.run(() => 'SELECT 1'),
    new RegExp(`connect ECONNREFUSED 127.0.0.1:${port}`),
  );
});
