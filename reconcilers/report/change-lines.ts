/**
 * Turns status's records of failovers, switchovers and outages into text: cause, downtime, lost writes and timeline.
 */

import { forCount } from '../../crd/plural.ts';
import type { DrillRecord } from '../../crd/spec/drill-spec.ts';
import type { Severity } from '../../crd/status/finding-status.ts';
import type { LossWindow } from '../../crd/status/loss-window-status.ts';
import type { Notice } from '../../crd/status/notice-status.ts';
import type { Outage } from '../../crd/status/outage-status.ts';
import type { Status, Transition, TransitionRecord } from '../../crd/status.ts';
import { wholeSecond } from '../facts/iso-time.ts';
import { programsOf } from '../facts/programs/rolling-out.ts';
import { asClause } from '../facts/wording.ts';
import { Reason, traitsOf } from '../reasons.ts';
import { isPlanned } from '../transition/change.ts';
import { isOwnRestart } from '../transition/restart-loss.ts';
import { switchoverCause } from '../transition/switchover-causes.ts';
import { secondsBetween } from './downtime/figures.ts';
import { formatBytes, formatCount, formatSeconds, formatTime } from './quantities.ts';

type Move = Pick<Transition, 'kind' | 'from' | 'to' | 'cause'>;

/** Causes whose text names the node that was primary. The others have a title in ./reasons. */
const causeTexts: Readonly<Record<string, (node: string) => string>> = {
  // Not "crashed": unless the host reports how Redis ended, a clean stop has this cause too.
  [Reason.PrimaryProcessDead]: (node) => `Redis on ${node} had exited`,
  [Reason.PrimaryStopped]: (node) => `Redis on ${node} was stopped`,
  [Reason.PrimaryPortClosed]: (node) => `Redis on ${node} took no connections`,
  [Reason.PrimaryHung]: (node) => `Redis on ${node} hung`,
  [Reason.PrimaryHostDown]: (node) => `${node} was unreachable`,
  [Reason.PrimaryNotAnswering]: (node) => `Redis on ${node} did not answer`,
  [Reason.PrimaryIsolated]: (node) => `${node} was cut off`,
  [Reason.PrimaryUnreachable]: (node) => `nobody could reach ${node}`,
  [Reason.PrimaryRestartedStale]: (node) => `${node} had restarted without its newest data`,
  [Reason.PrimaryDemoted]: (node) => `${node} had become a replica`,
  [Reason.PrimaryLoading]: (node) => `${node} was loading its data for too long`,
  [Reason.PrimaryBlocked]: (node) => `a command blocked Redis on ${node}`,
  [Reason.PrimaryRefusesWrites]: (node) => `${node} refused all writes`,
  [Reason.WritesPaused]: (node) => `writes were paused on ${node}`,
  [Reason.ProgramHung]: (node) => `a program hung on ${node}`,
  [Reason.ProgramFailed]: (node) => `a program could not run on ${node}`,
  [Reason.UnitsNotRunning]: (node) => `a program was not running on ${node}`,
  [Reason.RestoreInProgress]: () => 'a restore was running',
  [Reason.NodeDrained]: (node) => `${node} is drained`,
  [Reason.PowerOffPending]: (node) => `an order to power ${node} off was still unconfirmed`,
  [Reason.NodeStopping]: (node) => `${node} was shut down, or its Redis was stopped`,
};

/** A cause as a clause that follows "because". Only a reason from a newer version appears by its name. */
export const causeText = (cause: string, node = 'the primary'): string =>
  causeTexts[cause]?.(node) ?? asClause(traitsOf(cause).title) ?? `of ${cause}`;

const causeClause = (cause: string, node: string | undefined): string =>
  switchoverCause(cause).origin === 'operator' ? 'as requested' : `because ${causeText(cause, node)}`;

/** What moves where, and why: `Failover a → b, because Redis on a had exited`. */
export function changeSummary({ kind, from, to, cause }: Move): string {
  const route = from === undefined ? `to ${to}` : `${from} → ${to}`;
  return `${kind} ${route}, ${causeClause(cause, from ?? to)}`;
}

