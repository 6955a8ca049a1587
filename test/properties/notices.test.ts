import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { noticeKinds, type SinkSpec } from '../../crd/spec/notify-spec.ts';
import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import type { Notice } from '../../crd/status/notice-status.ts';
import type { Status } from '../../crd/status.ts';
import { alertsIn, isAftermath, isDisruption } from '../../reconcilers/notices/alerts.ts';
import { beginsWith, hasWhole } from '../support/notice-text.ts';
import type { WorldEvent } from '../support/world/events.ts';
import { anything, happen, healEverything } from '../support/world/events.ts';
import { answerQuestions } from '../support/world/operator.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { type Letter, SimPostman } from '../support/world/sim-postman.ts';
import { propertyRuns } from './property-runs.ts';

const urlFrom = { env: 'URL' };
const notify: SinkSpec[] = [
  { name: 'chat', slack: { urlFrom } },
  { name: 'night', on: ['ProtectionLost', 'ActionNeeded'], afterSeconds: 0, ntfy: { urlFrom } },
  { name: 'hook', afterSeconds: 5, webhook: { urlFrom } },
];

type Event = WorldEvent | { readonly kind: 'toggleSink'; readonly sink: 'chat' | 'night' };
const sinkEvent = fc.record({
  kind: fc.constant('toggleSink' as const),
  sink: fc.constantFrom('chat' as const, 'night' as const),
});
const events = fc.array(fc.oneof({ weight: 9, arbitrary: anything }, { weight: 1, arbitrary: sinkEvent }), {
  maxLength: 40,
});

async function lived(all: readonly Event[]): Promise<{ group: SimGroup; postman: SimPostman }> {
  const group = new SimGroup(['a', 'b'], 15);
  const postman = new SimPostman(group);
  group.edit({ notify });
  assert.ok(await group.settle());
  for (const event of all) {
    if (event.kind === 'toggleSink') postman.toggle(event.sink);
    else await happen(group, event);
    if (event.kind === 'killController') postman.controllerDied();
  }
  healEverything(group);
  postman.allBack();
  for (let question = 0; question < 5 && !(await group.settle(100)); question += 1) answerQuestions(group);
  return { group, postman };
}

/** Lets so many seconds pass, a pass each. */
async function rest(group: SimGroup, seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second += 1) {
    group.world.advance(1000);
    await group.pass();
  }
}

/** Each case lives through minutes after its events, so a tenth of them must do. */
const fewRuns = () => ({ ...propertyRuns(), numRuns: Math.ceil((propertyRuns().numRuns ?? 0) / 10) });

/** The first time that each letter came. */
const firsts = (letters: readonly Letter[]): readonly Letter[] =>
  letters.filter(({ number }, at) => letters.findIndex((one) => one.number === number) === at);

test('whatever happens, each sink gets every message in order, and hears of the end of all that it was told', async () => {
  await fc.assert(
    fc.property(events, async (all) => {
      const { group, postman } = await lived(all);
      await rest(group, 30);
      const { outbox, last = 0 } = group.status.notices ?? {};
      assert.equal(outbox, undefined, 'a message is still on its way');
      for (const [name, letters] of postman.arrived) {
        const once = firsts(letters);
        const numbers = once.map(({ number }) => number);
        assert.deepEqual(
          numbers,
          [...numbers].sort((a, b) => a - b),
          `${name} got them in another order`,
        );
        const open = new Set<string>();
        for (const { subject, state } of once)
          if (state === 'firing') open.add(subject);
          else if (state === 'resolved')
            assert.ok(open.delete(subject), `${name}: ${subject} ended, but never began`);
        const still = (group.status.notices?.troubles ?? []).map(({ subject }) => subject);
        assert.deepEqual(
          [...open].filter((subject) => !still.includes(subject)),
          [],
          `${name} was not told the end`,
        );
      }
      assert.equal(postman.written.size, last, 'a number was left out');
      for (const [id, to] of postman.written)
        for (const name of to)
          assert.ok(
            postman.arrived.get(name)?.some(({ number }) => number === id),
            `${name} never got ${id}`,
          );
      const before = group.statusWrites;
      await rest(group, 90);
      // A lasting problem may be reported once more, to the sinks that are notified after a minute.
      assert.ok(group.statusWrites - before <= 3, 'status is written at rest');
    }),
    fewRuns(),
  );
});

