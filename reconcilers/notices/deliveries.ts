import type { FailingSink, Notice } from '../../crd/notice-status.ts';
import { kindOf, type SinkSpec, sinkNames } from '../../crd/spec/notify-spec.ts';
import type { Status } from '../../crd/status.ts';
import { isoTime } from '../facts/iso-time.ts';
import type { SinkReport } from '../facts/observation.ts';
import type { Situation } from '../facts/situation.ts';

/** A message that a sink still refuses after this long (ms) is given up. */
export const longestTryMs = 86_400_000;

/** Takes into the record which messages have arrived, and which sinks take none. */
export function afterDeliveries(
  { spec, status, now }: Pick<Situation, 'spec' | 'status' | 'now'>,
  sinks: Readonly<Record<string, SinkReport>> = {},
): Status {
  const { notify = [] } = spec;
  const record = status.notices;
  if (notify.length === 0 || record === undefined) return status;
  const names = sinkNames(notify);
  // Only a sink that was tried is given up: after a long outage of the controller, all messages are old.
  const isGivenUp = (name: string, { time }: Notice): boolean =>
    sinks[name]?.failing !== undefined && now - Date.parse(time) > longestTryMs;
  const { outbox: sent = [], failing: failed = [], ...rest } = record;
  const due = sent.map((notice) => ({ ...notice, to: presentNames(notice.to, notify) }));
  const outbox = due.flatMap((notice) => {
    const to = notice.to.filter(
      (name) => sinks[name]?.delivered?.includes(notice.id) !== true && !isGivenUp(name, notice),
    );
    return to.length === 0 ? [] : [{ ...notice, to }];
  });
  const failing = names.flatMap((name): FailingSink[] => {
    const known = failed.find((sink) => sink.name === name);
    const lost = due.filter((notice) => notice.to.includes(name) && isGivenUp(name, notice)).length;
    return failingSink(name, { known, report: sinks[name], dropped: (known?.dropped ?? 0) + lost });
  });
  const notices = {
    ...rest,
    ...(outbox.length === 0 ? {} : { outbox }),
    ...(failing.length === 0 ? {} : { failing }),
  };
  return { ...status, notices };
}

/** What waited for a sink without a name waits for it under the name that it got. The messages of a removed sink go with it. */
function presentNames(to: readonly string[], sinks: readonly SinkSpec[]): string[] {
  const names = sinkNames(sinks);
  const present = to.flatMap((name) => {
    if (names.includes(name)) return [name];
    const [only, ...more] = sinks.filter((sink) => kindOf(sink) === name);
    return only?.name === undefined || more.length > 0 ? [] : [only.name];
  });
  return [...new Set(present)];
}

interface Failure {
  readonly known: FailingSink | undefined;
  readonly report: SinkReport | undefined;
  readonly dropped: number;
}

/** Without a report, this process has not tried it yet: what is on record still holds. */
function failingSink(name: string, { known, report, dropped }: Failure): FailingSink[] {
  const given = dropped === 0 ? {} : { dropped };
  if (report === undefined) return known === undefined ? [] : [{ ...known, ...given }];
  if (report.failing === undefined) return [];
  const { since, problem } = report.failing;
  return [{ name, since: known?.since ?? isoTime(since), problem, ...given }];
}
