import { plural } from '../../crd/plural.ts';
import { rolloutArgs } from '../../crd/requests/rollout-request.ts';
import { wantsPowerOn } from '../../crd/spec/fence-spec.ts';
import type { RepairRecord } from '../../crd/spec/repair-spec.ts';
import type { Notice } from '../../crd/status/notice-status.ts';
import type { PreservedSnapshot, Status, TransitionKind, TransitionRecord } from '../../crd/status.ts';
import { wholeSecond } from '../facts/iso-time.ts';
import { operatorCommand } from '../facts/operator-command.ts';
import { isFenceInUse } from '../facts/power-fence.ts';
import { unitLog } from '../facts/programs/unit-failures.ts';
import { freshRepairs } from '../facts/repairs.ts';
import { isDamagedFiles, placeOf } from '../facts/replication/kept-copies.ts';
import {
  comparisonText,
  hasNothingToRestore,
  holdsLostWrites,
  isPending,
  settledSnapshots,
  withoutPendingSnapshot,
} from '../facts/replication/snapshot-comparisons.ts';
import { openOutage, type Situation } from '../facts/situation.ts';
import type { Wall } from '../facts/time/wall-clock.ts';
import { Reason } from '../reasons.ts';
import { drillNames, isOfDrill } from '../transition/drill.ts';
import { waitsForPerson } from '../transition/failed-attempt.ts';
import { freshChanges, freshWatchdogStops, isSameChange, watchdogStopText } from '../transition/history.ts';
import { isOwnRestart } from '../transition/restart-loss.ts';
import { switchoverCause } from '../transition/switchover-causes.ts';
import {
  describeChange,
  describeOutage,
  drillDowntime,
  drillDowntimeLines,
  lossTexts,
  sentences,
} from './change-lines.ts';
import { formatBytes, formatTime } from './quantities.ts';
import { repairText } from './timeline/repair-text.ts';
import { decided, done, type GroupEvent, observed } from './timeline/timeline.ts';

export type Target = Pick<Situation, 'spec' | 'commandOptions'>;

/** A notification, before it is queued for the sinks in `spec.notify`. */
export interface News extends Pick<Notice, 'kind' | 'subject' | 'severity' | 'title' | 'text'> {
  /** Returns what the operator can do now. It is appended to `text`, and may end with a command. */
  readonly advice?: (target: Target) => string;
  /** Tells apart faults with the same subject, such as hangs on two nodes. An incident sends each variant only once. */
  readonly variant?: string | undefined;
  /** Its place in an incident, which decides whether it is sent or left to the summary. Absent: it stands alone. */
  readonly part?: 'change' | 'fault' | 'consequence' | 'loss' | 'aftermath' | 'recovery' | undefined;
}

export interface Occurrence {
  /** The entry for the timeline. Absent if a finding or another event reports the same. */
  readonly event?: GroupEvent | undefined;
  /** The notification. Absent if another one covers it, or none is needed. */
  readonly notice?: News | undefined;
}

/**
 * Compares the old and new status, and returns what happened, in notification order. The timeline has its own order.
 */
export const occurrencesOf = (before: Status, after: Status, wall: Wall) =>
  ({
    watchStops: freshWatchdogStops(before, after).map((record) => watchdogStop(record, after)),
    changes: freshChanges(before, after).map((record) => completedChange(record, after, wall)),
    drill: endedDrill(before, after),
    outage: outageEnd(before, after),
    rollout: endedRollout(before, after),
    restore: endedRestore(before, after),
    recount: lossRecount(before, after),
    snapshots: newSnapshots(before, after),
    programs: [...restartNotices(before, after), ...exitNotices(before, after)].map((notice) => ({ notice })),
    repairs: freshRepairs(before, after).map(startedRepair),
    rollback: rollback(before, after),
  }) satisfies Record<string, readonly Occurrence[]>;

function watchdogStop(record: TransitionRecord, { currentPrimary, nodes }: Status): Occurrence {
  const fact = watchdogStopText(record);
  const { units = [] } = nodes?.find(({ name }) => name === currentPrimary) ?? {};
  const runAgain = units.some(({ state }) => state === 'running');
  const next = runAgain
    ? `They run ${currentPrimary === record.to ? 'there again' : `on ${currentPrimary} now`}.`
    : 'They start again beside the primary as soon as the controller knows which node that is.';
  return {
    event: observed('warning', Reason.StoppedByWatch, fact),
    notice: {
      kind: 'ProgramTrouble',
      part: 'consequence',
      subject: `stopped-${record.to}`,
      severity: 'warning',
      title: `${record.to} ${runAgain ? 'had' : 'has'} stopped its programs`,
      text: `${fact} ${next}`,
    },
  };
}

