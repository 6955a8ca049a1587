/**
 * Merges one failure's notifications for people into a start, updates and a summary (docs/design/status.md#incidents).
 */

import type { Incident } from '../../crd/status/notice-status.ts';
import type { Outage } from '../../crd/status/outage-status.ts';
import type { Status } from '../../crd/status.ts';
import { isPending } from '../facts/replication/snapshot-comparisons.ts';
import { openOutage } from '../facts/situation.ts';
import { type Clocks, instantOf, stamp } from '../facts/time/wall-clock.ts';
import { causeText, outageDowntime, sentences } from '../report/change-lines.ts';
import type { News } from '../report/occurrences.ts';
import { alertsAfter, type Context, calmMs, type Draft, endsWithSummary, orderOf } from './alert-record.ts';
import { alertsIn, isAftermath, isDisruption } from './alerts.ts';
import { type Alerts, forPeople, mergeAudiences, webhookAlerts } from './audiences.ts';
import { summaryOf } from './incident-summary.ts';

interface PassNotifications extends Alerts {
  readonly incident: Incident | undefined;
}

interface IncidentEvent {
  /** Repetitions of an event have the same ID. */
  readonly id: string;
  readonly title: string;
  readonly isChange: boolean;
}

const maxListed = 5;

/** Returns this pass's notifications, alert records (`troubles`) and incident. `news` are its one-time events. */
export function notificationsOf(news: readonly News[], context: Context): PassNotifications {
  const { status, recipients } = context;
  // A recovery can be the first event, if no controller saw the outage. The incident then dates from the
  // outage's start.
  const since = news.some(({ part }) => part === 'recovery') ? status.outage?.startTime : undefined;
  let incident: Incident | undefined = status.notices?.incident && {
    ...status.notices.incident,
    ...status.internal?.incident,
  };
  const drafts: Draft[] = [];
  const people = forPeople(context);
  const isPerson = (name: string): boolean => people.recipients.some((one) => one.name === name);
  // `part` is a `change` of primary, a program's hang or exit (`fault`), a stop of programs that lost Redis or their
  // lease (`consequence`), lost writes (`loss`), other news of the data (`aftermath`), or an outage's end (`recovery`).
  for (const { part, variant = '', ...one } of news) {
    const id = `${one.subject}/${variant}`;
    const subscribed = recipients.filter(({ kinds }) => kinds.includes(one.kind)).map(({ name }) => name);
    const draft: Draft = { ...one, state: 'news', to: subscribed };
    // A loss or an aftermath opens no incident. Nor does an event during a drill, which has a summary of its own.
    const standsAlone =
      incident === undefined &&
      (part === 'aftermath' || part === 'loss' || status.drills?.open !== undefined);
    if (part === undefined || standsAlone) {
      drafts.push(draft);
      continue;
    }
    const { wellSince: _healthySince, ...open } = incident ?? newIncident(context, since);
    const to = subscribed.filter((name) => !isPerson(name) || isSentNow({ part, id }, name, open, context));
    const isEvent = part === 'change' || part === 'fault' || part === 'consequence';
    const event = isEvent ? { id, title: one.title, isChange: part === 'change' } : undefined;
    incident = withDraft(open, draft, to.filter(isPerson), event, context);
    drafts.push({ ...draft, to });
  }
  incident &&= withOutages(incident, context);
  if (incident !== undefined && canClose(incident, context)) return closeIncident(incident, drafts, context);
  const { troubles, drafts: alerts } = mergeAudiences(
    alertsAfter({ ...people, incident }),
    webhookAlerts(context),
    context,
  );
  // An alert about a disruption opens an incident, or joins the open one.
  for (const alert of alerts) {
    const entry = troubles.find(({ subject, as }) => subject === alert.subject && as !== undefined);
    const [cause] = (alertsIn(status.findings ?? []).get(alert.subject) ?? []).filter(isDisruption);
    if (entry === undefined || cause === undefined) continue;
    // The summary quotes the alert that opened the incident as its cause, unless an outage supplies the cause.
    const namesCause = incident === undefined && openOutage(status) === undefined;
    const title = `The alert was "${alert.title}" (${cause.reason}, ${cause.subject})`;
    const event = namesCause ? { id: alert.subject, title, isChange: false } : undefined;
    incident ??= newIncident(context, entry.since);
    incident = withDraft(incident, alert, alert.to.filter(isPerson), event, context);
  }
  return { incident, troubles, drafts: [...drafts, ...alerts] };
}

