import assert from 'node:assert/strict';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { stringify } from 'yaml';
import { usingListing } from '../../../../controller/commands/access/open-group.ts';
import { whileOpen } from '../../../../controller/ports/while-open.ts';
import { groupManifest } from '../../../support/redis/group-manifest.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

/** A folder with a file for each of these group names: 0.yaml, 1.yaml and so on. */
async function folderOf(t: TestContext, ...names: string[]): Promise<string> {
  const folder = temporaryFolder(t);
  for (const [at, name] of names.entries()) {
    const nodes = ['a', 'b'].map((node) => ({ name: node, redis: { host: `${node}${at}.invalid` } }));
    await writeFile(join(folder, `${at}.yaml`), stringify(groupManifest(name, { primary: 'a', nodes })));
  }
  return folder;
}

test('a listing opens its groups without reading their files again', async (t) => {
  const file = await folderOf(t, 'cart', 'shop');
  const location = await usingListing({ file }, async (listing) => {
    await rm(join(file, '1.yaml'));
    return whileOpen(await listing.open('shop'), async (access) => access.location);
  });
  assert.equal(location, join(file, '1.yaml'));
});

test('a listing refuses to open a group that is missing or defined twice', async (t) => {
  await usingListing({ file: await folderOf(t, 'shop', 'shop') }, async (listing) => {
    await assert.rejects(listing.open('shop'), /both define the group shop/);
    await assert.rejects(listing.open('cart'), /has no group cart/);
  });
});
