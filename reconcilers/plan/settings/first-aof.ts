/**
 * Turns on the AOF of a running Redis (docs/design/settings.md#turning-on-the-aof). A Redis that starts with
 * `appendonly yes` ignores its RDB, and begins empty or stale unless the AOF is complete. INFO does not tell a first
 * rewrite from a later one, so `status.internal.firstAofs` lists each node until then, and its saves say `no`.
 */
import type { FirstAof } from '../../../crd/status/internal-status.ts';
import type { Status } from '../../../crd/status.ts';
import type { Effect } from '../../action.ts';
import { backoffMs } from '../../backoff.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import type { ServerView } from '../../facts/observation.ts';
import { activeRestore } from '../../facts/replication/restoring.ts';
import { pastInstantOf, stamp } from '../../facts/time/wall-clock.ts';
import type { Wording } from '../../facts/wording.ts';
import { unsavedNodes } from './config-files.ts';
import { canonical, isInBackoff } from './redis-config.ts';

export const aofOff = { appendonly: 'no' } as const;

type Group = Pick<GroupFacts, 'spec' | 'status'>;

const recordOn = ({ internal }: Status, name: string): FirstAof | undefined =>
  internal?.firstAofs?.find(({ node }) => node === name);

export const awaitsFirstAof = (status: Status, node: string): boolean => recordOn(status, node) !== undefined;

const isOff = ({ config }: ServerView): boolean => config.appendonly === aofOff.appendonly;

/** True if the spec asks for an AOF that the node's Redis does not write. */
export const lacksAof = ({ spec }: Group, { data }: NodeFacts): boolean =>
  data !== undefined && isOff(data) && canonical(spec.redis.config.appendonly ?? '') === 'yes';

const hasCompleteAof = (view: ServerView): boolean =>
  view.aofBytes !== undefined && !view.isAofRewriting && !view.isAofRewriteFailing && !view.isAofFailing;

/** For a node that `awaitsFirstAof`: true if it shows `appendonly yes`, which must not be saved yet. */
export const isAofUnfinished = (view: ServerView): boolean =>
  view.config.appendonly === 'yes' && !hasCompleteAof(view);

/**
 * True if the node's settings must be saved: with `no` before its first AOF begins, and with `yes` once it is complete.
 */
export function isAofUnsaved(group: Group, node: NodeFacts): boolean {
  if (!awaitsFirstAof(group.status, node.name)) return !group.spec.paused && lacksAof(group, node);
  return node.data !== undefined && hasCompleteAof(node.data);
}

/** A rewrite that is younger than its attempt by more than this (ms) is a repetition by Redis. */
const rewriteAgeToleranceMs = 3_000;

/** Redis reports a failed rewrite until one succeeds. In a later attempt, the rewrite must also have ended since. */
function hasFailed(group: GroupFacts, { state, since, failures }: FirstAof, view: ServerView): boolean {
  if (state === 'Failed' || view.isAofFailing === true) return true;
  if (view.isAofRewriteFailing !== true) return false;
  if (failures === undefined) return true;
  if (state === 'Off' || since === undefined) return false;
  return group.now - pastInstantOf(group, since) > (view.childSeconds ?? 0) * 1000 + rewriteAgeToleranceMs;
}

/** Computes the node's entry in `status.internal.firstAofs`. */
export function firstAofOf(group: GroupFacts, node: NodeFacts): FirstAof | undefined {
  const { name, data } = node;
  const record = recordOn(group.status, name);
  if (record === undefined) return isAofUnsaved(group, node) ? { node: name, state: 'Off' } : undefined;
  if (data === undefined) return record;
  if (isOff(data) ? !lacksAof(group, node) : hasCompleteAof(data)) return undefined;
  const state = isOff(data) ? 'Off' : hasFailed(group, record, data) ? 'Failed' : 'Writing';
  if (state === record.state) return record;
  const counted = record.state === 'Failed' && { failures: (record.failures ?? 0) + 1 };
  return { ...record, state, since: stamp(group.wall, group.now), ...counted };
}

/** The wait (ms) after the AOF was turned off again, in which a Redis that is about to stop can exit. */
const firstWaitMs = 5_000;
const maxWaitMs = 900_000;

