import type { Incident, Notice } from '../../crd/notice-status.ts';
import type { TransitionRecord } from '../../crd/status.ts';
import { isTrue } from '../facts/condition-of.ts';
import { instantOf, restamp } from '../facts/time/wall-clock.ts';
import { Reason } from '../reasons.ts';
import { causeText, describeChange, lossTexts, sentences } from '../report/change-lines.ts';
import { formatSeconds, formatTime } from '../report/quantities.ts';
import { type Context, nothingToDo, otherProblems } from './trouble-record.ts';
import { isAftermath, isAlarming } from './troubles.ts';

/** The last notification of an incident: what happened, the downtime, the loss, and what is left to do. */
export function summaryOf(incident: Incident, context: Context): Pick<Notice, 'title' | 'text' | 'severity'> {
  const { status, wall } = context;
  const { findings = [], history = [], preserved = [] } = status;
  const isDuring = (time: string): boolean => instantOf(wall, time) >= instantOf(wall, incident.since);
  const changes = history.filter(({ completionTime }) => isDuring(completionTime)).reverse();
  const isLost = changes.some(({ lostBytes = 0 }) => lostBytes > 0);
  const hasNewSnapshot = (name: string): boolean =>
    preserved.some(({ node, comparison }) => node === name && isDuring(comparison?.time ?? incident.since));
  const left = findings
    .filter((one) => one.acknowledged !== true || (isLost && isAftermath(one)))
    .filter((one) =>
      isAftermath(one) ? isAlarming(one) || hasNewSnapshot(one.subject) : one.reason === Reason.FailedOver,
    );
  const others = otherProblems(
    findings.filter((one) => !left.includes(one)),
    context,
  );
  const steps = [
    ...(isLost && !left.some(isAftermath)
      ? ['No snapshot has the lost writes. Check whether your programs must repeat them.']
      : []),
    // A long text is truncated.
    ...(others === undefined ? [] : [others]),
    ...left.map(({ message }) => message),
  ];
  const caveat = isLost
    ? ', but writes were lost'
    : left.some(isAlarming)
      ? ', but some data needs your attention'
      : '';
  const isProtectedAgain =
    isTrue(status, 'FailoverReady') && incident.sinks.some(({ kind }) => kind !== 'ProgramTrouble');
  const lines = [storyOf(incident, context, changes), downtimeOf(incident, changes), lossOf(changes)];
  return {
    title: `${isProtectedAgain ? 'Protected again' : 'The incident is over'}${caveat}`,
    text: [...lines, ...(steps.length === 0 ? [nothingToDo] : steps)].join('\n'),
    severity: caveat === '' ? 'info' : 'warning',
  };
}

function storyOf(
  { since, wellSince = since, happened }: Incident,
  { status: { outage }, wall }: Context,
  changes: readonly TransitionRecord[],
): string {
  const length = formatSeconds(Math.max(0, instantOf(wall, wellSince) - instantOf(wall, since)) / 1000);
  // The title of a change names its cause.
  const isNamed = happened.length > 0 && changes.some(({ cause }) => cause === outage?.cause);
  const why =
    outage?.startTime === since && !isNamed ? `, because ${causeText(outage.cause, outage.node)}` : '';
  return `${[`The incident lasted ${length}`, `It began at ${formatTime(restamp(wall, since))}${why}`, ...happened].join('. ')}.`;
}

/** A switchover in a group without programs is no outage, and has its own figure. */
function downtimeOf({ outages }: Incident, changes: readonly TransitionRecord[]): string {
  const handovers = changes
    .filter(({ outage }) => outage === undefined)
    .map((one) => sentences(describeChange(one).downtime));
  const all = [...outages.map(({ downtime }) => downtime), ...handovers].filter((text) => text !== '');
  return all.join(' Then: ') || 'No downtime was seen.';
}

function lossOf(changes: readonly TransitionRecord[]): string {
  const texts = changes.map(({ preserved: _listed, ...change }) =>
    change.cause === Reason.Restored
      ? 'A restore replaced the data, including the writes since its backup.'
      : sentences(lossTexts(change)),
  );
  return texts.filter((text) => text !== '').join(' Then: ') || 'Nothing known to be lost.';
}
