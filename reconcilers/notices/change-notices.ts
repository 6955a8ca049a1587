import type { FailedAttempt, Status, TransitionRecord } from '../../crd/status.ts';
import { isOfDrill } from '../drill/drill.ts';
import { drillNames } from '../drill/drill-names.ts';
import { operatorCommand } from '../facts/operator-command.ts';
import { freshRepairs } from '../facts/repairs.ts';
import { keptId } from '../facts/replication/kept-copies.ts';
import {
  comparisonText,
  hasNothingToRestore,
  settledSnapshots,
  withoutPendingSnapshot,
} from '../facts/replication/snapshot-comparisons.ts';
import { shellWord } from '../facts/shell-word.ts';
import type { Situation } from '../facts/situation.ts';
import { Reason } from '../reasons.ts';
import {
  describeChange,
  endedOutage,
  lossTexts,
  prunedSnapshots,
  sentences,
} from '../report/change-lines.ts';
import { formatBytes, formatTime } from '../report/quantities.ts';
import { repairText } from '../report/repairs/repair-text.ts';
import { waitsForPerson } from '../transition/failed-attempt.ts';
import { freshChanges, freshWatchStops, isSameChange, watchStopText } from '../transition/history.ts';
import type { Draft } from './draft.ts';

type Target = Pick<Situation, 'spec' | 'commandOptions'>;
type News = Omit<Draft, 'to' | 'state'>;

/** What happened between two records of status, as messages to people. */
export function changeNotices(before: Status, after: Status, target: Target): readonly News[] {
  return [
    ...freshWatchStops(before, after).map(
      (record): News => ({
        kind: 'ProgramTrouble',
        subject: `stopped-${record.to}`,
        severity: 'warning',
        title: `${record.to} has stopped its programs`,
        text: `${watchStopText(record)} They start again beside the primary as soon as the controller knows which node that is.`,
      }),
    ),
    ...freshChanges(before, after)
      .filter((record) => !isOfDrill(after, record) && !isPartOfRollout(after, record))
      .map((record) => changed(withoutPendingSnapshot(record, after), target)),
    ...drilled(before, after, target),
    ...recovered(before, after),
    ...rolledOut(before, after, target),
    ...failedRestore(before, after),
    ...recounted(before, after),
    ...kept(before, after, target),
    ...pruned(before, after),
    ...restarted(before, after),
    ...exited(before, after),
    ...repaired(before, after),
    ...rolledBack(before, after, target),
  ];
}

/** A switchover that outlasts its rollout is reported on its own. */
const isPartOfRollout = ({ rollouts }: Status, { cause }: TransitionRecord): boolean =>
  cause === Reason.Rollout && rollouts?.open !== undefined;

/** The changes that a drill made are told in one message, when it is over. */
function drilled({ drills: known }: Status, { drills }: Status, target: Target): readonly News[] {
  const last = drills?.last;
  if (last === undefined || last.startTime === known?.last?.startTime) return [];
  const { kind, outcome, message } = last;
  const common = { subject: 'drill', title: `${drillNames[kind]} ${outcomes[outcome]}` };
  if (outcome !== 'Failed') return [{ ...common, kind: 'PrimaryChanged', severity: 'info', text: message }];
  const next = `The schedule waits until one has passed. To hold one, run: ${operatorCommand(target, 'drill', 'switchover')}`;
  return [{ ...common, kind: 'ActionNeeded', severity: 'warning', text: `${message} ${next}` }];
}

const outcomes = { Passed: 'has passed', Failed: 'has failed', Stopped: 'was stopped' } as const;

