import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseProbe } from '../../../../../controller/adapters/hosts/ssh/node-probe.ts';
import { programView, unitView } from '../../../../../controller/adapters/hosts/ssh/unit-show.ts';
import { shown } from './forced-node.ts';

const view = (changes: Readonly<Record<string, string>>, uptime = 100) =>
  unitView('bot.service', shown('bot.service', changes), uptime);

const down = { ActiveState: 'inactive', SubState: 'dead', MainPID: '0', TasksCurrent: '[not set]' };

for (const [active, changes, state] of [
  ['active', {}, 'running'],
  ['reloading', {}, 'running'],
  ['activating', { SubState: 'auto-restart' }, 'starting'],
  ['deactivating', {}, 'stopping'],
  ['inactive', down, 'stopped'],
  ['failed', down, 'failed'],
  ['maintenance', {}, 'stopping'],
] as const)
  test(`a unit that systemd calls ${active} is ${state}`, () => {
    assert.equal(view({ ...changes, ActiveState: active })?.state, state);
  });

for (const load of ['not-found', 'masked', 'bad-setting', 'error'])
  test(`a unit that is ${load} is unknown when it is down, and told of while it runs`, () => {
    assert.equal(view({ ...down, LoadState: load })?.state, 'unknownUnit');
    assert.equal(view({ LoadState: load })?.state, 'running');
  });

test('the exit of a start script does not date the end of a program that outlives it', () => {
  const endedSeconds = (RemainAfterExit: string, ExecMainStatus: string) => {
    const exit = { ...down, RemainAfterExit, ExecMainStatus, ExecMainExitTimestampMonotonic: '40000000' };
    return programView('bot.service', shown('bot.service', exit), 100)?.endedSeconds;
  };
  assert.deepEqual(
    [endedSeconds('yes', '0'), endedSeconds('yes', '1'), endedSeconds('no', '0')],
    [undefined, 60, 60],
  );
});

test('a unit that left processes behind can be started only by a script that kills them first', () => {
  assert.equal(view({ ...down, TasksCurrent: '1', Leftovers: 'yes' })?.endedAs, 'stopped');
  assert.equal(view({ ...down, TasksCurrent: '1' })?.endedAs, undefined);
});

test('a unit that left processes behind is not stopped', () => {
  assert.equal(view({ ...down, LoadState: 'not-found', TasksCurrent: '2' })?.state, 'stopping');
  assert.equal(view({ ...down, TasksCurrent: '2' })?.state, 'stopping');
  assert.equal(view({ ...down, ActiveState: 'failed', TasksCurrent: '1' })?.state, 'stopping');
  assert.equal(view({ ...down, TasksCurrent: '18446744073709551615' })?.state, 'stopped');
  assert.equal(view({ ...down, TasksCurrent: '0' })?.state, 'stopped');
});

test('what starts it at boot and what restarts it is told', () => {
  const boots = ['enabled', 'enabled-runtime', 'linked', 'disabled', 'static', ''].map(
    (state) => view({ UnitFileState: state })?.enabledAtBoot,
  );
  assert.deepEqual(boots, [true, true, false, false, false, false]);
  const restarts = ['no', 'always', 'on-failure'].map(
    (restart) => view({ Restart: restart })?.restartsItself,
  );
  assert.deepEqual(restarts, [false, true, true]);
});

test('a unit that is stopping has the time that its own file gives it, and only then', () => {
  const within = (change: Readonly<Record<string, string>>) =>
    view({ ActiveState: 'deactivating', ...change })?.stopSeconds;
  assert.equal(within({ TimeoutStopUSec: '2min 30s' }), 150);
  assert.equal(within({}), 90);
  assert.equal(view({ TimeoutStopUSec: '2min 30s' })?.stopSeconds, undefined);
});

test('the type of a unit says whether it tells when it is ready, and whether it only runs once', () => {
  const typed = (Type: string, more: Readonly<Record<string, string>> = {}) => {
    const { notifiesReady, runsOnce } = view({ Type, ...more }) ?? {};
    return { notifiesReady, runsOnce };
  };
  const neither = { notifiesReady: undefined, runsOnce: undefined };
  for (const type of ['notify', 'notify-reload'])
    assert.deepEqual(typed(type), { ...neither, notifiesReady: true });
  assert.deepEqual(typed('simple'), neither);
  assert.deepEqual(typed('oneshot', { RemainAfterExit: 'no' }), { ...neither, runsOnce: true });
  assert.deepEqual(typed('oneshot', { RemainAfterExit: 'yes' }), neither);
});

