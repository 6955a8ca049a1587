import type { Status, TransitionRecord } from '../../../crd/status.ts';
import {
  type CheckedWrites,
  countedBytes,
  lossProblems,
  type MayLose,
} from '../../support/redis/acknowledged-writes.ts';
import { type BotRecord, overlapMs, overlapsOf, runsOf } from '../lab/bot-log.ts';
import { type AddressRecord, addressOverlapMs, addressProblems } from './address-verdict.ts';
import { longestPauseMs } from './longest-pause.ts';

/** The state in which a scenario must leave the group. Omitted fields are not checked. */
export interface Ending {
  /** The node that leads. */
  readonly primary: string;
  /** Where the bots run; beside the primary by default. */
  readonly botsOn?: string | 'nowhere';
  /** A bot that cannot run there, such as `equity`. */
  readonly brokenBot?: string;
  /** Why Ready is not True; it must be True if this is omitted. */
  readonly notReady?: string;
  /** The controller was removed, so there is no status. */
  readonly isUnmanaged?: true;
  /** Acknowledged writes may be gone. */
  readonly mayLose?: MayLose;
  /** Keys that a restore removed on request, and that its backup was shown to hold. */
  readonly backedUp?: ReadonlySet<string>;
  /** Diverged data was set aside, and can be loaded. */
  readonly keepsCopy?: boolean;
  /** What the case's own checks found. */
  readonly problems?: readonly string[];
  /** How long a program was down in each of the scenario's steps, where it has some. */
  readonly stoodStillMs?: Readonly<Record<string, number>>;
}

/** What an installation reports of itself. Only the checkout has the optional parts. */
export interface Observed {
  readonly status: Status;
  /** The keys of the acknowledged writes of external writers, and their longest downtime. */
  readonly ackedOutside?: readonly string[];
  readonly writeGapMs?: number;
  /** All that the controllers did. */
  readonly actions?: readonly string[];
  /** What was moved, or repeated without end, after the case was over. */
  readonly laterActions?: readonly string[];
  /** Hosts on which the watchdog exited by itself. */
  readonly endedWatches?: readonly string[];
  /** Who answered for each virtual IP. */
  readonly addresses?: readonly AddressRecord[];
}

/** What was seen of a case from outside. */
export interface Facts extends Observed, CheckedWrites {
  readonly ending: Ending;
  readonly records: readonly BotRecord[];
  /** When the bots' records were read (`monotonicMs()`). */
  readonly atMs: number;
  /** Changes of primary up to this epoch belong to earlier cases. */
  readonly epochBefore: number | undefined;
  /** What each Redis that answers says of itself. */
  readonly roles: Readonly<Record<string, 'primary' | 'replica'>>;
  /** How many more keys the primary has than were replicated before the case. */
  readonly keyGrowth: number;
  /** The preserved snapshots, with their number of keys if Redis can load them. */
  readonly copies: readonly { readonly path: string; readonly keys: number | undefined }[];
  readonly showsSecret: boolean;
}

export interface Verdict {
  readonly ok: boolean;
  readonly overlapMs: number;
  readonly checkedWrites: number;
  readonly lostWrites: number;
  readonly countedLostBytes: number;
  readonly unitsGapMs: number;
  readonly writeGapMs: number;
  readonly addressOverlapMs: number;
  readonly actions: readonly string[];
  readonly problems: readonly string[];
  readonly stoodStillMs?: Readonly<Record<string, number>>;
}

/** A bot whose last tick is older than this does not run. */
const staleMs = 500;

/** Compares what was seen with the rules that always hold, and with the end that the scenario expects. */
export function judge(facts: Facts): Verdict {
  const { ending, status, records, addresses = [], endedWatches = [], laterActions = [] } = facts;
  const changes = changesOf(status, facts.epochBefore);
  const isRefused = records.some(({ events }) =>
    events.some(({ detail }) => /WRONGPASS|NOAUTH/.test(detail)),
  );
  const problems = [
    ...overlapProblems(records),
    ...(ending.problems ?? []),
    ...lossProblems(facts, ending.mayLose, changes),
    ...endProblems(facts),
    ...botProblems(facts),
    ...copyProblems(facts),
    ...addresses.flatMap((record) => addressProblems(record, ending.primary, changes)),
    ...endedWatches.map((node) => `the watch on ${node} ended by itself`),
    ...(facts.keyGrowth > 0 ? [] : ['keys from before the case are gone']),
    ...(isRefused ? ['a bot could not log in'] : []),
    ...(facts.showsSecret ? ['the log or a notification shows a secret'] : []),
    ...(laterActions.length > 0 ? [`went on when all had settled: ${laterActions.join(', ')}`] : []),
  ];
  return {
    ...verdictOf(problems, records, facts, changes),
    checkedWrites: facts.checkedWrites,
    lostWrites: facts.lostKeys.length,
    ...(ending.stoodStillMs === undefined ? {} : { stoodStillMs: ending.stoodStillMs }),
  };
}

