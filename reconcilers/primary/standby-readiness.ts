/**
 * Answers whether the standby is ready, and the window open, for a move that can wait: a switchover, drain, failback,
 * rollout or drill. Status and `rehearse` report the same readiness. A failover, and a move that ends an outage, never
 * ask.
 */

import { forCount } from '../../crd/plural.ts';
import { type Check, firstAmong, firstFinding } from '../checklist.ts';
import { say } from '../facts/advice.ts';
import { isVacated } from '../facts/drained-nodes.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { isRemoved } from '../facts/members.ts';
import { understudy } from '../facts/operator-command.ts';
import { loadingPrograms } from '../facts/programs/loading.ts';
import { outdatedPrograms } from '../facts/programs/outdated-code.ts';
import type { FileMemory } from '../facts/programs/rehearsal.ts';
import { isLoaded, programsExcept } from '../facts/programs/rolling-out.ts';
import { onWall, pastInstantOf, stampSecond } from '../facts/time/wall-clock.ts';
import { windowOpensAt } from '../facts/time/window-opening.ts';
import { worded } from '../facts/wording.ts';
import { whyStopInDoubt } from '../fencing/uncontained-units.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';
import { hasExpired } from '../requests/accept.ts';
import { lockedOutClients } from './client-access.ts';

export interface Move {
  readonly group: GroupFacts;
  readonly from: NodeFacts;
  readonly to: NodeFacts;
  /** Absent: no move is asked for, so every difference counts. */
  readonly cause?: Reason;
}

/** Clocks that differ by more than this (s) are reported, here and by `doctor`. */
export const maxSkewSeconds = 5;

/** Redis replicates an expiry as a point in time, so a new primary expires keys by its own clock. */
const clocksAgree: Check<Move> = ({ from, to }) => {
  const ahead = (to.data?.clockAheadSeconds ?? 0) - (from.data?.clockAheadSeconds ?? 0);
  if (from.data === undefined || Math.abs(ahead) <= maxSkewSeconds) return undefined;
  const [side, effect] = ahead > 0 ? ['ahead of', 'early'] : ['behind', 'late'];
  const fact = `The clock of ${to.name} is over ${maxSkewSeconds} s ${side} that of ${from.name}, so locks, sessions and other keys would expire too ${effect} there.`;
  const step = "Synchronise both machines' clocks.";
  return worded({ reason: Reason.ClocksDiffer, subject: to.name, fact, step });
};

/** The causes by which an operator may mean to put new code to work. The others return, or are automatic. */
const deliberateCauses: readonly (Reason | undefined)[] = [
  Reason.Requested,
  Reason.FailbackRequested,
  Reason.NodeDrained,
  Reason.Rollout,
];

/**
 * True if the latest deployment was seen on the standby. It does not count if it only catches up with a
 * version that the primary has left.
 */
function isNewer({ digest, since, former }: FileMemory, primary: FileMemory): boolean {
  if (digest === null || former === undefined || since <= primary.since) return false;
  return former.includes(primary.digest) || primary.former?.includes(digest) !== true;
}

interface ComparedFile {
  readonly path: string;
  /** How the version on `to` relates to that on `from`. */
  readonly version: 'same' | 'newer' | 'other';
}

/** Compares the `sameFiles` that both nodes have hashed. */
export const comparedFiles = ({ group, from, to }: Move): ComparedFile[] =>
  group.spec.units
    .flatMap(({ sameFiles = [] }) => sameFiles)
    .flatMap((path): ComparedFile[] => {
      const [here, there] = [from, to].map(({ memory }) => memory.rehearsal?.files[path]);
      if (here === undefined || there === undefined) return [];
      if (here.digest === there.digest) return [{ path, version: 'same' }];
      return [{ path, version: isNewer(there, here) ? 'newer' : 'other' }];
    });

const filesMatch: Check<Move> = (move) =>
  firstAmong(comparedFiles(move), ({ path, version }) => {
    const { from, to, cause } = move;
    if (version === 'same' || (version === 'newer' && deliberateCauses.includes(cause))) return undefined;
    const fact = `${path} on ${to.name} is not what ${from.name} has (units[].sameFiles).`;
    const step = 'Deploy the same version to both.';
    return worded({ reason: Reason.FilesDiffer, subject: `${to.name}/${path}`, fact, step });
  });

/** An outdated program that the controller restarts only delays a move. One that it keeps is a difference. */
const noOldCodeIsKept: Check<Move> = ({ group, to, cause }) => {
  const name = outdatedPrograms(group, to).find(({ kept }) => kept !== undefined)?.unit.name;
  // A rollout restarts it in any case.
  if (name === undefined || cause === Reason.Rollout) return undefined;
  const message = `${name} waits on ${to.name} with older code than its files (units[].sameFiles).`;
  return { reason: Reason.FilesDiffer, subject: `${to.name}/${name}`, message };
};