interface ChangeText {
  /** One line for a list of changes. */
  readonly summary: string;
  /** The heading of a notification about this change. */
  readonly title: string;
  readonly severity: Severity;
  /** `downtime` and `losses` are lower-case clauses, which `sentences` joins. */
  readonly downtime: readonly string[];
  readonly losses: readonly string[];
  /** Its steps in the order in which they happened, in seconds since the outage began. */
  readonly timeline: readonly { readonly name: string; readonly seconds: number }[];
}

/** Describes a finished change of primary for status, commands, notifications, events and the web UI. */
export function describeChange(record: TransitionRecord, status?: Status): ChangeText {
  const title = titleOf(record);
  return {
    summary: isOwnRestart(record) ? title : summaryOf(record),
    title,
    severity: severityOf(record),
    downtime: downtimeTexts(record, writeGap(record), status, !resumesWrites(record)),
    losses: [...lossTexts(record), ...lockedOutTexts(record)],
    timeline: timelineOf(record),
  };
}

/** The change in one line. Watchdog stops and restores are stored as `Adoption`, so they need their own text. */
function summaryOf(record: TransitionRecord): string {
  const { from, to, cause } = record;
  if (cause === Reason.StoppedByWatch) return `The watchdog of ${to} stopped its programs`;
  if (cause !== Reason.Restored) return changeSummary(record);
  return `Restore of a backup on ${to}${from === undefined ? '' : `, which replaced ${from} as primary`}`;
}

const lockedOutTexts = ({ userDifferences: texts }: TransitionRecord): string[] =>
  texts === undefined ? [] : [`clients may be locked out: ${texts.join('; ')}`];

export const sentences = (clauses: readonly string[]): string =>
  clauses.map((clause) => `${clause[0]?.toUpperCase()}${clause.slice(1)}.`).join(' ');

function titleOf(record: TransitionRecord): string {
  const { kind, from, to, cause } = record;
  if (cause === Reason.StoppedByWatch) return summaryOf(record);
  if (isOwnRestart(record)) return `${to} restarted without its newest data`;
  return `${kind === 'Failover' ? 'Failover: ' : ''}${to} is primary now, ${causeClause(cause, from)}`;
}

function severityOf(record: TransitionRecord): Severity {
  const { cause, lostBytes = 0 } = record;
  if (isOwnRestart(record)) return 'critical';
  const isIntended = cause === Reason.Restored || (isPlanned(record) && cause !== Reason.PutBack);
  return isIntended && lostBytes === 0 && record.userDifferences === undefined ? 'info' : 'warning';
}

const secondsInto = (outage: Outage | undefined, time: string | undefined): number | undefined =>
  outage === undefined || time === undefined ? undefined : secondsBetween(outage.startTime, time);

/**
 * A shorter outage (s) is reported only as part of a change of primary, if Redis exited, or if its length is unknown.
 */
const minReportedSeconds = 5;

/** After these, the old primary may only have been cut off, and have worked until it was fenced. */
const cutOffCauses: readonly (string | undefined)[] = [
  Reason.PrimaryHostDown,
  Reason.PrimaryIsolated,
  Reason.PrimaryUnreachable,
];

/** An upper bound that exceeds the lower one by this much (s) adds nothing to it. */
const looseBoundSeconds = 3_600;

/** Gives `seconds` as the downtime or, if the controller did not see all of it, as its lower bound. */
export function downtimeFigure(
  outage: Partial<Outage> | undefined,
  seconds: number,
  maxSeconds?: number,
): string {
  const least = formatSeconds(seconds);
  if (!outage?.atLeast) return `${cutOffCauses.includes(outage?.cause) ? 'up to ' : ''}${least}`;
  const most = formatSeconds(Math.max(seconds, maxSeconds ?? 0));
  // A short lower bound alone would be taken for the length.
  if (seconds < minReportedSeconds) {
    if (maxSeconds !== undefined) return `at most ${most}`;
    return seconds === 0 ? 'an unknown time' : `at least ${least}, and perhaps much longer`;
  }
  const isLoose = maxSeconds === undefined || maxSeconds > seconds + looseBoundSeconds;
  return isLoose || most === least ? `at least ${least}` : `between ${least} and ${most}`;
}