/** The verdict on a case that threw. Only overlaps can still be checked. */
export function aborted(problem: string, records: readonly BotRecord[], observed: Observed): Verdict {
  return verdictOf([problem, ...overlapProblems(records)], records, observed, changesOf(observed.status));
}

function verdictOf(
  problems: readonly string[],
  records: readonly BotRecord[],
  { writeGapMs = 0, addresses = [], actions = [] }: Observed,
  changes: readonly TransitionRecord[],
): Verdict {
  return {
    ok: problems.length === 0,
    overlapMs: round(overlapMs(records)),
    checkedWrites: 0,
    lostWrites: 0,
    countedLostBytes: countedBytes(changes),
    unitsGapMs: round(longestPauseMs(records, 'tick')),
    writeGapMs: round(writeGapMs),
    addressOverlapMs: Math.max(0, ...addresses.map(addressOverlapMs)),
    actions,
    problems,
  };
}

/** Every change of primary on record after that epoch. */
export function changesOf({ history = [], lastTransition }: Status, after = 0): readonly TransitionRecord[] {
  const all = history.length > 0 || lastTransition === undefined ? history : [lastTransition];
  return all.filter(({ epoch }) => epoch > after);
}

const overlapProblems = (records: readonly BotRecord[]): string[] =>
  overlapsOf(records).map(
    ({ bot, nodes, fromMs, toMs }) =>
      `${bot} ran on ${nodes.join(' and ')} at once for ${round(toMs - fromMs)} ms`,
  );

function endProblems({ ending, status, roles }: Facts): string[] {
  const problems: string[] = [];
  const say = (isWrong: boolean, text: string) => void (isWrong && problems.push(text));
  say(
    !ending.isUnmanaged && status.currentPrimary !== ending.primary,
    `${status.currentPrimary} leads instead of ${ending.primary}`,
  );
  const primaries = Object.keys(roles).filter((node) => roles[node] === 'primary');
  say(
    primaries.join() !== ending.primary,
    `of the Redis servers, ${primaries.join(' and ') || 'none'} is a primary instead of ${ending.primary}`,
  );
  if (ending.isUnmanaged) return problems;
  const ready = status.conditions?.find(({ type }) => type === 'Ready');
  const said = `Ready=${ready?.status} ${ready?.reason}: ${ready?.message}`;
  if (ending.notReady === undefined) {
    say(ready?.status !== 'True', said);
    say(status.transition !== undefined, `a ${status.transition?.kind} is still under way`);
  } else
    say(ready?.status !== 'False' || ready.reason !== ending.notReady, `${said}, not ${ending.notReady}`);
  return problems;
}

function botProblems({ ending, records, atMs }: Facts): string[] {
  const wanted = ending.botsOn ?? ending.primary;
  return records.flatMap((record) => {
    const last = runsOf(record).at(-1);
    const isRunning = last !== undefined && !last.isStopped && atMs - last.toMs < staleMs;
    if (record.bot === ending.brokenBot && record.node === wanted) return [];
    if (isRunning === (record.node === wanted)) return [];
    return [`${record.bot} ${isRunning ? 'runs' : 'does not run'} on ${record.node}`];
  });
}

function copyProblems({ ending, copies }: Facts): string[] {
  const broken = copies
    .filter(({ keys }) => keys === undefined)
    .map(({ path }) => `${path} cannot be loaded`);
  if (ending.keepsCopy !== true) return broken;
  const isKept = copies.some(({ keys }) => keys !== undefined && keys > 0);
  return isKept ? broken : [...broken, 'the diverged data was not set aside'];
}

const round = (value: number): number => Math.round(value * 10) / 10;