test('a unit without ExecStart= is invalid, though systemd calls it a oneshot', () => {
  const { state, runsOnce } = view({ ...down, LoadState: 'bad-setting', Type: 'oneshot' }) ?? {};
  assert.deepEqual([state, runsOnce], ['unknownUnit', undefined]);
});

test('how it ended and how long ago is told, but not a time that cannot be', () => {
  const failed = { ...down, ActiveState: 'failed', Result: 'signal', NRestarts: '3' };
  const ended = view({ ...failed, ExecMainExitTimestampMonotonic: '97500000' });
  assert.deepEqual([ended?.result, ended?.restarts, ended?.endedSeconds], ['signal', 3, 2.5]);
  // The uptime of a container that started later than the machine.
  assert.equal(view({ ...failed, ExecMainExitTimestampMonotonic: '970500000' })?.endedSeconds, undefined);
  assert.equal(view({ ExecMainExitTimestampMonotonic: '97500000' })?.endedSeconds, undefined);
  assert.equal(view(failed)?.endedSeconds, undefined);
});

test('the name is the one that was asked for, and half an answer is none', () => {
  assert.equal(unitView('alias.service', shown('other.service'), 1)?.name, 'alias.service');
  assert.equal(unitView('bot.service', ['Id=bot.service', 'LoadState=loaded'], 1), undefined);
  assert.equal(unitView('bot.service', [], 1), undefined);
});

test("the last exit comes from the node's record, or else from systemd while it still knows", () => {
  const times = (prefix: string) => ({
    [`${prefix}ExecMainStartTimestampMonotonic`]: '90000000',
    [`${prefix}ExecMainExitTimestampMonotonic`]: '97500000',
  });
  const recorded = { ...times('Last'), LastResult: 'exit-code', LastJob: '' };
  assert.deepEqual(view(recorded)?.lastExit, { result: 'exit-code', ranSeconds: 7.5, isOwn: true });
  assert.equal(view({ ...recorded, LastJob: '810' })?.lastExit?.isOwn, false);
  assert.deepEqual(view({ ...down, ...times('') })?.lastExit, { result: 'success', ranSeconds: 7.5 });
  assert.equal(view({ NRestarts: '2' })?.lastExit, undefined);
});

test('a program whose start waits for another unit is starting, and has not ended again', () => {
  const waiting = { ...down, Job: '812', ExecMainExitTimestampMonotonic: '90000000' };
  const observation = parseProbe(
    [
      ...['uptime 100', 'epoch 1', `boot ${'0'.repeat(36)}`, 'lease absent'],
      ...['unit 0', ...shown('redis.service', waiting), 'unit 1', ...shown('bot.service', waiting)],
      ...['unit 2', ...shown('idle.service', { ...waiting, Job: '' })],
    ],
    ['redis.service', 'bot.service', 'idle.service'],
  );
  const [bot, idle] = observation?.units ?? [];
  assert.deepEqual([bot?.state, bot?.isQueued, bot?.endedSeconds], ['starting', true, undefined]);
  assert.deepEqual([idle?.state, observation?.redisUnit?.state], ['stopped', 'stopped']);
});

test('a queued stop is no start', () => {
  const names = ['redis.service', 'bot.service', 'understudy-address-10.92.3.30.service'];
  const blocks = names.flatMap((name, at) => [`unit ${at}`, ...shown(name, { ...down, Job: `81${at}` })]);
  const facts = ['uptime 100', 'epoch 1', `boot ${'0'.repeat(36)}`, 'lease absent'];
  const states = (...more: string[]) =>
    parseProbe([...facts, ...blocks, ...more], names)?.units.map(({ state }) => state);
  assert.deepEqual(states('queued-stops 81 811'), ['stopped', 'starting']);
  assert.deepEqual(states('leaving waits', 'queued-stops'), ['starting', 'starting']);
  assert.deepEqual(states(), ['starting', 'starting']);
});