const changesInOutage = ({ outage, lastTransition: last, history = [] }: Status): TransitionRecord[] =>
  [last ?? [], history.slice(1)].flat().filter((one) => one.outage?.startTime === outage?.startTime);

/** Describes the last outage's downtime. An outage omits the write pauses of switchovers, so they are added here. */
export function outageDowntime(status: Status): string[] {
  const { outage } = status;
  const handovers = changesInOutage(status)
    .filter((one) => !resumesWrites(one))
    .map(writeGap);
  const gaps = [stoppedSeconds(outage), ...handovers].filter((gap) => gap !== undefined);
  return downtimeTexts(status, gaps.length === 0 ? undefined : gaps.reduce((sum, gap) => sum + gap), status);
}

/** The last outage as text; undefined while it lasts, or if it was brief. */
export function describeOutage(status: Status): Pick<Notice, 'title' | 'text'> | undefined {
  const { outage, currentPrimary } = status;
  const seconds = secondsInto(outage, outage?.endTime);
  const [changes, downtime] = [changesInOutage(status), outageDowntime(status)];
  if (outage === undefined || seconds === undefined || downtime.length === 0) return undefined;
  const isBrief = seconds < minReportedSeconds && !outage.atLeast;
  if (isBrief && changes.length === 0 && outage.cause !== Reason.PrimaryProcessDead) return undefined;
  const node = outage.node ?? changes.at(-1)?.from ?? currentPrimary;
  const began = `it began ${outage.atLeast ? 'no later than' : 'at'} ${formatTime(outage.startTime)}, because ${causeText(outage.cause, node)}`;
  return {
    title: `The outage is over after ${downtimeFigure(outage, seconds, outage.maxSeconds)}`,
    text: sentences([began, ...downtime]),
  };
}

/**
 * Returns the total write downtime (s) of an outage, without switchover pauses. undefined until writes have resumed.
 */
function stoppedSeconds(outage: Outage | undefined): number | undefined {
  const { writesStopTime: stop, writesResumeTime: resume, earlierStopSeconds = 0 } = outage ?? {};
  return stop === undefined || resume === undefined
    ? undefined
    : earlierStopSeconds + secondsBetween(stop, resume);
}

/**
 * True if this change ended its outage's write stop, as a failover does: writes resumed only after the change began.
 */
const resumesWrites = ({ outage, startTime }: TransitionRecord): boolean =>
  (outage?.writesResumeTime ?? '') >= startTime;

/**
 * Returns a change's write downtime (s) from its outage. Switchovers and older records have `writeGapSeconds` instead.
 */
const writeGap = (change: TransitionRecord): number | undefined =>
  resumesWrites(change) ? stoppedSeconds(change.outage) : change.writeGapSeconds;

export interface DrillDowntime {
  /** For each outage during the drill, the seconds from its start to the programs' first heartbeat. */
  readonly gapSeconds: readonly number[];
  /** The last outage still waits for a heartbeat. */
  readonly isOpen: boolean;
}

/** How long the programs with a heartbeat were down during a drill. */
export function drillDowntime(
  { outage, history = [], heartbeats }: Status,
  drill: DrillRecord,
): DrillDowntime {
  const outages = [...history.map((change) => change.outage).reverse(), outage]
    .filter((one) => one !== undefined)
    .filter(({ startTime }) => drill.startTime <= startTime && startTime <= drill.completionTime)
    .filter(({ startTime }, at, all) => all[at + 1]?.startTime !== startTime);
  return {
    gapSeconds: outages.flatMap((one) => secondsInto(one, one.heartbeatTime) ?? []),
    isOpen: heartbeats !== undefined && outages.some((one) => one === outage && one.endTime === undefined),
  };
}

/** Heartbeats say nothing of a program that has none. */
function measuredPrograms({ nodes = [], heartbeats = [], heldUnits = [] }: Partial<Status> = {}): string {
  const covered = [...heartbeats, ...heldUnits].map(({ name }) => name);
  const programs = programsOf({ units: nodes.flatMap(({ units = [] }) => units) });
  return programs.every(({ name }) => covered.includes(name))
    ? 'the programs'
    : 'the programs with a heartbeat';
}

