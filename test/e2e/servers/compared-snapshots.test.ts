import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { compareSnapshot } from '../../../controller/adapters/backup/keys/compare-snapshot.ts';
import { FileSecrets } from '../../../controller/adapters/secrets/file-secrets.ts';
import { connectGroups } from '../../../controller/loop/connect/connect-group.ts';
import { parseFailoverGroup } from '../../../crd/parse.ts';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import { RealGroup } from './real-group.ts';

/** Restarts both servers cleanly from their AOF. A client writes to the primary before or after its first probe. */
async function rebootUnderLoad(
  group: RealGroup,
  write: readonly string[],
  when: 'before its probe' | 'after its probe',
): Promise<void> {
  const { a, b } = group;
  await group.untilGuard(true);
  await group.until('b to have its AOF', async () => {
    const states = await Promise.all(
      ['aof_rewrite_in_progress', 'aof_rewrite_scheduled'].map((name) => b.info(name)),
    );
    return states.join('') === '00';
  });
  await group.killController('SIGTERM');
  for (const node of [a, b]) await node.kill('SIGTERM');
  await a.start();
  if (when === 'after its probe') {
    const id = await a.info('master_replid');
    group.startController();
    await group.until('the restart to be recorded', ({ lineage = [] }) =>
      lineage.some(({ replicationId, restart }) => replicationId === id && restart !== undefined),
    );
  }
  await a.call('CONFIG', 'SET', 'min-replicas-to-write', fenceValues.off);
  await a.call('MSET', ...write);
  await b.start();
  if (when === 'before its probe') group.startController();
}

const spec = { redis: { config: { 'repl-diskless-sync-delay': '0' } } };

for (const hosts of [true, false])
  test(`a reboot under load leaves no snapshot ${hosts ? 'on a host, unless a key differs' : 'on the controller'}`, async (t) => {
    const group = await RealGroup.start(t, { hosts, spec, config: { all: ['appendonly yes'] } });
    await group.a.fill(200);

    await rebootUnderLoad(group, ['later', '1'], 'after its probe');
    await group.until('the snapshot to be deleted', ({ preserved, findings = [] }) => {
      assert.ok(!findings.some(({ reason }) => reason === 'DataPreserved'), 'the snapshot was reported');
      return preserved === undefined && group.log.includes('redundant snapshot deleted');
    });
    if (!hosts) return;
    await group.untilReady();

    await rebootUnderLoad(group, ['key:1', 'changed', 'key:2', 'changed'], 'before its probe');
    const { path, comparison } = await group.until('a comparison', ({ preserved }) =>
      preserved?.find((one) => one.comparison),
    );
    assert.partialDeepStrictEqual(comparison, { result: 'KeysDiffer', missingKeys: 0, changedKeys: 2 });
    assert.ok(existsSync(path));
    const { out } = await group.command('status');
    assert.match(out.replace(/\s+/g, ' '), /0 missing on the primary, 2 with another value or TTL/);

    await t.test('and a restore of its keys has it compared again, but not deleted', async () => {
      assert.equal((await group.command('restore', 'kept', '--keys', '*', '--replace')).code, 0);
      const finding = await group.until('new counts', ({ findings }) =>
        findings?.find(
          ({ reason, message }) => reason === 'DataPreserved' && /nothing to restore/.test(message),
        ),
      );
      assert.equal(finding.severity, 'info');
      assert.ok(existsSync(path));
    });
  });

test('a key that the primary has at its first probe may be a lost deletion, so the snapshot stays', async (t) => {
  const group = await RealGroup.start(t, { hosts: false, spec, config: { all: ['appendonly yes'] } });
  await group.a.fill(200);

  await rebootUnderLoad(group, ['later', '1'], 'before its probe');
  const { path, comparison } = await group.until('a comparison', ({ preserved }) =>
    preserved?.find((one) => one.comparison),
  );
  assert.partialDeepStrictEqual(comparison, { result: 'PrimaryHasMore', missingKeys: 0, changedKeys: 0 });
  assert.ok(existsSync(path));

  await t.test('also under a rebuilt controller, which knows nothing of that restart', async () => {
    await group.killController();
    await rm(join(group.folder, 'group.status.json'));
    await group.a.call('DEL', 'later');
    group.startController();
    const found = await group.until('a new comparison', ({ preserved }) => preserved?.[0]?.comparison);
    assert.equal(found.result, 'PrimaryHasMore');
    assert.ok(existsSync(path));
  });
});

