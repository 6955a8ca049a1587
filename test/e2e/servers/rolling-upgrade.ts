import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RealGroup } from './real-group.ts';

/** The redis-server that replaces the one on PATH. main.ts sets it. */
const newer = process.env.UNDERSTUDY_UPGRADE_TO ?? assert.fail('run this file with: npm run test:servers');

for (const persistence of ['save 3600 1', 'appendonly yes'])
  test(`a rolling upgrade with ${persistence} keeps every key`, async (t) => {
    const group = await RealGroup.start(t, { hosts: true, config: { all: [persistence] } });
    const { a, b } = group;
    const oldVersion = await a.info('redis_version');
    await a.fill(100);

    for (const [standby, primary] of [
      [b, a],
      [a, b],
    ] as const) {
      // Redis refuses to stop while it writes its first AOF.
      await group.until(
        'the AOF rewrite',
        async () => (await standby.info('aof_rewrite_in_progress')) === '0',
      );
      await standby.kill('SIGTERM');
      await standby.start([], newer);
      await group.untilReady();
      await primary.fill(100, { prefix: primary.name });
      const { code, err } = await group.command('switchover', standby.name);
      assert.equal(code, 0, err);
      await group.untilReady();
    }

    for (const node of [a, b]) {
      assert.notEqual(await node.info('redis_version'), oldVersion);
      assert.equal(await node.keys(), 300);
    }
    const { history = [] } = await group.status();
    assert.deepEqual(
      history.map(({ kind }) => kind),
      ['Switchover', 'Switchover'],
    );
  });
