import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FileSecrets } from '../../../../controller/adapters/secrets/file-secrets.ts';
import { monotonicClock } from '../../../../controller/adapters/time/monotonic-clock.ts';
import { StoreAlarm } from '../../../../controller/commands/daemon/store-alarm.ts';
import type { HostView, LeaseView, UnitState } from '../../../../reconcilers/facts/observation.ts';
import { groupView, machine, primary, settledStatus } from '../cli/view-fixture.ts';
import { webhook } from './webhook.ts';

/** The primary's host, whose watchdog has stopped the programs at some time. */
const host = (units: UnitState, state: LeaseView['state']): HostView =>
  ({ ...machine(units), lease: { state }, stoppedByWatchdogSeconds: 5 }) as HostView;

test('without a store, the sinks hear that the programs have stopped, and that they run again', async (context) => {
  const sink = await webhook(context);
  const notify = [{ afterSeconds: 0, webhook: { urlFrom: { env: 'URL' } } }];
  const { group } = groupView({ spec: { notify } }).document;
  let problem: string | undefined = 'The database is down.';
  const alarm = new StoreAlarm({
    store: { keys: () => ['g'], get: (key) => ({ key, group, status: settledStatus, version: '1' }) },
    secrets: new FileSecrets({ folder: '/', env: { URL: sink.url } }),
    clock: monotonicClock(),
    probe: () => problem,
  });
  context.after(() => alarm.stop());
  const probe = (view: HostView): void => {
    alarm.noteProbe('g', groupView({ nodes: [{ name: 'ct100', redis: primary, host: view }] }).situation);
    alarm.check();
  };
  alarm.check();
  probe(host('running', 'carryingOn'));
  probe(host('stopped', 'expired'));
  probe({ state: 'silent' });
  probe(host('stopped', 'carryingOn'));
  probe(host('running', 'carryingOn'));
  problem = undefined;
  alarm.check();
  await sink.gets(/Status can be saved again/);
  const titles = [/No failover is possible: status/, /ct100 has stopped its programs/, /run again on ct100/];
  assert.deepEqual(
    titles.map((title) => sink.count(title)),
    [1, 1, 1],
  );
});

test('a store that stays away is reminded of daily, to people who want it, at the time of the wall clock', async (context) => {
  const [chat, hook, silent] = [await webhook(context), await webhook(context), await webhook(context)];
  const notify = [
    { afterSeconds: 0, discord: { urlFrom: { env: 'CHAT' } } },
    { afterSeconds: 0, webhook: { urlFrom: { env: 'HOOK' } } },
    { afterSeconds: 0, remind: false, slack: { urlFrom: { env: 'SILENT' } } },
  ];
  const { group } = groupView({ spec: { notify } }).document;
  let now = 0;
  let problem: string | undefined = 'The database is down.';
  const alarm = new StoreAlarm({
    store: { keys: () => ['g'], get: (key) => ({ key, group, status: settledStatus, version: '1' }) },
    secrets: new FileSecrets({ folder: '/', env: { CHAT: chat.url, HOOK: hook.url, SILENT: silent.url } }),
    clock: { ...monotonicClock(), now: () => now },
    probe: () => problem,
  });
  context.after(() => alarm.stop());
  const hours = (count: number): void => {
    for (const end = now + count * 3_600_000; now < end; now += 3_600_000) alarm.check();
  };
  hours(25);
  await chat.gets(/Reminder: No failover is possible.*For 1 d: The database is down/);
  // Nothing is delivered meanwhile, so each of these replaces the one before.
  hours(24 * 30);
  problem = undefined;
  alarm.check();
  for (const sink of [chat, hook, silent]) await sink.gets(/Status can be saved again/);
  assert.equal(chat.count(/For 31 d/), 1);
  assert.ok(chat.count(/Reminder/) <= 3, 'the reminders came in a burst');
  assert.deepEqual([hook.count(/./), silent.count(/./), chat.count(/"1970-/)], [2, 2, 0]);
});