const isIncident = (record: TransitionRecord): boolean =>
  record.kind === 'Failover' || isOwnRestart(record) || switchoverCause(record.cause).isIncident === true;

function completedChange(record: TransitionRecord, after: Status, wall: Wall): Occurrence {
  const event = completionEvent(record, after);
  // A drill or rollout has one notification for all its changes. A switchover that outlasts its rollout has its own.
  const isOfRollout = record.cause === Reason.Rollout && after.rollouts?.open !== undefined;
  if (isOfRollout || isOfDrill(after, record, wall)) return { event };
  const { kind, from, epoch } = record;
  const { title, severity, downtime, losses } = describeChange(withoutPendingSnapshot(record, after), after);
  const previous = kind === 'Adoption' && from !== undefined ? [`the previous primary was ${from}`] : [];
  const text = sentences([...downtime, ...losses, ...previous]) || `${title}.`;
  const part = isIncident(record) ? 'change' : undefined;
  const notice = { kind: 'PrimaryChanged', subject: `epoch-${epoch}`, severity, title, text, part } as const;
  if (kind !== 'Failover') return { event, notice };
  const advice = (target: Target): string => {
    if (after.drainedNodes?.some(({ name }) => name === record.to))
      return `${record.to} is drained, so the primary moves on once another node has its data.`;
    return from === undefined ? '' : `${powerText(from, after, target)}${failbackAdvice(from, target)}`;
  };
  return { event, notice: { ...notice, advice } };
}

const completedReasons: Readonly<Record<TransitionKind, Reason>> = {
  Switchover: Reason.SwitchoverCompleted,
  Failover: Reason.FailoverCompleted,
  Failback: Reason.FailbackCompleted,
  Adoption: Reason.AdoptionCompleted,
};

function completionEvent(last: TransitionRecord, after: Status): GroupEvent {
  const { summary, downtime, losses } = describeChange(last, after);
  if (isOwnRestart(last))
    return observed('warning', Reason.PrimaryRestartedStale, `${summary}. ${sentences(losses)}`);
  const figures = sentences([`completed in epoch ${last.epoch}`, ...downtime, ...losses]);
  const isLossless = last.lostBytes === 0 && last.lostBytesExact === true;
  const warns = (last.kind === 'Failover' && !isLossless) || (last.lostBytes ?? 0) > 0;
  return done(warns ? 'warning' : 'info', completedReasons[last.kind], `${summary}. ${figures}`);
}

function failbackAdvice(from: string, target: Target): string {
  const back = `Once ${from} works again, it becomes a standby by itself.`;
  if (target.spec.primary !== from) return back;
  return target.spec.failback.policy === 'Automatic'
    ? `${back} Later it becomes primary again, also by itself.`
    : `${back} To make it primary again after that, run: ${operatorCommand(target, 'failback')}`;
}

export const requestEnded = (outcome: string, message: string): GroupEvent =>
  done(outcome === 'Failed' ? 'warning' : 'info', Reason.RequestEnded, message);

const drillOutcomeTexts = { Passed: 'has passed', Failed: 'has failed', Stopped: 'was stopped' } as const;

function endedDrill({ drills: known }: Status, after: Status): Occurrence[] {
  const last = after.drills?.last;
  if (last === undefined || last.startTime === known?.last?.startTime) return [];
  const { kind, outcome, message } = last;
  const text = [message, ...drillDowntimeLines(drillDowntime(after, last), after)].join(' ');
  const title = `${drillNames[kind]} ${drillOutcomeTexts[outcome]}`;
  const event = requestEnded(outcome, `${title}. ${text}`);
  const notice = { kind: 'PrimaryChanged', subject: 'drill', severity: 'info', title, text } as const;
  if (outcome !== 'Failed') return [{ event, notice }];
  const drillCommand = (target: Target): string =>
    kind === 'power-off'
      ? operatorCommand(target, 'drill', 'power-off')
      : operatorCommand(target, 'drill', 'switchover');
  const advice = (target: Target) =>
    `The schedule waits until one has passed. To hold one, run: ${drillCommand(target)}`;
  return [{ event, notice: { ...notice, kind: 'ActionNeeded', severity: 'warning', advice } }];
}

