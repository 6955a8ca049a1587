import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyMemory } from '../../../../reconcilers/facts/memory.ts';
import { managedSettings } from '../../../../reconcilers/plan/settings/redis-config.ts';
import { reconcile } from '../../../../reconcilers/reconcile.ts';
import { settledGroup } from '../../../support/world/sim-steps.ts';
import { withRedis } from '../../with-redis.ts';

type Pass = readonly [wanted: string | undefined, shown: string, hours?: number];

/** Each pass is that of a new controller, whose probe shows only the settings that it asks for. */
async function after(passes: readonly Pass[], name = 'hz') {
  const settled = await (await settledGroup(['a', 'b'])).situation();
  let { status } = settled;
  for (const [wanted, shown, hours = 0] of passes) {
    const redis = { ...settled.spec.redis, config: wanted === undefined ? {} : { [name]: wanted } };
    const spec = { ...settled.spec, redis };
    const config = managedSettings(spec, status).includes(name) ? { [name]: shown } : {};
    const now = settled.now + hours * 3_600_000;
    ({ status } = reconcile({
      ...withRedis(settled, { b: { config } }),
      spec,
      status,
      now,
      memory: emptyMemory,
    }));
  }
  const report = status.findings?.find(({ reason }) => reason === 'SettingLeftOver')?.message ?? '';
  return { report, settings: status.settings };
}

const removed: readonly Pass[] = [
  ['50', '10'],
  ['60', '50'],
  [undefined, '60'],
];
const nothing = { report: '', settings: undefined };

test('a setting that leaves the spec is reported with the edit that restores its first value', async () => {
  const { report } = await after([...removed, [undefined, '60', 23]]);
  assert.match(report, /^hz has left .* still "60" on b.* set spec.redis.config.hz to 10/);
});

test('a setting that was applied before status recorded it is reported too', async () => {
  assert.match(
    (
      await after([
        ['50', '50'],
        [undefined, '50'],
      ])
    ).report,
    /No earlier value is known/,
  );
});

test('the report ends with another value, after a day, or with the setting back in the spec', async () => {
  assert.deepEqual(await after([...removed, [undefined, '20']]), nothing);
  assert.deepEqual(await after([...removed, [undefined, '60', 25]]), nothing);
  const settings = [{ node: 'b', name: 'hz', previous: '10' }];
  assert.deepEqual(await after([...removed, ['60', '60']]), { report: '', settings });
});

test('a setting that never took effect is not reported', async () => {
  assert.deepEqual(
    await after([
      ['50', '10'],
      [undefined, '10'],
    ]),
    nothing,
  );
});

test('a password never reaches status', async () => {
  assert.deepEqual(await after(removed, 'tls-key-file-pass'), nothing);
});