/** One notification stands for a rollout and its switchovers. */
function rolledOut(before: Status, { rollouts }: Status, target: Target): readonly News[] {
  const last = rollouts?.last;
  if (last === undefined || last.request === before.rollouts?.last?.request) return [];
  const { outcome, message, node } = last;
  const subject = 'rollout';
  if (outcome === 'Completed')
    return [
      { subject, kind: 'PrimaryChanged', severity: 'info', title: 'The rollout is complete', text: message },
    ];
  const title = outcome === 'Failed' ? `The rollout failed on ${node}` : 'The rollout was stopped';
  const text = `${message}\nThe nodes may now have different versions loaded. Once the cause is fixed, run: ${operatorCommand(target, 'rollout')}`;
  return [{ subject, kind: 'ActionNeeded', severity: 'warning', title, text }];
}

/** The operator who asked for a restore knows that it was refused or cancelled. */
function failedRestore(before: Status, { restores }: Status): readonly News[] {
  const last = restores?.last;
  if (last?.failure?.kind !== 'Failed' || last.request === before.restores?.last?.request) return [];
  const title = 'The restore failed';
  return [
    { subject: 'restore', kind: 'ActionNeeded', severity: 'warning', title, text: last.failure.message },
  ];
}

/** A drill or rollout reports its own downtime. */
function recovered(before: Status, after: Status): readonly News[] {
  const { outage, lastTransition: last, drills, rollouts } = after;
  const ended = endedOutage(before, after);
  if (ended === undefined || outage === undefined || (drills?.open ?? rollouts?.open) !== undefined)
    return [];
  const isOfPrimary = outage.writesStopTime !== undefined || last?.outage?.startTime === outage.startTime;
  const kind = isOfPrimary ? 'PrimaryChanged' : 'ProgramTrouble';
  return [{ kind, subject: `outage-${outage.startTime}`, severity: 'info', ...ended }];
}

function changed(record: TransitionRecord, target: Target): News {
  const { kind, from, epoch } = record;
  const { title, severity, downtime, losses } = describeChange(record);
  const previous = kind === 'Adoption' && from !== undefined ? [`the previous primary was ${from}`] : [];
  const facts = sentences([...downtime, ...losses, ...previous]);
  const text = kind === 'Failover' ? `${facts} ${afterFailover(from, target)}` : facts || `${title}.`;
  return { kind: 'PrimaryChanged', subject: `epoch-${epoch}`, severity, title, text };
}

/** What people may do now. The command ends the message. */
function afterFailover(from: string | undefined, target: Target): string {
  if (from === undefined) return '';
  const back = `Once ${from} works again, it becomes a standby by itself.`;
  if (target.spec.primary !== from) return back;
  return target.spec.failback.policy === 'Automatic'
    ? `${back} Later it becomes primary again, also by itself.`
    : `${back} To make it primary again after that, run: ${operatorCommand(target, 'failback')}`;
}

/** The old primary came back, and its data shows what was lost. */
function recounted(before: Status, after: Status): readonly News[] {
  const known = before.lastTransition && withoutPendingSnapshot(before.lastTransition, after);
  const last = after.lastTransition && withoutPendingSnapshot(after.lastTransition, after);
  if (last === undefined || known === undefined || !isSameChange(last, known)) return [];
  const texts = lossTexts(last);
  if (texts.join() === lossTexts(known).join()) return [];
  const from = last.from ?? 'the old primary';
  const common = { kind: 'PrimaryChanged', subject: `epoch-${last.epoch}` } as const;
  if (last.lostBytesExact === false || last.lostBytes === undefined) {
    // Still an estimate. That is only worth a message when there is a copy to look into.
    if (last.preserved === undefined || last.preserved === known.preserved) return [];
    const title = `The data that only ${from} had is kept`;
    return [{ ...common, severity: 'info', title, text: sentences(texts) }];
  }
  const isLost = last.lostBytes > 0;
  const title = `The failover to ${last.to} lost ${isLost ? '' : 'no '}writes`;
  const text = `${from} is back, so they could be counted. ${sentences(texts)}`;
  return [{ ...common, severity: isLost ? 'warning' : 'info', title, text }];
}