/**
 * True while the disruption lasts. A finding that only awaits its expiry (`until`) does not delay an outage's summary.
 */
const isStillDisrupted = (status: Status, { outages }: Pick<Incident, 'outages'>): boolean =>
  status.transition !== undefined ||
  openOutage(status) !== undefined ||
  (status.preserved ?? []).some(isPending) ||
  (status.findings ?? []).some(
    (one) => isDisruption(one) && (one.until === undefined || outages.length === 0),
  );

/** An incident ends after `calmMs` of health, or three times that if one of its alerts is not yet clear for as long. */
function canClose({ wellSince }: Incident, { status, now, wall }: Context): boolean {
  const isHealthyFor = (since: string | undefined, ms: number): boolean =>
    since !== undefined && now - instantOf(wall, since) >= ms;
  const alerts = (status.notices?.troubles ?? []).filter(({ ofIncident }) => ofIncident);
  return isHealthyFor(
    wellSince,
    alerts.every((one) => isHealthyFor(one.wellSince, calmMs)) ? calmMs : 3 * calmMs,
  );
}

const causeOf = ({ cause: reason, node }: Outage): Incident['cause'] => ({ reason, ...(node && { node }) });

/** Opens an incident, dated from the outage or change that led to its first notification. */
function newIncident({ status, now, wall }: Context, since = stamp(wall, now)): Incident {
  const [outage, last] = [openOutage(status), status.lastTransition];
  const starts = [
    since,
    ...(outage === undefined ? [] : [outage.startTime]),
    ...(last?.completionTime === stamp(wall, now) ? [last.outage?.startTime ?? last.startTime] : []),
  ];
  return {
    since: starts.sort((one, other) => orderOf(wall, one) - orderOf(wall, other))[0] ?? since,
    ...(outage && { cause: causeOf(outage) }),
    lastTime: since,
    happened: [],
    outages: [],
    sinks: [],
  };
}

/**
 * Whether a person's sink gets the event now, before the summary. A change of primary is always sent, and
 * each fault once. Lost writes are sent only as the sink's first or second message, and a consequence or
 * aftermath only as its first.
 */
function isSentNow(
  { part, id }: Pick<News, 'part'> & Pick<IncidentEvent, 'id'>,
  name: string,
  incident: Incident,
  { status, wall }: Context,
): boolean {
  const sent = incident.sinks.find((sink) => sink.name === name)?.sent ?? 0;
  if (part === 'change') return true;
  if (part === 'fault') return sent === 0 || !incident.faults?.some((one) => one.id === id);
  if (part === 'loss') return sent < 2;
  if (part !== 'recovery') return sent === 0;
  // A recovery is normally left to the summary. But a lost node can delay that for days, so it may be sent earlier.
  return (
    isStillDisrupted(status, incident) &&
    (sent === 0 || orderOf(wall, status.outage?.startTime) > orderOf(wall, incident.lastTime))
  );
}

/**
 * Records a notification in the incident. Its subscribers get the summary; `sentTo` are the people notified right now.
 */
function withDraft(
  incident: Incident,
  { kind, to }: Draft,
  sentTo: readonly string[],
  event: IncidentEvent | undefined,
  { now, wall }: Clocks,
): Incident {
  const newSinks = to.filter((name) => !incident.sinks.some((sink) => sink.name === name));
  const sinks = [...incident.sinks, ...newSinks.map((name) => ({ name, kind, sent: 0 }))].map((sink) => ({
    ...sink,
    sent: sink.sent + Number(sentTo.includes(sink.name)),
  }));
  const happened = [...new Set([...incident.happened, event?.title ?? []].flat())].slice(0, maxListed);
  const { faults: known = [] } = incident;
  const isNew = event?.isChange === false && !known.some(({ id }) => id === event.id);
  const faults = isNew && { faults: [...known, { id: event.id, title: event.title }].slice(0, maxListed) };
  return {
    ...incident,
    sinks,
    happened,
    ...faults,
    ...(sentTo.length === 0 ? {} : { lastTime: stamp(wall, now) }),
  };
}