test('what heals within seconds is told to nobody', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 25 }), fc.boolean(), async (seconds, isHost) => {
      const group = new SimGroup(['a', 'b'], 15);
      const postman = new SimPostman(group);
      group.edit({ notify: notify.slice(0, 1) });
      assert.ok(await group.settle());
      group.world.cut(isHost ? '@host' : '@', 'b', true);
      await rest(group, seconds);
      healEverything(group);
      await rest(group, 60);
      assert.deepEqual([...postman.arrived], []);
    }),
    { ...propertyRuns(), numRuns: 50 },
  );
});

/** Faults that stay for a while, so that alerts fire, replace each other and end. */
const episodes = fc.array(
  fc.record({
    faults: fc.array(anything, { minLength: 1, maxLength: 4 }),
    healsFirst: fc.boolean(),
    seconds: fc.constantFrom(12, 12, 80, 200),
  }),
  { minLength: 2, maxLength: 4, size: 'max' },
);
type Episodes = typeof episodes extends fc.Arbitrary<infer All> ? All : never;

/** Calls `check` after every pass, with the notifications that this pass wrote and all earlier ones. */
async function observe(
  all: Episodes,
  check: (status: Status, now: number, fresh: readonly Notice[], sent: readonly Notice[]) => void,
  sinks: SinkSpec[] = [{ afterSeconds: 5, slack: { urlFrom } }],
): Promise<void> {
  const group = new SimGroup(['a', 'b'], 15);
  new SimPostman(group);
  group.edit({ notify: sinks });
  assert.ok(await group.settle());
  const sent: Notice[] = [];
  for (const { faults, healsFirst, seconds } of all) {
    if (healsFirst) healEverything(group);
    for (const fault of faults) if (fault.kind !== 'pass') await happen(group, fault);
    for (let second = 0; second < seconds; second += 1) {
      await rest(group, 1);
      const fresh = (group.status.notices?.outbox ?? []).filter(({ id }) => id > (sent.at(-1)?.id ?? 0));
      sent.push(...fresh);
      check(group.status, group.world.now, fresh, sent);
    }
  }
}

const isProblem = ({ severity, acknowledged }: ReportedFinding): boolean =>
  severity !== 'info' && acknowledged !== true;
const nodeOf = ({ subject }: ReportedFinding): string => subject.split('/')[0] ?? '';

/** The condition that a resolved notification with this subject declares healthy. */
const declaredHealthy: Readonly<Record<string, string>> = {
  primary: 'PrimaryAvailable',
  units: 'UnitsPlaced',
  protection: 'FailoverReady',
};

test('nothing is resolved while its finding stands, or a worse one about the same node', async () => {
  let resolved = 0;
  await fc.assert(
    fc.property(episodes, async (all) => {
      const causes = new Map<string, ReportedFinding | undefined>();
      await observe(all, ({ findings = [], conditions = [] }, _now, fresh) => {
        for (const { subject, state, text, severity } of fresh) {
          if (state === 'firing')
            causes.set(
              subject,
              findings.find(({ message }) => beginsWith(text, message) && hasWhole(text, message)),
            );
          if (state !== 'resolved') continue;
          resolved += 1;
          const cause = causes.get(subject);
          assert.ok(cause, `${subject} fired without a finding`);
          const worse = findings
            .filter((one) => isProblem(one) && nodeOf(one) === nodeOf(cause))
            .filter(
              (one) =>
                one.reason === cause.reason ||
                one.severity === 'critical' ||
                (severity === 'warning' && one.reason === 'CandidateUnreachable'),
            );
          assert.deepEqual(worse, [], `${subject} was resolved`);
          const condition = conditions.find(({ type }) => type === declaredHealthy[subject]);
          assert.equal(condition?.status ?? 'True', 'True', `${subject} was resolved`);
          if (findings.some(isProblem)) assert.doesNotMatch(text, /need not do anything/);
        }
      });
    }),
    fewRuns(),
  );
  assert.ok(resolved > 0, 'no history resolved anything');
});

