import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restoreAnnotation } from '../../../crd/annotations.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import { RequestRun } from './request-run.ts';

/** Runs a restore to its end, and returns the warning and critical notifications that it caused. */
async function alarmsOf(seed: number, atPromotion: (run: RequestRun) => Promise<void>): Promise<string[]> {
  const run = new RequestRun(seed);
  const { store, stage } = run;
  // That standing finding moves with the primary.
  store.edit({
    acknowledge: [{ reason: 'FencingMissing' }],
    notify: [{ afterSeconds: 1, slack: { urlFrom: { env: 'URL' } } }],
  });
  await run.until('a ready group', () => isTrue(store.status, 'Ready'));
  await run.wait(40_000);
  const before = store.status.notices?.last ?? 0;
  store.annotate({ [restoreAnnotation]: JSON.stringify({ time: isoTime(stage.now), backup: 'latest' }) });
  await run.until('the promotion', () => store.status.restores?.open?.step === 'Replicate');
  await atPromotion(run);
  await run.until('a result', () => store.status.restores?.last !== undefined);
  return (store.status.notices?.outbox ?? [])
    .filter(({ id, severity }) => id > before && severity !== 'info')
    .map(({ title }) => title);
}

test('a restore that proceeds pages nobody', async () => {
  for (const seed of [1, 2, 3]) assert.deepEqual(await alarmsOf(seed, async () => undefined), []);
});

test('a restore that is stuck in a paused group pages', async () => {
  const alarms = await alarmsOf(1, async (run) => {
    run.store.edit({ paused: true });
    await run.wait(40_000);
    run.store.edit({ paused: false });
  });
  assert.equal(alarms[0], 'A restore has not finished');
});