function endedRollout({ rollouts: known }: Status, { rollouts }: Status): Occurrence[] {
  const last = rollouts?.last;
  if (last === undefined || last.request === known?.last?.request) return [];
  const { outcome, message: text, node, request } = last;
  const outcomeTexts = { Completed: 'is complete', Failed: `failed on ${node}`, Stopped: 'was stopped' };
  const title = `The rollout ${outcomeTexts[outcome]}`;
  const event = requestEnded(outcome, `${title}. ${text}`);
  const notice = { kind: 'PrimaryChanged', subject: 'rollout', severity: 'info', title, text } as const;
  if (outcome === 'Completed') return [{ event, notice }];
  const mixed = `${text}\nThe nodes may now have different versions loaded.`;
  const advice = (target: Target) =>
    `Once the cause is fixed, run: ${operatorCommand(target, ...rolloutArgs(request))}`;
  return [{ event, notice: { ...notice, kind: 'ActionNeeded', severity: 'warning', text: mixed, advice } }];
}

function endedRestore({ restores: known }: Status, { restores }: Status): Occurrence[] {
  const last = restores?.last;
  if (last === undefined || last.request === known?.last?.request) return [];
  const { kind = 'Completed', message: text = `${last.backup} is loaded.` } = last.failure ?? {};
  const event = requestEnded(kind, `Restore ${kind.toLowerCase()}: ${text}`);
  // The operator who asked for a restore knows that it was refused or cancelled.
  if (kind !== 'Failed') return [{ event }];
  const title = 'The restore failed';
  return [{ event, notice: { kind: 'ActionNeeded', subject: 'restore', severity: 'warning', title, text } }];
}

/**
 * Reports the end of an outage, unless a change of primary is open or has just completed: its message has the length.
 */
function outageEnd(before: Status, after: Status): Occurrence[] {
  const { outage, lastTransition: last, drills, rollouts } = after;
  const isWithChange =
    after.transition !== undefined || freshChanges(before, after).some((one) => one.outage);
  const isNews = before.outage?.endTime !== outage?.endTime || before.outage?.startTime !== outage?.startTime;
  // A `relapsed` outage has not ended: its programs failed again, and have yet to show that they have recovered.
  const hasEnded = isNews && outage?.relapsed !== true;
  const ended = hasEnded && !isWithChange ? describeOutage(after) : undefined;
  if (ended === undefined || outage === undefined) return [];
  const event = observed('info', Reason.OutageEnded, `${ended.title}. ${ended.text}`);
  // A drill or rollout reports its own downtime.
  if ((drills?.open ?? rollouts?.open) !== undefined) return [{ event }];
  const isOfPrimary = outage.writesStopTime !== undefined || last?.outage?.startTime === outage.startTime;
  const kind = isOfPrimary ? 'PrimaryChanged' : 'ProgramTrouble';
  const isOfSwitchover = last?.outage?.startTime === outage.startTime && !isIncident(last);
  // The downtime of a restore is planned, as is that of a switchover's programs. It is no incident's recovery.
  const isIntended =
    outage.cause === Reason.RestoreInProgress || (isOfSwitchover && outage.writesStopTime === undefined);
  const notice = { kind, subject: `outage-${outage.startTime}`, severity: 'info', ...ended } as const;
  return [{ event, notice: isIntended ? notice : { ...notice, part: 'recovery' } }];
}

const lossFields = ['lostBytes', 'lostBytesExact', 'preserved', 'preservedBytes'] as const;

/** An exact loss is reported once: expiring keys may keep raising the count until the old primary is demoted. */
const isRepeat = (known: TransitionRecord, last: TransitionRecord): boolean =>
  known.lostBytesExact === true && (known.lostBytes ?? 0) > 0 && last.preserved === known.preserved;

/** Reports a corrected count of lost writes: the old primary is back, and its data shows more exactly what was lost. */
function lossRecount({ lastTransition: known }: Status, after: Status): Occurrence[] {
  const last = after.lastTransition;
  if (last === undefined || known === undefined || !isSameChange(last, known)) return [];
  if (lossFields.every((field) => last[field] === known[field]) || isRepeat(known, last)) return [];
  const message = `The lost writes of the ${last.kind.toLowerCase()} ${fromToText(last)} in epoch ${last.epoch} were counted again: ${lossTexts(last).join(', ')}.`;
  const event = observed(last.lostBytes === 0 ? 'info' : 'warning', Reason.LossRecounted, message);
  const notice = recountNotice(withoutPendingSnapshot(known, after), withoutPendingSnapshot(last, after));
  return [{ event, notice }];
}

export const fromToText = ({ from, to }: { from?: string | undefined; to: string }): string =>
  from === undefined ? `to ${to}` : `from ${from} to ${to}`;

