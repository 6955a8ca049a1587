import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { RealGroup } from './real-group.ts';

const fill = "for i = 1, 2000 do redis.call('set', 'key:' .. i, string.rep('x', 10000)) end";
const specWith = (maxmemory: string, more: object = {}) => ({
  redis: { config: { maxmemory, 'maxmemory-policy': 'allkeys-lru' } },
  ...more,
});

test('a limit that was raised by hand keeps the keys, until the spec is edited', async (t) => {
  const group = await RealGroup.start(t, { spec: specWith('10mb') });
  const { a, b } = group;
  const keys = () => Promise.all([a, b].map((node) => node.call('DBSIZE')));
  const pausedWith = (maxmemory: string) => {
    group.writeGroup(specWith(maxmemory, { paused: true }));
    return group.untilCondition('Paused', 'Paused');
  };
  await pausedWith('10mb');
  for (const node of [b, a]) await node.call('CONFIG', 'SET', 'maxmemory', '100mb');
  await a.call('EVAL', fill, 0);
  await group.untilStatus(
    'both limits are reported',
    ({ findings = [] }) => findings.filter(({ reason }) => reason === 'SettingWithheld').length === 2,
  );
  group.writeGroup(specWith('10mb'));
  await group.until('the next start has the raised limit', async () => {
    const files = await Promise.all([a, b].map(({ configFile }) => readFile(configFile, 'utf8')));
    return files.every((text) => /^maxmemory 100mb$/m.test(text));
  });

  await group.killController();
  await group.startController().line('its start', ({ msg }) => msg === 'started');
  await group.untilReady();
  const moved = await group.command('switchover', 'b');
  assert.equal(moved.code, 0, moved.out + moved.err);
  await group.untilReady();
  assert.deepEqual(await keys(), [2000, 2000]);
  await b.kill();
  await group.untilPrimary(a);
  assert.equal(await a.call('DBSIZE'), 2000);

  await pausedWith('12mb');
  const { out } = await group.command('plan');
  assert.match(out.replace(/\s+/g, ' '), /Cost: With maxmemory "12mb", Redis on a would .* evict keys/);
  group.writeGroup(specWith('12mb', { primary: 'a' }));
  await group.until('the edit is applied', async () => (await a.info('maxmemory')) === String(12 * 2 ** 20));
});
