import type { NodeFacts } from '../facts/group-facts.ts';
import { missingUnit } from '../facts/programs/missing-unit.ts';
import { retriedWithinMs } from '../facts/programs/unit-failures.ts';
import { instantOf } from '../facts/time/wall-clock.ts';
import type { Move } from './standby-readiness.ts';

export interface ProgramProblem {
  readonly name: string;
  /** When the problem began (ms). */
  readonly since: number;
  /** True if it fails, rather than hangs. That is timed per node, so it may have begun while this one was a standby. */
  readonly isFailure?: boolean;
  /** True if it cannot even start and no other program works there, so a switchover would interrupt no program. */
  readonly isNothingWorking: boolean;
}

interface Comparison extends Move {
  readonly problem: ProgramProblem;
}

/** Files must differ for this long (ms) to count: they are hashed every 30 s, and a deployment may be under way. */
const deploymentMs = 60_000;

const specOf = ({ group, problem }: Comparison) => group.spec.units.find(({ name }) => name === problem.name);

/** True if the unit is missing on the primary's node. A switchover itself checks that the target has it. */
const isMissingHere = ({ from, problem }: Comparison): boolean =>
  missingUnit([problem.name], from) !== undefined;

function checkFailsOnlyHere(comparison: Comparison): boolean {
  const { from, to, problem } = comparison;
  const check = specOf(comparison)?.check;
  const resultOn = ({ memory }: NodeFacts): string | undefined => {
    const last = check === undefined ? undefined : memory.rehearsal?.checks[check];
    return (last?.endedAt ?? 0) >= problem.since ? last?.state : undefined;
  };
  return resultOn(from) === 'failed' && resultOn(to) === 'passed';
}

function filesDiffer(comparison: Comparison): boolean {
  const { group, from, to } = comparison;
  return (specOf(comparison)?.sameFiles ?? []).some((path) => {
    const [here, there] = [from, to].map(({ memory }) => memory.rehearsal?.files[path]);
    if (here === undefined || there === undefined || there.digest === null) return false;
    return here.digest !== there.digest && group.now - Math.max(here.since, there.since) > deploymentMs;
  });
}

/**
 * True if the problem has lasted since a failover from `to`, where the program worked. No rollback covers a failover.
 */
function beganWithFailover({ group, to, problem }: Comparison): boolean {
  const last = group.status.lastTransition;
  if (last?.kind !== 'Failover' || last.from !== to.name) return false;
  const afterMs = problem.since - instantOf(group.wall, last.startTime);
  return (afterMs >= 0 || problem.isFailure === true) && afterMs < retriedWithinMs;
}

/** Signs that this node is at fault. Without one, the cause (bad code, a poison job) would move with the program. */
const nodeDifferences: readonly ((comparison: Comparison) => boolean)[] = [
  isMissingHere,
  checkFailsOnlyHere,
  filesDiffer,
  beganWithFailover,
];

/** Decides whether a switchover to `to` could cure a program that hangs or fails on the primary's node. */
export const wouldMoveHelp = (comparison: Comparison): boolean =>
  comparison.problem.isNothingWorking || nodeDifferences.some((shows) => shows(comparison));