/** The snapshot of an old primary stays. A standby's has a finding of its own. */
const kept = (before: Status, after: Status, target: Target): readonly News[] =>
  settledSnapshots(before, after).flatMap((snapshot): News[] => {
    const { node, path, bytes, comparison } = snapshot;
    const record = after.history?.find(({ preserved }) => preserved === `${node}:${path}`);
    if (record === undefined) return [];
    const found = comparison === undefined ? '' : ` ${comparisonText(comparison)}`;
    const text = `The snapshot is at ${node}:${path} (${formatBytes(bytes)}).${found}`;
    const common = { kind: 'PrimaryChanged', subject: `epoch-${record.epoch}`, severity: 'info' } as const;
    if (!hasNothingToRestore(snapshot))
      return [{ ...common, title: `The data that only ${node} had is kept`, text }];
    const dismiss = operatorCommand(target, 'dismiss', keptId(snapshot));
    const title = `A snapshot of ${node} is kept, but has nothing to restore`;
    return [{ ...common, title, text: `${text} To delete it, run: ${dismiss}` }];
  });

const pruned = (before: Status, after: Status): readonly News[] =>
  prunedSnapshots(before, after).map(({ node, message }) => ({
    kind: 'ActionNeeded',
    subject: `snapshots-deleted-${node}`,
    severity: 'warning',
    title: `Preserved snapshots of ${node} were deleted`,
    text: `${message} Free space there, or the next snapshot deletes more.`,
  }));

/** A program that hung and works again after a restart: it may hang again, and stood still until now. */
function restarted({ hungUnits: known = [] }: Status, { hungUnits = [] }: Status): readonly News[] {
  return hungUnits.flatMap(({ name, node, since, restarts }): News[] => {
    if (restarts <= (known.find((one) => one.name === name)?.restarts ?? 0)) return [];
    const place = node === undefined ? '' : ` on ${node}`;
    return [
      {
        kind: 'ProgramTrouble',
        subject: `hung-${name}`,
        severity: 'warning',
        title: `${name} hung${place} and is restarted`,
        text: `It gave no sign of life since ${formatTime(since)}. Its log there says why: journalctl -u ${shellWord(name)}`,
      },
    ];
  });
}

function exited({ unitExits: known = [] }: Status, { unitExits = [] }: Status): readonly News[] {
  return unitExits
    .filter((exit) => !known.some(({ name, time }) => name === exit.name && time === exit.time))
    .map(({ name, node, result }) => ({
      kind: 'ProgramTrouble',
      subject: `exited-${name}`,
      severity: 'warning',
      title:
        result === 'watchdog'
          ? `${name} hung on ${node}, and systemd's watchdog killed it`
          : `${name} exited unexpectedly on ${node}`,
      text: `It does no work until it has restarted and loaded. For the cause, run on ${node}: journalctl -u ${shellWord(name)}`,
    }));
}

const repaired = (before: Status, after: Status): readonly News[] =>
  freshRepairs(before, after).map((repair) => ({
    kind: repair.name === undefined ? 'ProtectionLost' : 'ProgramTrouble',
    subject: ['repair', repair.kind, repair.node, repair.name ?? []].flat().join('-'),
    severity: 'info',
    ...repairText(repair),
  }));

function rolledBack(before: Status, { failedAttempt: attempt }: Status, target: Target): readonly News[] {
  if (attempt === undefined || attempt.time === before.failedAttempt?.time) return [];
  // The rollout fails, and its notification gives the cause.
  if (before.rollouts?.open !== undefined) return [];
  const waits = waitsForPerson(attempt);
  return [
    {
      kind: waits ? 'ActionNeeded' : 'PrimaryChanged',
      subject: `attempt-${attempt.to}`,
      severity: 'warning',
      title: `The switchover to ${attempt.to} was rolled back`,
      text: `${attempt.message} ${next(attempt, waits, target)}`,
    },
  ];
}

const next = ({ to }: FailedAttempt, waits: boolean, target: Target): string =>
  waits
    ? `The controller does not try again by itself. Fix the cause, then run: ${operatorCommand(target, 'switchover', to)}`
    : 'The controller tries again by itself.';