/** Notifies only if the recount adds an exact count, the first known loss or a snapshot. `known` is the old record. */
function recountNotice(known: TransitionRecord, last: TransitionRecord): News | undefined {
  const texts = lossTexts(last);
  if (texts.join() === lossTexts(known).join()) return undefined;
  if (isRepeat(known, last)) return undefined;
  const from = last.from ?? 'the old primary';
  const common = { kind: 'PrimaryChanged', subject: `epoch-${last.epoch}` } as const;
  const isFirstLoss = last.lostBytesKnown === true && !known.lostBytes && (last.lostBytes ?? 0) > 0;
  if (last.lostBytes === undefined || (last.lostBytesExact === false && !isFirstLoss)) {
    // Still not exact. That is only worth a message when there is a snapshot to inspect.
    if (last.preserved === undefined || last.preserved === known.preserved) return undefined;
    const title = `A snapshot of ${from} is kept`;
    return { ...common, severity: 'info', title, text: sentences(texts), part: 'aftermath' };
  }
  const isLost = last.lostBytes > 0;
  const title = `The failover to ${last.to} lost ${isLost ? '' : 'no '}writes`;
  const text = `${from} is back, so they could be counted. ${sentences(texts)}`;
  return {
    ...common,
    severity: isLost ? 'warning' : 'info',
    title,
    text,
    part: isLost ? 'loss' : 'aftermath',
  };
}

function whereKept(snapshot: PreservedSnapshot): string {
  const { node, path } = snapshot;
  return placeOf(snapshot) === node ? `${node}:${path}` : `${path} on ${placeOf(snapshot)}`;
}

function newSnapshots(before: Status, after: Status): Occurrence[] {
  const { preserved = [], lastTransition } = after;
  const known = new Set((before.preserved ?? []).map(({ node, path: at }) => `${node}:${at}`));
  // A new snapshot is pending until its comparison with the primary's data ends or times out. It is then `settled`.
  const settled = settledSnapshots(before, after);
  return preserved.flatMap((snapshot, index) => {
    const { node, path: at, bytes, comparison } = snapshot;
    const place = `${node}:${at}`;
    if (isDamagedFiles(snapshot)) {
      const text = `Damaged data files of ${node} were set aside in ${place} (${plural(bytes, 'byte')}).`;
      return known.has(place) ? [] : [{ event: done('info', Reason.DataPreserved, text) }];
    }
    const found = comparison === undefined ? '' : ` ${comparisonText(comparison)}`;
    const event = done(
      'info',
      Reason.DataPreserved,
      `The data of ${node} was copied to ${whereKept(snapshot)} (${plural(bytes, 'byte')}).${found}`,
    );
    if (settled.includes(snapshot)) return [{ event, notice: snapshotNotice(snapshot, found, after) }];
    // Skip an old snapshot that is listed again only because its host now has fewer.
    if (preserved.slice(0, index).some((newer) => known.has(`${node}:${newer.path}`))) return [];
    // Skip a snapshot that is pending or known, or that the event of its change of primary has already reported.
    if (isPending(snapshot) || known.has(place) || lastTransition?.preserved === place) return [];
    return [{ event }];
  });
}

/** The notification that an old primary's snapshot is kept. A standby's snapshot has a finding instead. */
function snapshotNotice(snapshot: PreservedSnapshot, found: string, { history }: Status): News | undefined {
  const { node, path, bytes } = snapshot;
  const record = history?.find(({ preserved }) => preserved === `${node}:${path}`);
  if (record === undefined) return undefined;
  const text = `The snapshot is at ${whereKept(snapshot)} (${formatBytes(bytes)}).${found}`;
  const severity = holdsLostWrites(snapshot) ? 'warning' : 'info';
  const caveat = hasNothingToRestore(snapshot) ? ', but has nothing to restore' : '';
  const title = `A snapshot of ${node} is kept${caveat}`;
  return {
    kind: 'PrimaryChanged',
    subject: `epoch-${record.epoch}`,
    severity,
    text,
    part: 'aftermath',
    title,
  };
}

const logAdvice = ({ spec }: Target, node: string | undefined, unit: string): string =>
  unitLog({ spec: spec.nodes.find(({ name }) => name === node) }, unit).message;

