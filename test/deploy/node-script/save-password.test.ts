import assert from 'node:assert/strict';
import { chmod, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { group, verdict } from './node-stage.ts';
import { onShells } from './on-shells.ts';

const file = 'root/etc/understudy/redis-password';

onShells('save-password', (stage) => {
  const set = async (hasDatabase = true) => {
    await stage().put(file, 'previous\n');
    await chmod(join(stage().folder, file), 0o640);
    if (hasDatabase) await stage().put('root/etc/understudy/store-url', 'postgres://database\n');
    await stage().command(
      'redis-cli',
      '#!/bin/sh\nif [ "$REDISCLI_AUTH" = "new \\$one" ]; then echo PONG; else echo NOAUTH; fi\n',
    );
  };
  const save = async (password: string, name = 'redis-password') =>
    verdict(await stage().run(['save-password', group, name, '6379'], { stdin: `\n${password}\n` }));

  it('replaces the file with a password that Redis accepts, and keeps its mode', async () => {
    await set();
    assert.equal(await save('new $one'), 'done');
    assert.equal(await stage().get(file), 'new $one\n');
    assert.equal((await stat(join(stage().folder, file))).mode & 0o777, 0o640);
  });

  it('changes nothing without a password, or with one that Redis rejects', async () => {
    await set();
    assert.equal(await save(''), 'done');
    assert.match(await save('wrong'), /^refused .* does not accept/);
    assert.equal(await stage().get(file), 'previous\n');
  });

  it('writes no other file, creates none, and refuses on a node without a controller', async () => {
    await set(false);
    assert.match(await save('new $one'), /^refused .* no controller/);
    await set();
    for (const name of ['store-url', '../understudy/redis-password', 'other-password'])
      assert.match(await save('new $one', name), /^refused/, name);
    assert.equal(await stage().get(file), 'previous\n');
  });
});