function isWaiting(group: GroupFacts, { since, failures = 0 }: FirstAof): boolean {
  const waitMs = backoffMs(failures + 1, firstWaitMs, maxWaitMs);
  return since !== undefined && group.now - pastInstantOf(group, since) < waitMs;
}

/** Redis lets an AOF grow to this size before it rewrites it, however small the data set is. */
const smallAofBytes = 64 * 1024 * 1024;

/** An AOF doubles before it is rewritten to a new file. A disk that fills up makes Redis refuse writes. */
const lacksRoom = ({ host, data }: NodeFacts): boolean =>
  host.state === 'answers' &&
  (host.freeDataBytes ?? host.freeDiskBytes ?? Number.POSITIVE_INFINITY) <
    3 * (data?.usedMemoryBytes ?? 0) + smallAofBytes;

function diskObstacle(node: NodeFacts): Omit<Wording, 'fact'> | undefined {
  if (lacksRoom(node))
    return {
      why: 'An AOF needs free disk space of three times the memory in use, plus 64 MiB, and its host reports less.',
      step: `Free disk space on ${node.name}.`,
      more: 'The controller then turns the AOF on. To do without, set spec.redis.config.appendonly to "no".',
    };
  if (node.data?.diskFailing !== true) return undefined;
  return {
    why: 'Its last snapshot failed, so an AOF may fail too, and Redis would then refuse writes.',
    step: 'Fix the cause in its Redis log.',
    more: 'The controller turns the AOF on once a snapshot has succeeded.',
  };
}

/** Explains why the node has no AOF although the spec asks for one. undefined: it has one, or is about to get it. */
export function whyNoAof(group: GroupFacts, node: NodeFacts): Omit<Wording, 'fact'> | undefined {
  const obstacle = lacksAof(group, node) ? diskObstacle(node) : undefined;
  if (obstacle !== undefined || firstAofOf(group, node)?.failures === undefined) return obstacle;
  return {
    why: 'Redis has failed to write its first AOF, so the controller turned it off again.',
    step: 'Fix the cause in its Redis log, such as a full disk or a lack of memory.',
    more: 'The controller tries again by itself, at least every 15 minutes.',
  };
}

/** A rewrite delays a full resync, which in turn discards a replica's rewrite. Redis also refuses to stop during it. */
function isGoodTime(group: GroupFacts, node: NodeFacts, primary: NodeFacts): boolean {
  const { status, nodes } = group;
  if (status.transition !== undefined || activeRestore(status) !== undefined) return false;
  if (node.isLeaving || node.data?.isShuttingDown === true || node.data?.isSaving === true) return false;
  if (node.name !== primary.name) return node.follows === primary.name && node.replica?.link === 'up';
  return nodes.every(({ replica }) => replica?.link !== 'syncing');
}

/**
 * Plans to turn the AOF on, and off again if it fails. Neither is saved. A node in `planned` waits, as does one with
 * unsaved settings, because a CONFIG REWRITE would interrupt its AOF.
 */
export function firstAofActions(group: GroupFacts, primary: NodeFacts, planned: readonly Effect[]): Effect[] {
  return group.nodes.flatMap((node): Effect[] => {
    const { name, data, memory } = node;
    const record = awaitsFirstAof(group.status, name) ? firstAofOf(group, node) : undefined;
    if (data === undefined || record === undefined) return [];
    const change = { kind: 'applyConfig', node: name, replicationLogin: false, isTransient: true } as const;
    if (record.state === 'Failed') return [{ ...change, settings: aofOff }];
    const isBusy =
      planned.some((action) => 'node' in action && action.node === name) ||
      (unsavedNodes(group, []).includes(name) && memory.unwritable === undefined);
    const isDue =
      record.state === 'Off' &&
      !isWaiting(group, record) &&
      !isInBackoff(node, 'appendonly', 'yes', group.now);
    const mayBegin = isDue && !isBusy && diskObstacle(node) === undefined && isGoodTime(group, node, primary);
    return mayBegin ? [{ ...change, settings: { appendonly: 'yes' } }] : [];
  });
}
