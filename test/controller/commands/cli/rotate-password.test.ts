import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { Redis } from 'ioredis';
import { GroupStage } from './group-stage.ts';

let stage: GroupStage;
let program: Redis;

const password = async () => (await readFile(join(stage.folder, 'password'), 'utf8')).trim();
const rotate = (...args: readonly string[]) => stage.command('rotate-password', ...args);
const connect = (secret: string) =>
  new Redis({ port: stage.pair.primary.port, password: secret, connectionName: 'report' }).on(
    'error',
    () => undefined,
  );

before(async () => {
  stage = await GroupStage.start();
  await stage.runController();
});
after(async () => {
  program?.disconnect();
  await stage.stop();
});

test('a new password works at once, the former one too, and who still has it is named', async () => {
  const former = await password();
  program = connect(former);
  await program.ping();
  // CLIENT LIST counts whole seconds.
  await new Promise((resolve) => setTimeout(resolve, 1_100));
  const { code, out } = await rotate();
  assert.equal(code, 0);
  assert.match(
    out,
    /former one too until[\s\S]*standby included[\s\S]*report on 127\.0\.0\.1:\d+, connected to a/,
  );
  const present = await password();
  assert.notEqual(present, former);
  for (const secret of [present, former]) {
    const other = connect(secret);
    assert.equal(await other.ping(), 'PONG');
    other.disconnect();
  }
  assert.match((await rotate()).out, /former one too until/);
  assert.equal(await password(), present, 'a second change does not begin before the first is over');
});

test('the former password ends when nobody has it, or when that is asked for all the same', async () => {
  const refused = await rotate('--finish');
  assert.equal(refused.code, 3);
  assert.match(refused.err, /Refused: these are connected with the former password[\s\S]*report/);
  const { code, out } = await rotate('--finish', '--yes');
  assert.equal(code, 0);
  assert.match(out, /no longer accepted anywhere[\s\S]*These were refused[\s\S]*127\.0\.0\.1/);
  assert.match((await rotate('--show')).out, /No change of the password is under way/);
});
