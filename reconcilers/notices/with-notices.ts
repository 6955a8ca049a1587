import { commitText } from '../../crd/git-source.ts';
import { kindOf, type SinkSpec, sinkNames } from '../../crd/spec/notify-spec.ts';
import type { FailingSink, Incident, Notice } from '../../crd/status/notice-status.ts';
import type { Status } from '../../crd/status.ts';
import { withInternal } from '../facts/internal.ts';
import type { SinkReport } from '../facts/observation.ts';
import { operatorCommand } from '../facts/operator-command.ts';
import type { Situation } from '../facts/situation.ts';
import { instantOf, stamp } from '../facts/time/wall-clock.ts';
import { withFields } from '../fields.ts';
import { type News, type Occurrence, occurrencesOf, type Target } from '../report/occurrences.ts';
import type { Draft } from './alert-record.ts';
import { notificationsOf } from './incident.ts';
import { withProgramOutage } from './program-outage.ts';
import { recipientsOf } from './recipients.ts';
import { remindersOf } from './reminders.ts';

/** Upper limit for queued notifications, because status has to stay small. The oldest are dropped first. */
export const maxOutboxLength = 100;
const maxTextLength = 2_000;

/** Queues this pass's notifications in `after`. One write stores them with their events, so a crash loses none. */
export function withNotices(
  situation: Target & Pick<Situation, 'status' | 'now' | 'wall'>,
  after: Status,
): Status {
  const { spec, status: before, now, wall } = situation;
  const { notices: known = { last: 0 }, ...rest } = after;
  const { notify = [] } = spec;
  if (notify.length === 0)
    return after.notices === undefined
      ? after
      : withInternal(rest, { reminders: undefined, incident: undefined });
  const recipients = recipientsOf(notify);
  const news = changeNotices(before, after, situation);
  const statusCommand = operatorCommand(situation, 'status');
  const context = withProgramOutage({ status: after, recipients, now, wall, statusCommand });
  const { incident, troubles, drafts } = notificationsOf(news, context);
  const { reminders, drafts: repeated } = remindersOf(troubles, context);
  const newDrafts = [...drafts, ...repeated].filter(({ to }) => to.length > 0);
  const queue = [...(known.outbox ?? []), ...toNotices(newDrafts, known.last, stamp(wall, now), after)];
  const notices = withFields(known, {
    last: known.last + newDrafts.length,
    outbox: queue.slice(-maxOutboxLength),
    failing: withDropped(known.failing ?? [], queue.slice(0, -maxOutboxLength)),
    troubles: [...troubles],
    incident: incident && withFields(incident, { atLeast: undefined, cause: undefined, faults: undefined }),
  });
  const { atLeast, cause, faults } = incident ?? {};
  const details =
    atLeast || cause || faults ? withFields<Partial<Incident>>({}, { atLeast, cause, faults }) : undefined;
  return withInternal({ ...rest, notices }, { reminders, incident: details });
}

export const changeNotices = (
  before: Status,
  after: Status,
  target: Target & Pick<Situation, 'wall'>,
): readonly News[] =>
  Object.values<readonly Occurrence[]>(occurrencesOf(before, after, target.wall))
    .flatMap((list) => list.flatMap(({ notice }) => notice ?? []))
    .map(({ advice, ...news }) => (advice ? { ...news, text: `${news.text} ${advice(target)}` } : news));

/** Adds the dropped notifications to each failing sink's count, so that its finding can report them. */
const withDropped = (failing: readonly FailingSink[], dropped: readonly Notice[]): FailingSink[] =>
  failing.map((sink) => {
    const count = dropped.filter(({ to }) => to.includes(sink.name)).length;
    return count === 0 ? sink : { ...sink, dropped: (sink.dropped ?? 0) + count };
  });

function toNotices(drafts: readonly Draft[], last: number, time: string, { source }: Status): Notice[] {
  const footer = source?.commit === undefined ? '' : `\nCommit in force: ${commitText(source)}`;
  const room = maxTextLength - footer.length;
  return drafts.map((draft, at) => ({
    ...draft,
    id: last + at + 1,
    text: (draft.text.length > room ? `${draft.text.slice(0, room - 1)}…` : draft.text) + footer,
    time,
  }));
}

/** A message that a sink still refuses after this long (ms) is given up. */
export const maxRetryMs = 86_400_000;

/** Records which notifications were delivered, and which sinks are failing. */
export function afterDeliveries(
  { spec, status, now, wall }: Pick<Situation, 'spec' | 'status' | 'now' | 'wall'>,
  sinks: Readonly<Record<string, SinkReport>> = {},
): Status {
  const { notify = [] } = spec;
  const record = status.notices;
  if (notify.length === 0 || record === undefined) return status;
  const names = sinkNames(notify);
  // Old messages are dropped only if this process has failed to deliver to the sink. The controller may have been down.
  const isGivenUp = (name: string, { time }: Notice): boolean =>
    sinks[name]?.failing !== undefined && now - instantOf(wall, time) > maxRetryMs;
  const { outbox: queued = [], failing: failed = [] } = record;
  const due = queued.map((notice) => ({ ...notice, to: currentSinkNames(notice.to, notify) }));
  const outbox = due.flatMap((notice) => {
    const to = notice.to.filter(
      (name) => sinks[name]?.delivered?.includes(notice.id) !== true && !isGivenUp(name, notice),
    );
    return to.length === 0 ? [] : [{ ...notice, to }];
  });
  const failing = names.flatMap((name): FailingSink[] => {
    const known = failed.find((sink) => sink.name === name);
    const givenUpCount = due.filter((notice) => notice.to.includes(name) && isGivenUp(name, notice)).length;
    const dropped = (known?.dropped ?? 0) + givenUpCount;
    const dropCount = dropped === 0 ? {} : { dropped };
    const report = sinks[name];
    // Without a report, this process has not tried the sink yet, so the recorded failure still holds.
    if (report === undefined) return known === undefined ? [] : [{ ...known, ...dropCount }];
    if (report.failing === undefined) return [];
    const { since, problem } = report.failing;
    return [{ name, since: known?.since ?? stamp(wall, since), problem, ...dropCount }];
  });
  return { ...status, notices: withFields(record, { outbox, failing }) };
}

/** Redirects queued notifications when an unnamed sink has been given a name. Those for a removed sink are dropped. */
function currentSinkNames(to: readonly string[], sinks: readonly SinkSpec[]): string[] {
  const names = sinkNames(sinks);
  const present = to.flatMap((name) => {
    if (names.includes(name)) return [name];
    const [only, ...more] = sinks.filter((sink) => kindOf(sink) === name);
    return only?.name === undefined || more.length > 0 ? [] : [only.name];
  });
  return [...new Set(present)];
}
