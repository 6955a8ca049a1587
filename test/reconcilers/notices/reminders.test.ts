import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SinkSpec } from '../../../crd/spec/notify-spec.ts';
import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import type { Notice } from '../../../crd/status/notice-status.ts';
import type { Status } from '../../../crd/status.ts';
import { isoTime } from '../../../reconcilers/facts/iso-time.ts';
import { agreedWall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { afterDeliveries, withNotices } from '../../../reconcilers/notices/with-notices.ts';
import { decideOrSkip, type Rest } from '../../../reconcilers/rest/skip-pass.ts';
import { type SimGroup, simSpec } from '../../support/world/sim-group.ts';
import { SimPostman } from '../../support/world/sim-postman.ts';
import { runLoop, settledGroup } from '../../support/world/sim-steps.ts';

const [hourMs, dayMs] = [3_600_000, 86_400_000];
const urlFrom = { env: 'URL' };
const chat: SinkSpec = { name: 'chat', slack: { urlFrom } };

const finding = (severity: ReportedFinding['severity'], reason: string, message = `${reason}.`) => ({
  reason,
  severity,
  subject: 'b',
  message,
});
const warning = finding('warning', 'NoPersistence');
const critical = finding('critical', 'OutOfMemory');

/** A record of notifications on a clock of its own. Nobody delivers them. */
class Timeline {
  readonly wall = agreedWall;
  status: Status = {};
  now = Date.parse('2026-12-24T12:00:00Z');
  readonly spec: SimGroup['spec'];

  constructor(...notify: SinkSpec[]) {
    this.spec = { ...simSpec(['a', 'b']), notify };
  }

  /** Keeps the findings up, with a pass every hour. Returns what is sent meanwhile. */
  hours(count: number, findings: ReportedFinding[]): Notice[] {
    const last = this.status.notices?.last ?? 0;
    for (let hour = 0; hour < count; hour += 1) {
      this.status = withNotices(this, { ...this.status, findings });
      this.now += hourMs;
    }
    return (this.status.notices?.outbox ?? []).filter(({ id }) => id > last);
  }
}

const outline = (sent: readonly Notice[]): string[] =>
  sent.map(({ state, subject, to }) => `${to.join()} ${state} ${subject}`);

for (const [problem, days] of [
  [critical, 1],
  [warning, 7],
] as const)
  test(`a ${problem.severity} problem is reminded of every ${days} d, in its present words, until it ends`, () => {
    const timeline = new Timeline(chat);
    assert.equal(timeline.hours(24 * days + 1, [problem]).length, 1);
    const sent = timeline.hours(24 * days + 1, [{ ...problem, message: 'Run this.' }]);
    assert.deepEqual(outline(sent), ['chat news reminder', 'chat news reminder']);
    assert.equal(sent[1]?.severity, problem.severity);
    assert.equal(sent[1]?.text.split('\n')[0], `For ${2 * days} d 1 h (${problem.reason}, b): Run this.`);
    assert.deepEqual(outline(timeline.hours(24 * 15, [])), [`chat resolved ${problem.reason}/b`]);
    assert.equal(timeline.status.internal, undefined);
  });

test('only the sinks for people are reminded, unless they decline or filter the kind out', () => {
  const timeline = new Timeline(
    chat,
    { webhook: { urlFrom } },
    { remind: false, ntfy: { urlFrom } },
    { on: ['PrimaryChanged'], discord: { urlFrom } },
    { ping: { urlFrom, everySeconds: 60, onlyWhenReady: false } },
  );
  timeline.hours(2, [critical]);
  assert.deepEqual(outline(timeline.hours(30, [critical])), ['chat news reminder']);
});

test('a pager gets its open alert again, and no second one', () => {
  const timeline = new Timeline({ pagerduty: { routingKeyFrom: urlFrom, server: 'http://127.0.0.1' } });
  const [first, again, ...more] = timeline.hours(30, [critical]);
  assert.ok(first && again && again.id !== first.id);
  assert.deepEqual(
    [again.state, again.subject, again.alert, again.replaces, more],
    ['firing', first.subject, first.alert, undefined, []],
  );
});

test('many problems make one message a day, with the critical one first and no text cut', () => {
  const timeline = new Timeline(chat);
  const all: ReportedFinding[] = [];
  for (let at = 0; at < 12; at += 1) {
    all.push({ ...warning, subject: `node-${at}`, message: `${'x'.repeat(300)}.` });
    timeline.hours(2, all);
  }
  timeline.hours(2, [...all, critical]);
  const sent = timeline.hours(24 * 10, [...all, critical]);
  assert.equal(sent.length, 10);
  assert.match(sent[0]?.title ?? '', /, and 12 more$/);
  assert.match(sent[0]?.text ?? '', /^For 1 d 1 h \(OutOfMemory.*x\.\nAnd 8 more\. .* status\n[^…]*$/s);
});

test('a failed drill, which was only news, is reminded of', () => {
  const sent = new Timeline(chat).hours(24 * 8, [finding('warning', 'DrillFailed')]);
  assert.deepEqual(outline(sent), ['chat news reminder']);
});

test('a controller that was away for weeks sends one reminder', () => {
  const timeline = new Timeline(chat);
  timeline.hours(2, [critical]);
  timeline.now += 40 * dayMs;
  assert.deepEqual(outline(timeline.hours(24, [critical])), ['chat news reminder']);
});

test('times that lie in the future postpone no reminder', () => {
  const timeline = new Timeline(chat);
  timeline.hours(2, [critical]);
  timeline.now -= 365 * dayMs;
  assert.deepEqual(outline(timeline.hours(1, [critical])), ['chat news reminder']);
  assert.deepEqual(timeline.hours(23, [critical]), []);
});

test('an open problem without a record of reminders, as 0.4.0 or its CRD leaves it, gets them after one period', () => {
  const timeline = new Timeline(chat);
  timeline.hours(2, [critical]);
  for (let hour = 0; hour < 48; hour += 1) {
    timeline.status = { ...timeline.status, internal: undefined };
    assert.deepEqual(timeline.hours(1, [critical]), []);
  }
  assert.match(timeline.hours(24, [critical])[0]?.text ?? '', /^For 3 d 1 h /);
});

test('a sink that is down for months does not fill the outbox', () => {
  const timeline = new Timeline(chat);
  const failing = { since: timeline.now, problem: 'it is away.' };
  for (let hour = 0; hour < 24 * 90; hour += 1) {
    timeline.status = afterDeliveries(timeline, { chat: { failing } });
    timeline.hours(1, [critical]);
    assert.ok((timeline.status.notices?.outbox ?? []).length <= 2);
  }
  assert.equal(timeline.status.notices?.last, 90);
});

/** The reminders of eight days, with a new controller on each. */
async function remindersAfter(change: (group: SimGroup) => void): Promise<string[]> {
  const group = await settledGroup(['a', 'b']);
  const postman = new SimPostman(group);
  group.edit({ notify: [chat] });
  change(group);
  for (let day = 0; day <= 8; day += 1) {
    await runLoop(group, day === 0 ? 70 : 5);
    group.world.advance(dayMs);
    group.restart();
    postman.controllerDied();
  }
  const letters = postman.arrived.get('chat') ?? [];
  return letters.filter(({ subject }) => subject === 'reminder').map(({ text }) => text);
}

const annotate = (name: string, value: string) => (group: SimGroup) => {
  group.annotations[`understudy.dev/${name}`] = value;
};

for (const [reason, command, change] of [
  ['Paused', 'resume', (group: SimGroup) => group.edit({ paused: true })],
  ['UnitHeld', 'release bot-a.service', annotate('hold', 'bot-a.service')],
  ['NodeDrained', 'undrain b', annotate('drain', 'b')],
] as const) {
  test(`${reason} is reminded of after a week, across restarts, with the command that ends it`, async () => {
    const [text = '', ...more] = await remindersAfter(change);
    assert.match(text, new RegExp(`^For 7 d \\(${reason}, .*understudy ${command}`));
    assert.deepEqual(more, []);
  });

  test(`${reason} is not reminded of once it is acknowledged`, async () => {
    const sent = await remindersAfter((group) => {
      change(group);
      group.edit({ acknowledge: [{ reason }] });
    });
    assert.deepEqual(sent, []);
  });
}

test('a hold and a drain with an end are not reminded of', async () => {
  let asked: SimGroup | undefined;
  const sent = await remindersAfter((group) => {
    asked = group;
    const end = isoTime(group.world.now + 30 * dayMs);
    annotate('hold', `bot-a.service until ${end}`)(group);
    annotate('drain', `b until ${end}`)(group);
  });
  assert.deepEqual([asked?.status.heldUnits?.length, asked?.status.drainedNodes?.length], [1, 1]);
  assert.deepEqual(sent, []);
});

test('a group whose passes are skipped is reminded on time', async () => {
  const group = await settledGroup(['a', 'b']);
  new SimPostman(group);
  group.edit({ notify: [chat] });
  const deliver = group.programs;
  group.programs = () => ({ ...deliver(), findings: [{ reason: 'SettingIgnored', message: 'A typo.' }] });
  await runLoop(group, 70);
  const dueAt = Date.parse(group.status.internal?.reminders?.sinks[0]?.time ?? '') + 7 * dayMs;
  group.world.advance(dueAt - group.world.now - 90_000);
  let situation = await group.situation();
  let rest: Rest | undefined;
  let skipped = 0;
  for (let now = group.world.now; now <= dueAt; now += 1_000) {
    const decided = decideOrSkip({ ...situation, now }, rest);
    const { status, memory } = decided.decision;
    assert.equal(status.notices?.outbox?.[0]?.subject, now === dueAt ? 'reminder' : undefined);
    skipped += Number(decided.isSkipped);
    [rest, situation] = [decided.rest, { ...situation, memory }];
  }
  assert.ok(skipped > 0, 'no pass was skipped');
});

test('steps of the wall clock neither bring a reminder forward nor postpone it, and it has the present time', async () => {
  const group = await settledGroup(['a', 'b']);
  group.edit({ notify: [chat], paused: true });
  await runLoop(group, 70);
  const reminders = () =>
    (group.status.notices?.outbox ?? []).filter(({ subject }) => subject === 'reminder');
  for (const days of [365, -365, 30, -30, 8, 0, -8]) {
    assert.deepEqual(reminders(), []);
    group.clockErrorMs = days * dayMs;
    await runLoop(group, 2);
    group.world.advance(dayMs);
    await runLoop(group, 2);
  }
  const [{ text = '', time = '' } = {}, ...more] = reminders();
  assert.match(text, /^For 7 d /);
  assert.deepEqual(more, []);
  assert.equal(Math.round((Date.parse(time) - group.world.now) / dayMs), -8);
});