/** Saves the primary after `before`, and compares that file with it after `after`. */
async function comparer(t: TestContext) {
  const group = await RealGroup.withoutController(t, { hosts: true });
  const { a } = group;
  const secrets = new FileSecrets({ folder: group.folder, env: {} });
  const parsed = parseFailoverGroup(await readFile(group.file, 'utf8'), group.file);
  assert.ok(parsed.ok);
  const nodes = await connectGroups({ secrets, commandTimeoutMs: 5_000, connectionPrefix: 'test' })(
    parsed.group,
    {},
  );
  t.after(() => {
    for (const { redis, host } of nodes) for (const port of [redis, host]) port?.close();
    secrets.close();
  });
  const path = join(group.folder, 'snapshot.rdb');
  const save = async (): Promise<void> => {
    await a.untilNothingIsSaved();
    await a.call('SAVE');
    await writeFile(path, await readFile(join(group.folder, 'redis-a', 'dump.rdb')));
  };
  const compare = async (primaryRunId?: string) =>
    compareSnapshot(nodes[0] ?? assert.fail('no node'), {
      snapshot: { node: 'a', path, bytes: 1, epoch: 1 },
      nodes,
      primaryRunId: primaryRunId ?? (await a.info('run_id')) ?? '',
      signal: t.signal,
    });
  await group.b.untilLinked();
  return { a, path, save, compare };
}

test('a comparison counts values, TTLs and libraries, and proves nothing from a doubtful source', async (t) => {
  const { a, path, save, compare } = await comparer(t);
  const members = Array.from({ length: 20_000 }, (_, index) => `member:${index}`);
  await a.call('MSET', 'gone', '1', 'changed', '1', 'volatile', '1');
  await a.call('SADD', 'set', ...members);
  await a.call('SET', 'brief', '1', 'PX', 300);
  await save();
  await a.call('DEL', 'set');
  await a.call('SADD', 'set', ...members.reverse());
  while ((await a.call('EXISTS', 'brief')) === 1);
  const equal = { missingKeys: 0, changedKeys: 0, hasOtherFunctions: false, isIncomplete: false };
  assert.partialDeepStrictEqual(await compare(), { ...equal, hasPrimaryMore: false });
  await assert.rejects(compare('another process'), /restarted/);

  await a.call('RENAME', 'gone', 'new');
  await a.call('SET', 'changed', '2');
  await a.call('EXPIRE', 'volatile', 1_000);
  await a.call('SREM', 'set', 'member:19999');
  assert.partialDeepStrictEqual(await compare(), { missingKeys: 1, changedKeys: 3, hasPrimaryMore: true });

  if (!(await a.info('redis_version'))?.startsWith('6.')) {
    const library = (result: number) =>
      `#!lua name=lib\nredis.register_function('f', function() return ${result} end)`;
    await a.call('FUNCTION', 'LOAD', library(1));
    await save();
    assert.partialDeepStrictEqual(await compare(), equal);
    await a.call('FUNCTION', 'LOAD', 'REPLACE', library(2));
    assert.partialDeepStrictEqual(await compare(), { ...equal, hasOtherFunctions: true });
  }

  await a.call('CONFIG', 'SET', 'rdbcompression', 'no');
  await a.call('SETRANGE', 'huge', 17 * 1024 * 1024, 'x');
  await save();
  assert.partialDeepStrictEqual(await compare(), { ...equal, isIncomplete: true });

  await writeFile(path, (await readFile(path)).subarray(0, 1_000));
  await assert.rejects(compare(), /damaged/);
});
