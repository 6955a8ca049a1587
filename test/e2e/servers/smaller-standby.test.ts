import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RealGroup } from './real-group.ts';

const fill = "for i = 1, 1000 do redis.call('set', 'key:' .. i, string.rep('x', 10000)) end";

for (const policy of ['allkeys-lru', 'noeviction'])
  test(`a failover raises a maxmemory that the data has outgrown, under ${policy}`, async (t) => {
    const config = { maxmemory: '5mb', 'maxmemory-policy': policy };
    const spec = { redis: { config }, failover: { stoppedGraceSeconds: 0 } };
    const group = await RealGroup.start(t, { spec });
    const { a, b } = group;
    await group.killController();
    await a.call('CONFIG', 'SET', 'maxmemory', '100mb');
    await a.call('EVAL', fill, 0);
    group.startController();
    await group.untilCondition('FailoverReady', 'CandidateTooSmall');
    await a.kill();
    await group.untilPrimary(b);
    assert.equal(await b.call('SET', 'later', 1), 'OK');
    await group.until('the end of the failover', ({ lastTransition }) => lastTransition?.to === b.name);
    await b.kill('SIGTERM');
    await b.start();
    assert.equal(await b.info('maxmemory'), String(100 * 2 ** 20));
    assert.equal(await b.info('evicted_keys'), '0');
  });