/** Copies each ended outage into the incident, as status keeps only the last. Sets `wellSince` once all is healthy. */
function withOutages({ wellSince, ...incident }: Incident, { status, now, wall }: Context): Incident {
  const { startTime = '', endTime, cause = '', node, atLeast } = status.outage ?? {};
  // Replace the earlier copy of this outage. Its start may differ, because a host that answers late can move it back.
  const earlier = incident.outages.filter(
    (one) => startTime === '' || orderOf(wall, one.startTime) < orderOf(wall, startTime),
  );
  const endedOutages =
    orderOf(wall, endTime) >= orderOf(wall, incident.since)
      ? [{ startTime, cause: causeText(cause, node), downtime: sentences(outageDowntime(status)) }]
      : [];
  const outages = [...earlier, ...endedOutages].slice(-maxListed);
  // The first outage may have ended already, and a host that answers late may correct its cause.
  const isFirst = endedOutages.length > 0 && orderOf(wall, startTime) <= orderOf(wall, incident.since);
  return {
    ...incident,
    ...(isFirst && status.outage && { cause: causeOf(status.outage) }),
    ...(atLeast &&
      endedOutages.length > 0 && {
        atLeast,
        since: orderOf(wall, startTime) < orderOf(wall, incident.since) ? startTime : incident.since,
      }),
    outages,
    ...(isStillDisrupted(status, { outages }) ? {} : { wellSince: wellSince ?? stamp(wall, now) }),
  };
}

/** Ends the incident. The summary is sent as the resolution of a sink's alert, or as an event if the sink has none. */
function closeIncident(incident: Incident, earlier: readonly Draft[], context: Context): PassNotifications {
  const people = forPeople(context);
  const { troubles, drafts } = alertsAfter({ ...people, status: withSummarised(incident, people) });
  const webhooks = webhookAlerts(context);
  const summary = summaryOf(incident, context, [...troubles, ...webhooks.troubles]);
  const isClosing = ({ state, subject }: Draft): boolean =>
    state === 'resolved' &&
    people.status.notices?.troubles?.some((one) => one.subject === subject && endsWithSummary(one)) === true;
  const unalertedSinks = incident.sinks.filter(
    ({ name }) =>
      context.recipients.some((one) => one.name === name) &&
      !drafts.some((draft) => isClosing(draft) && draft.to.includes(name)),
  );
  const subject = `outage-${incident.outages.at(-1)?.startTime ?? incident.since}`;
  const news = [...Map.groupBy(unalertedSinks, ({ kind }) => kind)].map(
    ([kind, all]): Draft => ({ kind, state: 'news', subject, ...summary, to: all.map(({ name }) => name) }),
  );
  const keepsAlerts = (name: string): boolean =>
    people.recipients.some((one) => one.name === name && one.keepsAlerts);
  // A sink gets the summary once. PagerDuty and Alertmanager (`keepsAlerts`) must have their other alerts resolved too.
  const summarised = drafts.flatMap((draft) => {
    if (!isClosing(draft)) return [draft];
    const first = draft.to.filter(
      (name) => drafts.find((one) => isClosing(one) && one.to.includes(name)) === draft,
    );
    const others = draft.to.filter((name) => !first.includes(name) && keepsAlerts(name));
    return [
      { ...draft, title: summary.title, text: summary.text, to: first },
      { ...draft, to: others },
    ];
  });
  const alerts = mergeAudiences({ troubles, drafts: summarised }, webhooks, context);
  return { incident: undefined, troubles: alerts.troubles, drafts: [...earlier, ...alerts.drafts, ...news] };
}

/**
 * Marks aftermath alerts, such as preserved data, as sent with the summary. PagerDuty and Alertmanager still get them.
 */
function withSummarised({ sinks }: Incident, { status, recipients }: Context): Status {
  const { notices } = status;
  const summarised = recipients
    .filter(({ name, keepsAlerts }) => !keepsAlerts && sinks.some((sink) => sink.name === name))
    .map(({ name }) => name);
  const entries = notices?.troubles?.map((one) => (isAftermath(one) ? { ...one, summarised } : one));
  return notices === undefined ? status : { ...status, notices: { ...notices, troubles: entries } };
}