const differences: readonly Check<Move>[] = [clocksAgree, filesMatch, noOldCodeIsKept];

/** `--force` counts for one move: it ends after a minute, or when a change of primary has begun since. */
function isForced(group: GroupFacts): boolean {
  const { overrides, status, wall } = group;
  if (overrides.forcedAt === undefined || hasExpired(overrides.forcedAt, group)) return false;
  const last = status.lastTransition?.startTime;
  return last === undefined || onWall(wall, pastInstantOf(group, last)) < overrides.forcedAt;
}

/** A commit or a policy may have asked for the move, so there need not be a command to repeat. */
function howToForce({ group, from, to, cause }: Move): Advice {
  if (cause === Reason.Drill || cause === Reason.Rollout) return { message: 'add --force to the command.' };
  const isDrainCommand =
    cause === Reason.NodeDrained && group.overrides.drains?.some(({ node }) => node === from.name);
  const move = isDrainCommand ? ['drain', from.name] : ['switchover', to.name];
  return say`run: ${understudy(group, ...move, '--force')}`;
}

/** A drill or rollout is checked when it begins. After that, it must be able to bring the primary back. */
const isUnderWay = ({ group: { status }, cause }: Move): boolean =>
  (cause === Reason.Drill && status.drills?.open !== undefined) ||
  (cause === Reason.Rollout && status.rollouts?.open !== undefined);

const nothingDiffers: Check<Move> = (move) => {
  const finding = isUnderWay(move) || isForced(move.group) ? undefined : firstFinding(differences, move);
  return finding && worded({ ...finding, more: say`To go on regardless, ${howToForce(move)}` });
};

/** Until when (ms) `switchover.window` holds planned moves. undefined: it is open, or `--force` passes it. */
export const windowHoldsUntil = (group: GroupFacts): number | undefined =>
  isForced(group) ? undefined : windowOpensAt(group.spec.switchover.window, group);

export const windowIsOpen: Check<Move> = (move) => {
  const { group, from, to, cause } = move;
  // An automatic failback has waited for its window already. A node that has left the spec may stop at any moment.
  const isExempt = cause === Reason.FailbackPolicy || isRemoved(from.spec) || isUnderWay(move);
  const opensAt = isExempt ? undefined : windowHoldsUntil(group);
  if (opensAt === undefined) return undefined;
  const time = stampSecond(group.wall, opensAt);
  const fact =
    cause === Reason.Drill || cause === Reason.Rollout
      ? `switchover.window is closed until ${time}.`
      : `The move to ${to.name} waits until ${time}, when switchover.window opens.`;
  return worded({ reason: Reason.WaitingForWindow, fact, step: say`To go on now, ${howToForce(move)}` });
};

/** A rollout never goes on with a program that has not loaded. It fails instead, and has its own time limit. */
const programsHaveLoaded: Check<Move> = ({ group, to, cause }) => {
  const isRollout = cause === Reason.Rollout;
  const names = isRollout ? programsExcept(group, to, isLoaded) : loadingPrograms(group, to);
  if (names.length === 0 || (!isRollout && cause !== undefined && isForced(group))) return undefined;
  const fact = `${names.join(', ')} ${forCount(names.length, 'is', 'are')} not loaded on ${to.name} yet.`;
  const why = 'A planned move waits for that.';
  return worded({ reason: Reason.WaitingForPrograms, subject: to.name, fact, why });
};

/** What needs an operator comes first, so that it is not found only after a wait. */
const checks: readonly Check<Move>[] = [
  ({ group, from, to }) => lockedOutClients(group, from, to),
  // The move would stop the other programs, and then roll back.
  ({ group, from }) => whyStopInDoubt(group, from),
  // A drained node that was promoted for its data runs no programs, so the move away from it ends their outage.
  (move) =>
    isVacated(move.group, move.from)
      ? undefined
      : firstFinding([nothingDiffers, windowIsOpen, programsHaveLoaded], move),
];

export const whyNotReady = (move: Move): Finding | undefined => firstFinding(checks, move);

/** For status: the finding of each check that needs no request. */
export const everyUnreadiness = (move: Move): Finding[] =>
  [...differences, programsHaveLoaded].flatMap((check) => check(move) ?? []);

/** The reasons of this list that `--force` overrides, and that status reports before any move is asked for. */
export const unreadyReasons: readonly (string | undefined)[] = [
  Reason.ClocksDiffer,
  Reason.FilesDiffer,
  Reason.WaitingForPrograms,
];