const downUntilHeartbeat = (gaps: readonly number[], status?: Status, outage?: Outage): string =>
  `${measuredPrograms(status)} were down for ${gaps.map((gap) => downtimeFigure(outage, gap, outage?.maxSeconds)).join(' and ')}, until their first heartbeat was seen`;

export const drillDowntimeLines = ({ gapSeconds, isOpen }: DrillDowntime, status: Status): string[] => [
  ...(gapSeconds.length === 0 ? [] : [sentences([downUntilHeartbeat(gapSeconds, status)])]),
  ...(isOpen ? ['The programs have written no heartbeat since their last start.'] : []),
];

type Downtime = Pick<TransitionRecord, 'outage' | 'unitsSeconds'>;

/**
 * Describes how long programs and writes were down. A record without an outage may have `unitsSeconds`.
 */
function downtimeTexts(
  record: Downtime,
  writes: number | undefined,
  status: Status | undefined,
  isPause = false,
): string[] {
  const { outage } = record;
  // The pause of a switchover is measured, whatever is unknown about the rest of the outage.
  const stop = isPause || outage?.writesStopTime === undefined ? undefined : outage;
  return [
    ...programDowntime(record, writes ?? 0, status),
    ...(writes === undefined ? [] : [`no writes for ${downtimeFigure(stop, writes, stop?.maxStopSeconds)}`]),
  ];
}

function programDowntime(
  { outage, unitsSeconds }: Downtime,
  writeSeconds: number,
  status?: Status,
): string[] {
  const heartbeatSeconds = secondsInto(outage, outage?.heartbeatTime);
  if (heartbeatSeconds !== undefined) return [downUntilHeartbeat([heartbeatSeconds], status, outage)];
  const started = outage === undefined ? unitsSeconds : secondsInto(outage, outage.unitsStartTime);
  const hasEnded = outage === undefined || outage.endTime !== undefined;
  if (started === undefined) return hasEnded ? [] : ['the programs are not working yet'];
  const figure = downtimeFigure(outage, started, outage?.maxSeconds);
  // The upper bound is known only at the end.
  const when = outage?.atLeast ? '' : ` after ${figure}`;
  if (!hasEnded) return [`the last program was started${when}, but no heartbeat has been seen yet`];
  // Omit a start that came before writes resumed: programs can do nothing without Redis, so that time would mislead.
  if (started < writeSeconds) return [];
  if (!outage?.atLeast)
    return [`the last program was started${when} (unit start, not counting its load time)`];
  return [`the programs were down for ${figure}${outage.maxSeconds ? ', not counting their load time' : ''}`];
}

function timelineOf(record: TransitionRecord): ChangeText['timeline'] {
  const { kind, outage, startTime, detectSeconds = 0, fenceSeconds, promoteSeconds } = record;
  const at = (time: string | undefined) => secondsInto(outage, time);
  const decided = at(startTime) ?? detectSeconds;
  const detected = kind === 'Failover' ? (at(outage?.detectionTime) ?? decided) : undefined;
  // `fenceSeconds` and `promoteSeconds` count from `base`: the decision, or the takeover if another controller finished
  // the change. So for a failover, derive `base` from the promotion, which is when writes resumed.
  const resumed =
    kind === 'Failover' && (outage?.writesStopTime ?? '') <= record.completionTime
      ? at(outage?.writesResumeTime)
      : undefined;
  const base = resumed === undefined || promoteSeconds === undefined ? decided : resumed - promoteSeconds;
  const startLabel = kind === 'Adoption' ? 'primary confirmed' : `${kind.toLowerCase()} started`;
  const steps: readonly (readonly [string, number | undefined])[] = [
    ['detected', detected],
    [
      record.cause === Reason.Restored ? 'restore started' : startLabel,
      decided === (detected ?? 0) ? undefined : decided,
    ],
    ['fenced', fenceSeconds === undefined ? undefined : base + fenceSeconds],
    ['promoted', promoteSeconds === undefined ? resumed : base + promoteSeconds],
    ['programs started', at(outage?.unitsStartTime)],
    ['first heartbeat', at(outage?.heartbeatTime)],
  ];
  return steps
    .flatMap(([name, seconds]) =>
      seconds === undefined ? [] : { name, seconds: Number(seconds.toFixed(3)) },
    )
    .sort((one, other) => one.seconds - other.seconds);
}

