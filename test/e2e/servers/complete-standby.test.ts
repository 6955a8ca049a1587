import assert from 'node:assert/strict';
import { appendFile, mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { RealGroup } from './real-group.ts';

test('a switchover leaves a primary that cannot save, though the link has dropped', async (t) => {
  const group = await RealGroup.start(t, { config: { all: ['save 3600 1'] } });
  const { a, b } = group;
  await a.fill(100);
  const snapshot = join(a.directory, 'dump.rdb');
  await rm(snapshot, { force: true });
  await mkdir(snapshot);
  await a.withClient(async (client) => {
    await client.bgsave();
    await group.until('the save to fail', async () => /bgsave_status:err/.test(await client.info()));
    await client.call('CLIENT', 'KILL', 'TYPE', 'replica');
  });
  const { code, err } = await group.command('switchover', 'b');
  assert.equal(code, 0, err);
  assert.equal(await b.call('SET', 'after', 1), 'OK');
  assert.equal(await b.keys(), 101);
});

test('a controller that has just started does not wait for a primary that loads for minutes', async (t) => {
  const spec = { failover: { blockedAfterSeconds: 2 } };
  const group = await RealGroup.start(t, { config: { a: ['appendonly yes'] }, spec });
  const { a, b } = group;
  await a.fill(100);
  await group.killController();
  await a.kill();
  // Redis answers after every 1,000 commands that it loads. A delay of -10 sleeps after one in ten.
  await appendFile(await a.appendOnlyFile(), '*2\r\n$3\r\nDEL\r\n$1\r\nx\r\n'.repeat(3_000_000));
  a.spawn(['--key-load-delay', '-10']);
  group.startController();
  await group.untilPrimary(b);
  assert.equal((await group.status()).lastTransition?.cause, 'PrimaryLoading');
  assert.equal(await b.keys(), 100);
});
