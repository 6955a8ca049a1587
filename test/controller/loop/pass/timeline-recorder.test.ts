import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TimelineRecorder } from '../../../../controller/loop/pass/timeline-recorder.ts';
import { statusSchema } from '../../../../crd/status.ts';
import type { Action, Outcome } from '../../../../reconcilers/action.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { endProcess } from '../../../support/node/server.ts';
import { done } from './groups-in-memory.ts';
import { TimelineStage } from './timeline-stage.ts';

const crash = ({ group: { world } }: TimelineStage): void => endProcess(world.get('a'), 'crashed', world.now);
const reasonsOf = (events: readonly { reason: string }[], ...wanted: string[]): string[] =>
  events.map(({ reason }) => reason).filter((reason) => wanted.includes(reason));
const failover = ['PrimaryProcessDead', 'FailoverStarted', 'FailoverCompleted'];
const unknown: Outcome = { kind: 'unknown', reason: 'OutcomeUnknown', message: 'no answer' };

test('a failover is recorded in order without a write of its own, and a new leader adds only its start', async () => {
  const stage = await TimelineStage.settled();
  stage.effects.length = 0;
  crash(stage);
  await stage.run(30);
  const path = stage.effects.slice(0, stage.effects.indexOf('startUnits'));
  assert.equal(path.filter((effect) => effect === 'write').length, 1);
  const before = stage.events;
  statusSchema.parse(stage.stored.status);
  assert.partialDeepStrictEqual(before, [
    { kind: 'observed', reason: 'PrimaryProcessDead', subject: 'a', severity: 'critical' },
    { kind: 'decided', reason: 'FailoverStarted' },
    { kind: 'done', message: 'Promote b.' },
    { kind: 'done', reason: 'FailoverCompleted' },
    { kind: 'decided', reason: 'RepairStarted' },
    { kind: 'done', message: 'Start Redis on a again.' },
  ]);
  const times = before.map(({ time }) => time);
  assert.deepEqual(times, times.toSorted());
  await stage.restart('second');
  assert.deepEqual(stage.events.slice(0, before.length), before);
  assert.match(stage.events[before.length]?.message ?? '', /^The controller second leads/);
  assert.deepEqual(reasonsOf(stage.emitted, ...failover), failover);
  await stage.run(20);
  stage.effects.length = 0;
  await stage.run(60);
  assert.deepEqual(stage.effects, []);
});

test('the last action of a repair is recorded although no change of status follows', async () => {
  const stage = await TimelineStage.settled();
  const recorder = new TimelineRecorder(undefined, () => undefined);
  await stage.group.pass();
  for (const event of stage.group.events) recorder.note(event, 0);
  await recorder.write({}, {}, { now: 0, wall: agreedWall }, async () => done);
  assert.equal(recorder.takeFlush(stage.stored, 'idle', 1), false);
  const acted = { kind: 'acted', epoch: 1, outcome: done, milliseconds: 1 } as const;
  recorder.note({ ...acted, action: { kind: 'rehearse', node: 'b', units: ['check.service'] } }, 2);
  assert.equal(recorder.takeFlush(stage.stored, 'idle', 3), false, 'a routine check is no event');
  recorder.note({ ...acted, action: { kind: 'persistRole', node: 'b' } }, 4);
  assert.equal(recorder.takeFlush(stage.stored, 'acted', 5), false);
  assert.equal(recorder.takeFlush(stage.stored, 'failed', 5), false);
  assert.equal(recorder.takeFlush(stage.stored, 'idle', 5), true);
  assert.equal(recorder.takeFlush(stage.stored, 'failed', 20_000), true);
});

test('writes that arrive without an answer record and emit each event once', async () => {
  const stage = await TimelineStage.settled();
  stage.keep = (status) => {
    // No action follows a write without an answer, so every other one gets it.
    stage.answer = stage.answer === done ? unknown : done;
    return status;
  };
  crash(stage);
  await stage.run(40);
  for (const events of [stage.events, stage.emitted]) {
    assert.deepEqual(reasonsOf(events, 'PrimaryProcessDead', 'FailoverCompleted'), [
      'PrimaryProcessDead',
      'FailoverCompleted',
    ]);
    assert.equal(events.filter(({ message }) => message === 'Promote b.').length, 1);
  }
});

