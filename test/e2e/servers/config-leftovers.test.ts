import assert from 'node:assert/strict';
import { chmod, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { DoctorFinding } from '../../../reconcilers/doctor/doctor-finding.ts';
import type { Examination } from '../../../reconcilers/doctor/examine.ts';
import { RedisStage, type RedisStageOptions } from '../../support/redis/redis-stage.ts';

async function staged(t: TestContext, options: RedisStageOptions): Promise<RedisStage> {
  const stage = new RedisStage(options);
  t.after(() => stage.stop());
  await stage.startServers();
  stage.writeGroup();
  return stage;
}

async function doctor(stage: RedisStage): Promise<{ ailments: string; notes: string }> {
  const { out } = await stage.command('doctor', '--json');
  assert.doesNotMatch(out, /s3cret/);
  const { ailments, notes }: Examination = JSON.parse(out.trim().split('\n').at(-1) ?? '');
  const text = (list: readonly DoctorFinding[]) =>
    list
      .filter(({ subject }) => /Overridden|ConfigFileRe/.test(subject))
      .map(({ urgency, message }) => `${urgency} ${message}`)
      .join('\n');
  return { ailments: text(ailments), notes: text(notes) };
}

const prepend = async (file: string, line: string) => writeFile(file, `${line}\n${await readFile(file)}`);

for (const hosts of [true, false])
  test(`doctor names the line that leaves Redis open, ${hosts ? 'with' : 'without'} a host`, async (t) => {
    const stage = await staged(t, { hosts, server: { password: '' } });
    await stage.a.call('CONFIG', 'REWRITE');
    const before = await doctor(stage);
    assert.equal(before.ailments, '');
    assert.match(
      before.notes,
      hosts ? /would ignore a new requirepass/ : /requirepass.*include.*644.*symlink/,
    );
    await prepend(stage.a.configFile, 'requirepass s3cret');
    await stage.a.restart();
    stage.writeFile('password', 's3cret');
    stage.writeGroup({ redis: { auth: { passwordFrom: { file: stage.passwordFile } } } });
    const { ailments } = await doctor(stage);
    assert.match(ailments, /^1 Redis on a .*'user default on nopass'.*$/);
    const lines = (await readFile(stage.a.configFile, 'utf8')).split('\n');
    const line = lines.findIndex((one) => one.startsWith('user default')) + 1;
    assert.equal(ailments.includes(`${stage.a.configFile}:${line} `), hosts);
  });

test('doctor tells a harmless copy from one that overrides an edit, and finds a readable password', async (t) => {
  const stage = await staged(t, { hosts: true, server: { password: 's3cret' } });
  const included = join(stage.folder, 'own.conf');
  await writeFile(included, 'maxmemory 1024MB\nSlave-Priority 50\n');
  await prepend(stage.a.configFile, `include ${included}`);
  await stage.a.restart();
  await stage.a.call('CONFIG', 'REWRITE');
  await chmod(stage.a.configFile, 0o644);
  const before = await doctor(stage);
  assert.equal(before.ailments, '');
  assert.match(before.notes, /repeated replica-priority .*own.conf:2/);
  await writeFile(included, 'maxmemory 2gb\n');
  for (const folder of [stage.folder, stage.a.directory]) await chmod(folder, 0o711);
  const { ailments } = await doctor(stage);
  assert.match(ailments, /^2 Redis on a ignores maxmemory in \S*own.conf:1,/m);
  assert.match(ailments, /^2 Every user of a can read the password in \S*redis.conf:5 /m);
});

test('doctor finds the config file through the unit when Redis rejects the new password', async (t) => {
  const redisUnit = { name: 'redis-server.service', settings: [] };
  const stage = await staged(t, { redisUnit });
  await stage.a.call('CONFIG', 'REWRITE');
  await writeFile(stage.a.configFile, 'requirepass s3cret\n', { flag: 'a' });
  stage.writeFile('password', 's3cret');
  assert.match((await doctor(stage)).ailments, /^2 Redis on a ignores requirepass in .*'user default'.*$/);
});
