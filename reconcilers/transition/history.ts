/**
 * Maintains `status.history`, newest first: completed changes of primary, and stops of programs by a node's watchdog.
 */
import type { Status, TransitionRecord } from '../../crd/status.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { epochOf } from '../facts/situation.ts';
import { type Clocks, instantOf, isInFuture, secondsSince, stamp } from '../facts/time/wall-clock.ts';
import { Reason } from '../reasons.ts';

export const historyLength = 20;

export function withRecord(
  status: Status,
  record: TransitionRecord,
): Pick<Status, 'lastTransition' | 'history'> {
  return { lastTransition: record, history: [record, ...(status.history ?? [])].slice(0, historyLength) };
}

export function secondsSinceReplaced({ history }: Status, node: string, clocks: Clocks): number | undefined {
  const time = history?.find(({ from }) => from === node)?.completionTime;
  return time === undefined || isInFuture(clocks, time) ? undefined : secondsSince(clocks, time);
}

/**
 * A host reports a stop's age, so its computed time drifts. Times match within this (ms), plus 1 ms per second of age.
 */
const maxDriftMs = 10_000;

export const isWatchdogStop = ({ cause }: TransitionRecord): boolean => cause === Reason.StoppedByWatch;

export const watchdogStopText = ({ to, startTime }: TransitionRecord): string =>
  `${to} stopped its programs at ${startTime} because it had lost contact with the controller and with every replica.`;

/** Adds to the history each stop of programs by a node's watchdog while no controller was there. */
export function withWatchdogStops({ status, nodes, now, wall }: GroupFacts): Pick<Status, 'history'> {
  let { history = [] } = status;
  for (const { name, host } of nodes) {
    const secondsAgo = host.state === 'answers' ? host.stoppedByWatchdogSeconds : undefined;
    if (secondsAgo === undefined) continue;
    const at = now - secondsAgo * 1000;
    const isKnown = history.some(
      (record) =>
        isWatchdogStop(record) &&
        record.to === name &&
        Math.abs(instantOf(wall, record.startTime) - at) < maxDriftMs + secondsAgo,
    );
    if (isKnown) continue;
    const time = { startTime: stamp(wall, at), completionTime: stamp(wall, at) };
    const record = {
      kind: 'Adoption',
      to: name,
      epoch: epochOf(status),
      cause: Reason.StoppedByWatch,
      ...time,
    } as const;
    // The record is no real adoption, so it goes second: `recountLosses` expects the last change of primary
    // at the head.
    const head = status.lastTransition === undefined ? 0 : 1;
    history = history.toSpliced(head, 0, record).slice(0, historyLength);
  }
  return history.length === 0 ? {} : { history };
}

export const isSameChange = (one: TransitionRecord, other: TransitionRecord | undefined): boolean =>
  one.epoch === other?.epoch && one.completionTime === other.completionTime;

/** Returns the changes of primary that were completed between the old and the new status, oldest first. */
export function freshChanges(
  before: Status,
  { lastTransition: last, history = [] }: Status,
): readonly TransitionRecord[] {
  // One status write may add several: a change of primary, and a later data loss on its new primary.
  const records = last === undefined ? [] : [last, ...history.slice(1).filter((one) => !isWatchdogStop(one))];
  const known = records.findIndex((record) => isSameChange(record, before.lastTransition));
  const fresh = before.lastTransition === undefined ? records : records.slice(0, known === -1 ? 1 : known);
  return fresh.toReversed();
}

export function freshWatchdogStops(before: Status, { history = [] }: Status): readonly TransitionRecord[] {
  const known = new Set(
    before.history?.filter(isWatchdogStop).map(({ to, startTime }) => `${to} ${startTime}`),
  );
  return history.filter((record) => isWatchdogStop(record) && !known.has(`${record.to} ${record.startTime}`));
}
