import type { FailingSink, Notice, NoticeRecord } from '../../crd/notice-status.ts';
import type { Status } from '../../crd/status.ts';
import { isoTime } from '../facts/iso-time.ts';
import { operatorCommand } from '../facts/operator-command.ts';
import type { Situation } from '../facts/situation.ts';
import { type News, type Occurrence, occurrencesOf, type Target } from '../report/occurrences.ts';
import { recipientsOf } from './recipients.ts';
import { type Draft, troublesAfter } from './trouble-record.ts';

/** More than this many messages do not wait: the oldest go first. They are in status, which has to stay small. */
const longestOutbox = 100;
/** Longer texts are cut. */
const longestText = 1_500;

/**
 * Status with the messages that people should get because of it. They are written in the same record as what they report:
 * none is lost when the controller ends, and the next one sends them. `before`: what is on record.
 */
export function withNotices(situation: Target & Pick<Situation, 'status' | 'now'>, after: Status): Status {
  const { spec, status: before, now } = situation;
  const { notices: known = { last: 0 }, ...rest } = after;
  const { notify = [] } = spec;
  if (notify.length === 0) return after.notices === undefined ? after : rest;
  const recipients = recipientsOf(notify);
  const news = changeNotices(before, after, situation).map((one): Draft => {
    const to = recipients.filter(({ kinds }) => kinds.includes(one.kind)).map(({ name }) => name);
    return { ...one, state: 'news', to };
  });
  const statusCommand = operatorCommand(situation, 'status');
  const { troubles, drafts } = troublesAfter({ status: after, recipients, now, statusCommand });
  const fresh = [...news, ...drafts].filter(({ to }) => to.length > 0);
  const { outbox: _sent, troubles: _known, failing: _failed, ...kept } = known;
  const waiting = [...(known.outbox ?? []), ...numbered(fresh, known.last, now)];
  const outbox = waiting.slice(-longestOutbox);
  const failing = withDropped(known.failing ?? [], waiting.slice(0, -longestOutbox));
  const notices: NoticeRecord = {
    ...kept,
    last: known.last + fresh.length,
    ...(outbox.length === 0 ? {} : { outbox }),
    ...(failing.length === 0 ? {} : { failing }),
    ...(troubles.length === 0 ? {} : { troubles }),
  };
  return { ...rest, notices };
}

/** What happened between two records of status, as messages to people. */
export const changeNotices = (before: Status, after: Status, target: Target): readonly News[] =>
  Object.values<readonly Occurrence[]>(occurrencesOf(before, after))
    .flatMap((list) => list.flatMap(({ notice }) => notice ?? []))
    .map(({ advice, ...news }) => (advice ? { ...news, text: `${news.text} ${advice(target)}` } : news));

/** Whoever reads that a sink fails also learns how many messages it will never get. */
const withDropped = (failing: readonly FailingSink[], dropped: readonly Notice[]): FailingSink[] =>
  failing.map((sink) => {
    const count = dropped.filter(({ to }) => to.includes(sink.name)).length;
    return count === 0 ? sink : { ...sink, dropped: (sink.dropped ?? 0) + count };
  });

function numbered(drafts: readonly Draft[], last: number, now: number): Notice[] {
  return drafts.map((draft, at) => ({
    ...draft,
    id: last + at + 1,
    text: draft.text.length > longestText ? `${draft.text.slice(0, longestText - 1)}…` : draft.text,
    time: isoTime(now),
  }));
}
