import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { redisBinary } from '../../support/redis/redis-binary.ts';
import { type GroupOptions, RealGroup } from './real-group.ts';

const isRedis6 = / v=6\./.test(String(execFileSync(redisBinary(), ['--version'])));
const skip = isRedis6 && 'Redis 6.2 does not count subcommands';

const ownUsers = 'user default on nopass allkeys allchannels allcommands\n';

const admits = async (file: string) => /^user understudy-replica-\S+ on /m.test(await readFile(file, 'utf8'));

const untilSafe = (group: RealGroup, file: string) =>
  group.until(`${file} to admit no replica`, async () => !(await admits(file)));

async function withAclFile(t: TestContext, options: GroupOptions = {}) {
  const group = await RealGroup.withoutController(t, options);
  const file = join(group.folder, 'users.acl');
  await writeFile(file, ownUsers);
  await group.a.kill();
  await group.a.start(['--aclfile', file]);
  group.startController();
  await group.untilGuard(true);
  await group.untilReady();
  const exported = `${((await group.a.call('ACL', 'LIST')) as string[]).join('\n')}\n`;
  // The load may close the connection that asked for it.
  const load = () => group.a.call('ACL', 'LOAD').catch(() => undefined);
  return { group, file, exported, load };
}

describe('admissions on disk', { concurrency: 3 }, () => {
  test("an operator's CONFIG REWRITE is undone, and a monitoring tool's CONFIG GET causes no rewrite", async (t) => {
    const group = await RealGroup.start(t, { hosts: isRedis6 });
    const { a } = group;
    await group.untilGuard(true);
    await group.killController();
    await a.call('CONFIG', 'REWRITE');
    assert.ok(await admits(a.configFile));
    group.startController();
    await untilSafe(group, a.configFile);
    await group.untilStatus('every file to be written', ({ configNotSaved }) => !configNotSaved?.length);

    // Once the second of these rewrites is undone, a whole round of checks has passed for both nodes.
    const { mtimeMs } = await stat(group.b.configFile);
    for (const _round of [1, 2]) {
      await group.b.call('CONFIG', 'GET', '*');
      await a.call('CONFIG', 'REWRITE');
      await untilSafe(group, a.configFile);
    }
    assert.equal((await stat(group.b.configFile)).mtimeMs, mtimeMs);
  });

  test('without host access, ResyncGuarded is True only if Redis counts saves', async (t) => {
    const group = await RealGroup.start(t);
    await group.untilCondition('ResyncGuarded', isRedis6 ? 'ResyncGuardUnverified' : 'ResyncGuardAvailable');
    await group.untilGuard(true);
    await group.a.call('CONFIG', 'REWRITE');
    if (isRedis6) await group.a.call('ACL', 'DELUSER', 'understudy-replica-a');
    await untilSafe(group, group.a.configFile);
  });

  test('an ACL file is overwritten after ACL SAVE, but not after a harmless ACL LOAD', {
    skip,
  }, async (t) => {
    const { group, file, load } = await withAclFile(t);
    await load();
    await group.a.call('CLIENT', 'KILL', 'TYPE', 'replica');
    await group.a.fill(200);
    assert.equal(await readFile(file, 'utf8'), ownUsers);
    await group.a.call('ACL', 'SAVE');
    await untilSafe(group, file);
  });

  test('an exported ACL LIST that Redis has loaded is saved again', { skip }, async (t) => {
    const { group, file, exported, load } = await withAclFile(t);
    await writeFile(file, exported);
    assert.ok(await admits(file));
    await load();
    await untilSafe(group, file);
  });

  test('an ACL file that Redis has not loaded is reported, and keeps its edits', async (t) => {
    const { group, file, exported } = await withAclFile(t, { hosts: true });
    await group.killController();
    await writeFile(file, exported);
    group.startController();
    const { message } = await group.untilCondition('ResyncGuarded', 'ResyncGuardBypassed');
    assert.match(message, /users\.acl on a enables.*when that Redis next starts/);
    assert.equal(await readFile(file, 'utf8'), exported);
    await writeFile(file, ownUsers);
    await group.a.restart();
    await group.untilCondition('ResyncGuarded', 'ResyncGuardAvailable');
  });

  test('an ACL file that the controller cannot save is reported', { skip }, async (t) => {
    const { group, file, exported, load } = await withAclFile(t);
    await writeFile(file, exported.replace(/^user default .*/m, '$& -acl|save'));
    await load();
    await group.untilCondition('ResyncGuarded', 'ResyncGuardBypassed');
    await writeFile(file, ownUsers);
    await load();
    await group.untilCondition('ResyncGuarded', 'ResyncGuardAvailable');
  });

  test('an emptied masterauth, with which Redis ignores its masteruser, is set again', async (t) => {
    const group = await RealGroup.start(t);
    await group.untilGuard(true);
    await group.b.call('CONFIG', 'SET', 'masterauth', '');
    await group.until('the password', async () => {
      const [, password] = (await group.b.call('CONFIG', 'GET', 'masterauth')) as string[];
      return password !== '';
    });
  });
});