export function lossTexts(record: TransitionRecord): string[] {
  const { kind, lostBytes, disconnectedSubscribers: subscribers, preserved, preservedBytes } = record;
  const lines: string[] = [];
  const missing = missingText(record);
  // A count of 0 is no reassurance while writes may be missing.
  if (lostBytes !== undefined && (lostBytes > 0 || missing === undefined)) lines.push(lostText(record));
  if (missing !== undefined) lines.push(missing);
  if (lostBytes === undefined && kind === 'Failover')
    lines.push(
      'it is not known how many writes were lost: no controller saw what the old primary wrote last',
    );
  if (subscribers !== undefined)
    lines.push(`${countText(subscribers, 'subscriber')} had to reconnect, and may have missed messages`);
  const size = preservedBytes === undefined ? '' : ` (${formatBytes(preservedBytes)})`;
  if (preserved !== undefined) lines.push(`a snapshot of the old primary is kept as ${preserved}${size}`);
  return lines;
}

const countText = (count: number, noun: string): string =>
  `${formatCount(count)} ${forCount(count, noun, `${noun}s`)}`;

/**
 * Describes the loss as exact or as a lower bound. An inexact failover count without `lostBytesKnown` is an estimate.
 */
function lostText(record: TransitionRecord): string {
  const { kind, lostBytes = 0, lostBytesExact, lostBytesKnown, lostKeys } = record;
  const bytes = `${countText(lostBytes, 'byte')} of writes`;
  if (lostKeys !== undefined) return `about ${countText(lostKeys, 'key')} lost (at least ${bytes})`;
  const nothing = record.disconnectedSubscribers === undefined ? 'nothing lost' : 'no writes lost';
  if (lostBytesExact !== false) return lostBytes === 0 ? nothing : `${bytes} lost`;
  if (lostBytes === 0) return 'nothing known to be lost';
  const isEstimate = kind === 'Failover' && lostBytesKnown !== true;
  return isEstimate ? `up to about ${bytes} may be lost (estimate)` : `at least ${bytes} lost`;
}

/** A window that exceeds `unreplicatedSeconds` by this much (s) is mostly time that no probe covered. */
const wideWindowSeconds = 60;

/** Says which writes of a failover may be missing. undefined: none can be, or the record does not tell. */
function missingText(record: TransitionRecord): string | undefined {
  const { kind, lostBytes, lostBytesExact, lostBytesKnown, unreplicatedSeconds, lossWindow } = record;
  const hasUncounted = lostBytesExact !== true && unreplicatedSeconds !== 0;
  if (kind !== 'Failover' || (lostBytes === 0 && !hasUncounted)) return undefined;
  const last = unreplicatedSeconds === undefined ? 'last writes' : `last ${unreplicatedSeconds} s of writes`;
  if (lossWindow === undefined)
    return hasUncounted && lostBytesKnown && lostBytes !== undefined
      ? `the old primary's ${last} may be missing${lostBytes === 0 ? '' : ' too'}`
      : undefined;
  const { startTime, endTime = record.completionTime } = lossWindow;
  const seconds = startTime === undefined ? Number.POSITIVE_INFINITY : secondsBetween(startTime, endTime);
  const isWide = lostBytes === 0 && seconds > (unreplicatedSeconds ?? seconds) + wideWindowSeconds;
  return `${windowText(lossWindow)}${isWide ? `, probably only the old primary's ${last}` : ''}`;
}

/** Both times are rounded outwards. */
function windowText({ startTime, endTime }: LossWindow): string {
  const start = startTime && formatTime(startTime);
  const end = endTime && formatTime(wholeSecond(Date.parse(endTime)));
  if (end === undefined)
    return `writes that the old primary has acknowledged${start ? ` since ${start}` : ''} may be missing`;
  return `writes acknowledged ${start ? `between ${start} and` : 'before'} ${end} may be missing`;
}