test('every warning or critical finding that lasts is notified', async () => {
  // The rollback of the switchover is news, and has its own wording.
  const asNews = ['SwitchoverFailed', 'RetryingLater'];
  let lasting = 0;
  await fc.assert(
    fc.property(episodes, async (all) => {
      // A finding is notified once, though its message may change.
      const messages = new Map<string, Set<string>>();
      let seen = new Map<string, { since: number; isNotified: boolean }>();
      await observe(all, ({ findings = [], notices }, now, _fresh, sent) => {
        const latest = [...new Map(sent.map((notice) => [notice.subject, notice])).values()];
        const entries = findings.filter(isProblem).map((finding) => {
          const { reason, subject, message } = finding;
          const key = `${reason}/${subject} ${message}`;
          const { since, isNotified } = seen.get(key) ?? { since: now, isNotified: false };
          const wordings = [...(messages.get(`${reason}/${subject}`) ?? []), message];
          messages.set(`${reason}/${subject}`, new Set(wordings));
          const isSent =
            isNotified ||
            asNews.includes(reason) ||
            latest.some(
              // The summary of an incident names its snapshot.
              ({ state, text }) =>
                (state === 'firing' || reason === 'DataPreserved') &&
                wordings.some((one) => hasWhole(text, one)),
            );
          // An incident may hold its later stages back for three minutes (docs/monitoring.md#incidents).
          const isStage = isDisruption(finding) || isAftermath(finding) || finding.cause !== undefined;
          if (now - since > (isStage && notices?.incident ? 190_000 : 70_000)) {
            lasting += 1;
            assert.ok(isSent, `nobody was notified of ${key}`);
          }
          return [key, { since, isNotified: isSent }] as const;
        });
        seen = new Map(entries);
      });
    }),
    fewRuns(),
  );
  assert.ok(lasting > 0, 'no history had a lasting finding');
});

test('a webhook without a filter gets every event that a filtered one gets, and a summary only once', async () => {
  const hook = { afterSeconds: 5, webhook: { urlFrom } };
  const filtered = noticeKinds.map((kind) => ({ ...hook, name: `only-${kind.toLowerCase()}`, on: [kind] }));
  const sinks = [{ ...hook, name: 'all' }, ...filtered, { slack: { urlFrom } }];
  let compared = 0;
  const check = (_status: Status, _now: number, fresh: readonly Notice[]): void => {
    for (const notice of fresh.filter((one) => one.to.some((name) => name.startsWith('only-')))) {
      const { to, title, subject, text } = notice;
      // A summary has the kind of the first event that its sink has selected.
      const isSame = (other: Notice): boolean =>
        subject.startsWith('outage-') ? other.subject === subject && other.text === text : other === notice;
      compared += 1;
      const unfiltered = fresh.filter((other) => isSame(other) && other.to.includes('all'));
      assert.equal(unfiltered.length, 1, `"${title}" went to ${to.join(', ')}`);
    }
  };
  await fc.assert(
    fc.property(episodes, (all) => observe(all, check, sinks)),
    fewRuns(),
  );
  assert.ok(compared > 0, 'no filtered webhook got anything');
});

test('whatever stands is reminded of within its period, at most once a day, and never to a webhook', async () => {
  const [hourMs, dayMs] = [3_600_000, 86_400_000];
  const sinks = [...notify, { name: 'quiet', remind: false, slack: { urlFrom } }];
  const faults = fc.array(anything, { minLength: 1, maxLength: 4 });
  const gaps = fc.array(fc.tuple(fc.constantFrom(1, 7, 23, 30, 170, 900), fc.boolean()), { maxLength: 8 });
  let reminded = 0;
  await fc.assert(
    fc.property(faults, gaps, async (all, steps) => {
      const group = new SimGroup(['a', 'b'], 15);
      const postman = new SimPostman(group);
      group.edit({ notify: sinks });
      assert.ok(await group.settle());
      for (const fault of all) await happen(group, fault);
      await rest(group, 40);
      for (const [hours, restarts] of steps) {
        group.world.advance(hours * hourMs);
        if (restarts) group.restart();
        await rest(group, 5);
        const { findings = [], notices } = group.status;
        const letters = postman.arrived.get('chat') ?? [];
        for (const { subject, told, as } of notices?.troubles ?? []) {
          const standing = alertsIn(findings).get(subject);
          if (standing === undefined || !told?.includes('chat')) continue;
          const last = letters.findLast((one) => [subject, 'reminder'].includes(one.subject))?.at ?? 0;
          const isCritical =
            as?.severity === 'critical' && standing.some((one) => one.severity === 'critical');
          assert.ok(
            group.world.now - last < (isCritical ? 1 : 7) * dayMs + 5_000,
            `${subject} was forgotten`,
          );
        }
      }
      for (const [name, letters] of postman.arrived) {
        const times = firsts(letters).flatMap(({ subject, at }) => (subject === 'reminder' ? at : []));
        if (['hook', 'quiet'].includes(name)) assert.deepEqual(times, []);
        // The delivery follows the record by a pass.
        for (const [index, at] of times.slice(1).entries())
          assert.ok(at - (times[index] ?? 0) >= dayMs - 5_000, `${name} got two reminders in a day`);
        reminded += times.length;
      }
    }),
    fewRuns(),
  );
  assert.ok(reminded > 0, 'no history had a reminder');
});