/** Reports each restart of a hung program: it has caused downtime, and may hang again. */
function restartNotices(
  { hungUnits: known = [] }: Status,
  { hungUnits = [], currentPrimary }: Status,
): readonly News[] {
  return hungUnits.flatMap(({ name, node, since, restarts }): News | News[] => {
    if (restarts <= (known.find((one) => one.name === name)?.restarts ?? 0)) return [];
    const place = node === undefined ? '' : ` on ${node}`;
    return {
      kind: 'ProgramTrouble',
      part: 'fault',
      subject: `hung-${name}`,
      variant: node,
      severity: 'warning',
      title: `${name} hung${place} and is restarted`,
      text: `It gave no sign of life since ${formatTime(since)}.`,
      advice: (target) => logAdvice(target, node ?? currentPrimary, name),
    };
  });
}

function exitNotices(before: Status, { unitExits = [] }: Status): readonly News[] {
  const { unitExits: known = [] } = before;
  const lacksRedis = openOutage(before)?.writesStopTime !== undefined;
  return unitExits
    .filter((exit) => !known.some(({ name, time }) => name === exit.name && time === exit.time))
    .map(({ name, node, result }) => ({
      kind: 'ProgramTrouble',
      part: lacksRedis ? 'consequence' : 'fault',
      subject: `exited-${name}`,
      variant: result === 'watchdog' ? `${node}/watchdog` : node,
      severity: 'warning',
      title:
        result === 'watchdog'
          ? `${name} hung on ${node}, and systemd's watchdog killed it`
          : `${name} exited unexpectedly on ${node}`,
      text: 'It does no work until it has restarted and loaded.',
      advice: (target) => logAdvice(target, node, name),
    }));
}

function startedRepair(record: RepairRecord): Occurrence {
  const { title, text } = repairText(record);
  const kind = record.name === undefined ? 'ProtectionLost' : 'ProgramTrouble';
  const subject = ['repair', record.kind, record.node, record.name ?? []].flat().join('-');
  const event = decided('warning', Reason.RepairStarted, `${title}. ${text}`);
  const part = ['crashedRedis', 'failedResyncs', 'pausedWrites'].includes(record.kind)
    ? 'consequence'
    : 'aftermath';
  return { event, notice: { kind, subject, severity: 'info', title, text, part } };
}

function rollback(before: Status, { failedAttempt: attempt }: Status): Occurrence[] {
  if (attempt === undefined || attempt.time === before.failedAttempt?.time) return [];
  const { to, back, message, retryTime } = attempt;
  const needsOperator = waitsForPerson(attempt);
  const title = `The switchover to ${to} was rolled back`;
  const retry = needsOperator
    ? 'does not try again by itself'
    : `tries again at ${wholeSecond(Date.parse(retryTime))}`;
  const next = `${back === undefined ? '' : `${back} becomes primary again. `}The controller ${retry}.`;
  // The attempt's own message may end with a command.
  const event = decided('warning', Reason.ChangeRolledBack, `${title}. ${next} The reason: ${message}`);
  // The rollout fails, and its notification gives the cause.
  if (before.rollouts?.open !== undefined) return [{ event }];
  const news = { subject: `attempt-${to}`, severity: 'warning', title, text: `${message}\n${next}` } as const;
  if (!needsOperator) return [{ event, notice: { ...news, kind: 'PrimaryChanged' } }];
  const advice = (target: Target) => `Fix the cause, then run: ${operatorCommand(target, 'switchover', to)}`;
  return [{ event, notice: { ...news, kind: 'ActionNeeded', advice } }];
}

/** Describes what power fencing did to the old primary `name`. The text ends with a space or newline, or is empty. */
function powerText(name: string, status: Status, { spec }: Pick<Situation, 'spec'>): string {
  const fence = spec.nodes.find((node) => node.name === name)?.fence;
  const powerFence = status.powerFences?.find(({ node }) => node === name);
  // `order` is a power-off command. `offByOrder` is true if that switched the node off, and false if it was found off.
  const { failure, order, offByOrder } = powerFence ?? {};
  if (fence === undefined) return '';
  if (offByOrder === false)
    return `${name} was found off, and stays off until you switch it on. If it is a saved VM, discard the saved state first. `;
  if (status.fences?.some(({ node, proof }) => node === name && proof === 'PoweredOff') === true) {
    if (offByOrder === undefined) return `The fence has confirmed that ${name} is off. `;
    return wantsPowerOn(fence)
      ? `The controller has switched ${name} off, and switches it on again. `
      : `The controller has switched ${name} off. It stays off until you switch it on. `;
  }
  if (failure !== undefined) return `The fence has failed to power ${name} off: ${failure}\n`;
  if (order !== undefined) return `The controller has ordered ${name} off, and has no confirmation yet. `;
  const isUnused = powerFence !== undefined && !isFenceInUse({ powerFence });
  return isUnused ? `The fence of ${name} was not used, since it may point at another machine. ` : '';
}
