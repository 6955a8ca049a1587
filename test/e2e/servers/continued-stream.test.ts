import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { Understudy } from '../../bench/contenders/understudy.ts';
import { startDistantPair } from '../../support/redis/distant-pair.ts';
import { underHeavyWrites } from '../../support/redis/heavy-writer.ts';
import { until } from '../../support/redis/until.ts';

for (const [name, config] of [
  ['whose backlog is small', []],
  ['without the memory for a larger backlog', ['maxmemory 9mb']],
] as const)
  test(`a busy primary continues the stream of a distant successor ${name}`, async (t) => {
    const pair = await startDistantPair(120, { config, settings: { 'repl-backlog-size': '1mb' } });
    const { primary, replica } = pair;
    const understudy = new Understudy();
    t.after(() => understudy.tearDown().finally(() => pair.stop()));
    await understudy.setUp(pair);
    await underHeavyWrites(pair, 10, async () => {
      await delay(2_500);
      await understudy.handOver();
      await primary.untilLinked();
    });
    assert.equal(await replica.info('sync_full'), '0');
    await until('the earlier backlog', async () => (await replica.info('repl_backlog_size')) === '1048576');
  });