test('after an outage of the store, a fault has the time at which it was seen', async () => {
  const stage = await TimelineStage.settled();
  stage.answer = { kind: 'refused', reason: 'StoreUnavailable', message: 'no room' };
  crash(stage);
  await stage.run(20);
  stage.answer = done;
  await stage.run(10);
  const story = ['PrimaryProcessDead', 'StoreUnavailable', 'FailoverStarted'];
  assert.deepEqual(reasonsOf(stage.events, ...story).slice(0, 2), story.slice(0, 2));
  const [seen = 0, , started = 0] = story.map((wanted) =>
    Date.parse(stage.events.find(({ reason }) => reason === wanted)?.time ?? ''),
  );
  assert.ok(started - seen > 15_000);
});

test('an edit is recorded with the fields that it changed', async () => {
  const stage = await TimelineStage.settled();
  const { group } = stage.stored;
  stage.change({
    group: {
      ...group,
      metadata: { ...group.metadata, generation: 2 },
      spec: { ...group.spec, paused: true },
    },
  });
  await stage.run(2);
  assert.partialDeepStrictEqual(stage.events, [{ message: 'spec.paused changed.' }, { reason: 'Paused' }]);
});

test('a timeline that an old CRD drops is written again now and then, so that an update is noticed', async () => {
  const stage = await TimelineStage.settled();
  stage.keep = ({ events: _dropped, ...rest }) => rest;
  stage.change({ unknownToCrd: 'status.events' });
  await stage.run(5);
  stage.effects.length = 0;
  await stage.run(30);
  assert.deepEqual(stage.effects, ['write', 'write', 'write']);
});

test('a failing action is reported when it begins, when it changes, and again after it was done', () => {
  const lines: string[] = [];
  const recorder = new TimelineRecorder(undefined, ({ reason }) => lines.push(reason));
  const action: Action = { kind: 'stopUnits', node: 'a', units: ['x.service'] };
  const refused = (reason: string): Outcome => ({ kind: 'refused', reason, message: 'x does not end' });
  const stuck = refused('UnitsNotProvedStopped');
  for (const outcome of [stuck, stuck, unknown, done, refused('NotLeading'), refused('Conflict'), stuck])
    recorder.note({ kind: 'acted', action, epoch: 2, outcome, milliseconds: 1 }, 0);
  assert.deepEqual(lines.splice(0), [
    'UnitsNotProvedStopped',
    'OutcomeUnknown',
    'ActionDone',
    'UnitsNotProvedStopped',
  ]);
  for (const now of [1, 2])
    recorder.note({ kind: 'leftOut', actions: [action], after: action, outcome: stuck }, now);
  assert.deepEqual(lines, ['UnitsNotProvedStopped']);
});

test('a backup that the previous controller left unfinished is one event', async () => {
  const { group } = await TimelineStage.settled();
  await group.pass();
  const decided = group.events.findLast((event) => event.kind === 'decided');
  assert.ok(decided);
  const manual = { tasks: [{ id: '1', kind: 'backup' as const }] };
  for (const status of [manual, { backups: { open: { startTime: '2026-11-23T03:00:00Z' } } }]) {
    const messages: string[] = [];
    const recorder = new TimelineRecorder(undefined, ({ message }) => messages.push(message));
    for (const now of [0, 1]) recorder.note({ ...decided, situation: { ...decided.situation, status } }, now);
    assert.equal(messages.filter((text) => text.startsWith('A backup was interrupted')).length, 1);
  }
});

test('a long freeze of the controller is one event, and a short stall is none', async () => {
  const { group } = await TimelineStage.settled();
  const messages: string[] = [];
  const recorder = new TimelineRecorder(undefined, ({ reason, message }) => {
    if (reason === 'ControllerStuck') messages.push(message);
  });
  for (const milliseconds of [0, 2_000, 40_000, 0]) {
    group.events.length = 0;
    group.suspend(milliseconds);
    await group.pass();
    for (const event of group.events) recorder.note(event, group.world.now);
  }
  assert.deepEqual(messages, [
    'The controller was frozen for 40 s, and could not have failed over meanwhile.',
  ]);
});
