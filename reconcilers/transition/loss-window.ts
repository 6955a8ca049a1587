/**
 * Dates the writes that a failover may have lost. Users check exactly this span against their other records, so both
 * ends rest on proofs, and an end without one is left open.
 */
import type { LossWindow } from '../../crd/status/loss-window-status.ts';
import type { Transition, TransitionRecord } from '../../crd/status.ts';
import { isFenced } from '../facts/closed-to-writes.ts';
import { nodeOf } from '../facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { PrimaryMark } from '../facts/memory.ts';
import { holdsMark } from '../facts/replication/primary-marks.ts';
import { pastInstantOf, restamp, stamp } from '../facts/time/wall-clock.ts';
import { hasExited, wroteUntil } from '../fencing/unreplicated-writes.ts';
import { withFields } from '../fields.ts';
import type { Change } from './change.ts';

type Position = NonNullable<Transition['lastReplicated']>;

/** `status.primaryLastSeen` is dated at the end of its probe, which may have waited this long (ms) for a host. */
const maxProbeMs = 10_000;

/** Returns the latest position of the old primary that the target of a failover is proved to have. */
export function lastReplicated(
  group: GroupFacts,
  { kind, from, to }: Change,
): Pick<Transition, 'lastReplicated'> {
  const { memory } = nodeOf(group, to);
  if (kind !== 'Failover' || from === to) return {};
  const { primaryLastSeen, transition } = group.status;
  const marksOf = (position: Position | undefined, earlierMs = 0): PrimaryMark[] =>
    position === undefined ? [] : [{ ...position, at: pastInstantOf(group, position.time) - earlierMs }];
  // A failover that replaces an unfinished one also covers what that one lost.
  const unfinished = marksOf(transition?.lastReplicated);
  const [latest] = [...unfinished, ...(memory.primaryMarks ?? []), ...marksOf(primaryLastSeen, maxProbeMs)]
    .filter(({ at }) => Number.isFinite(at) && unfinished.every((limit) => at <= limit.at))
    .filter((mark) => holdsMark(group, to, mark))
    .sort((one, other) => other.at - one.at);
  if (latest === undefined) return {};
  const { replicationId, offset, at } = latest;
  return { lastReplicated: { replicationId, offset, time: stamp(group.wall, at) } };
}

/** Returns the window of a failover that is being closed. */
export function lossWindowOf(group: GroupFacts, open: Transition): Pick<TransitionRecord, 'lossWindow'> {
  const { kind, from, to, lastReplicated: position } = open;
  if (kind !== 'Failover' || from === undefined) return {};
  // The target may have restarted with older data since the failover began.
  const isHeld = position !== undefined && holdsMark(group, to, position);
  const start = isHeld ? { startTime: restamp(group.wall, position.time) } : {};
  return { lossWindow: withWindowEnd(group, start, nodeOf(group, from)) };
}

/** Ends the window once the old primary is known to accept no writes, and reopens it if that is back and accepts some. */
export function withWindowEnd(group: GroupFacts, window: LossWindow, old: NodeFacts): LossWindow {
  const isWritable = old.primary !== undefined && !isFenced(old.data);
  // A node that was promoted after it had rejoined belongs to a later change.
  const hasRejoined = old.data?.previousReplicationId === group.status.primaryReplicationId;
  if (isWritable && !hasRejoined) return withFields(window, { endTime: undefined });
  const hasStopped =
    old.data === undefined ? hasExited(old) || wroteUntil(old, group) < group.now : !isWritable;
  return hasStopped && window.endTime === undefined
    ? { ...window, endTime: stamp(group.wall, group.now) }
    : window;
}
