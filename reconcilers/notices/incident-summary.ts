import type { AlertRecord, Incident, Notice } from '../../crd/status/notice-status.ts';
import type { TransitionRecord } from '../../crd/status.ts';
import { isTrue } from '../facts/condition-of.ts';
import { hasNothingToRestore } from '../facts/replication/snapshot-comparisons.ts';
import { instantOf, restamp, type Wall } from '../facts/time/wall-clock.ts';
import { Reason } from '../reasons.ts';
import { causeText, describeChange, lossTexts, sentences } from '../report/change-lines.ts';
import { formatTime } from '../report/quantities.ts';
import { isWatchdogStop } from '../transition/history.ts';
import { allClear, type Context, orderOf, otherProblems } from './alert-record.ts';
import { isAftermath, isAlarming } from './alerts.ts';

/**
 * Writes an incident's last notification: the events, downtime, loss and next steps. `remaining`: alerts still open.
 */
export function summaryOf(
  incident: Incident,
  context: Context,
  remaining: readonly AlertRecord[],
): Pick<Notice, 'title' | 'text' | 'severity'> {
  const { status, wall } = context;
  const { findings = [], history = [], preserved = [] } = status;
  const isDuring = (time: string): boolean => instantOf(wall, time) >= instantOf(wall, incident.since);
  const changes = history.filter((one) => !isWatchdogStop(one) && isDuring(one.completionTime)).reverse();
  const hasLostWrites = changes.some(({ lostBytes = 0 }) => lostBytes > 0);
  const hasNewSnapshot = (name: string): boolean =>
    preserved.some(
      (one) =>
        one.node === name && !hasNothingToRestore(one) && isDuring(one.comparison?.time ?? incident.since),
    );
  const followUps = findings
    .filter((one) => one.acknowledged !== true || (hasLostWrites && isAftermath(one)))
    .filter((one) =>
      isAftermath(one) ? isAlarming(one) || hasNewSnapshot(one.subject) : one.reason === Reason.FailedOver,
    );
  const others = otherProblems(
    findings.filter((one) => !followUps.includes(one)),
    context,
  );
  const steps = [
    ...(hasLostWrites && !followUps.some((one) => isAftermath(one) && !isOverlap(one))
      ? ['No snapshot has the lost writes. Check whether your programs must repeat them.']
      : []),
    // The other problems come before the follow-ups, because a long text is truncated at its end.
    ...(others === undefined ? [] : [others]),
    ...followUps.map(({ message }) => message),
  ];
  const harms = [
    ...(hasLostWrites ? ['writes were lost'] : []),
    ...(followUps.some(isOverlap) ? ['a program may have run twice'] : []),
  ];
  const harm = harms.join(' and ') || (followUps.some(isAlarming) && 'some data needs your attention');
  const caveat = harm ? `, but ${harm}` : '';
  const isProtectedAgain =
    isTrue(status, 'FailoverReady') && incident.sinks.some(({ kind }) => kind !== 'ProgramTrouble');
  const next = steps.length === 0 ? [allClear(status, remaining) ?? []].flat() : steps;
  const events = eventsOf(incident, context, changes);
  const [only] = events;
  // A long text is truncated, so a list comes last.
  const lines =
    events.length > 1
      ? [`${startText(incident, context)}.`, ...next, ...listOf(events, incident, context)]
      : [
          overviewOf(incident, context, changes),
          only?.downtime || 'No downtime was seen.',
          only?.loss || 'Nothing known to be lost.',
          ...next,
        ];
  return {
    severity: caveat === '' ? 'info' : 'warning',
    title: `${isProtectedAgain ? 'Protected again' : 'The incident is over'}${caveat}`,
    text: lines.join('\n'),
  };
}

const isOverlap = ({ reason }: { readonly reason: string }): boolean => reason === Reason.ProgramsOverlapped;

/** Only an outage has a measured start. An incident's length is not given, since it would read as downtime. */
function startText({ since, cause, atLeast }: Incident, { wall }: Context): string {
  const when = cause === undefined || atLeast ? 'no later than' : 'at';
  return `The incident began ${when} ${formatTime(restamp(wall, since))}`;
}

function overviewOf(incident: Incident, context: Context, changes: readonly TransitionRecord[]): string {
  const { cause, happened } = incident;
  // If a change of primary had the same cause as the outage, its title in `happened` already names that cause.
  const isCauseNamed = happened.length > 0 && changes.some((change) => change.cause === cause?.reason);
  const why = cause === undefined || isCauseNamed ? '' : `, because ${causeText(cause.reason, cause.node)}`;
  return `${[`${startText(incident, context)}${why}`, ...happened].join('. ')}.`;
}

/** A change of primary, or an outage without one, as text. */
interface IncidentEvent {
  readonly time: string;
  readonly title: string;
  readonly downtime: string;
  readonly loss: string;
}

function eventsOf(
  { outages }: Incident,
  { wall, status }: Context,
  changes: readonly TransitionRecord[],
): IncidentEvent[] {
  const changesIn = (startTime: string | undefined): TransitionRecord[] =>
    changes.filter(({ outage }) => outage !== undefined && outage.startTime === startTime);
  const changeEvents = changes.map((change) => {
    const { title, downtime } = describeChange(change, status);
    const endedOutage = outages.find(({ startTime }) => startTime === change.outage?.startTime);
    const ownDowntime = endedOutage?.downtime ?? sentences(downtime);
    // Several changes within one outage share its downtime, so only the last of them shows it.
    const [first = change, ...later] = changesIn(change.outage?.startTime);
    const sharedDowntime =
      later.at(-1) === change && ownDowntime !== ''
        ? `Downtime since ${clockTime(wall, first.startTime)}: ${ownDowntime}`
        : '';
    return {
      time: change.startTime,
      title,
      downtime: later.length === 0 ? ownDowntime : sharedDowntime,
      loss: lossText(change),
    };
  });
  const outageEvents = outages
    .filter(({ startTime, downtime }) => downtime !== '' && changesIn(startTime).length === 0)
    .map(({ startTime: time, cause, downtime }) => ({
      time,
      title: cause === undefined ? 'An outage began' : `An outage began, because ${cause}`,
      downtime,
      loss: '',
    }));
  return [...changeEvents, ...outageEvents].sort(
    (one, other) => orderOf(wall, one.time) - orderOf(wall, other.time),
  );
}

const clockTime = (wall: Wall, time: string): string => formatTime(restamp(wall, time)).replace(/^\S+ /, '');

function listOf(events: readonly IncidentEvent[], { faults = [] }: Incident, { wall }: Context): string[] {
  const others = faults.map(({ title }) => title);
  return [
    // The loss is that of one change, while a downtime may span several.
    ...events.map(({ time, title, downtime, loss }) =>
      [clockTime(wall, time), `${title}.`, loss, downtime].filter((part) => part !== '').join(' '),
    ),
    ...(others.length === 0 ? [] : [`Meanwhile: ${others.join('. ')}.`]),
  ];
}

const lossText = ({ preserved: _listed, ...change }: TransitionRecord): string =>
  change.cause === Reason.Restored
    ? 'A restore replaced the data, including the writes since its backup.'
    : sentences(lossTexts(change));
