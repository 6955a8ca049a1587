import { type BotRun, overlapMs } from '../../../controller/commands/demo/bot-record.ts';
import type { TransitionRecord } from '../../../crd/status.ts';
import { type ChaosLedger, type ExcuseCounts, Ledger } from '../excuses/ledger.ts';
import { blamed, isAmbiguous, isPlanned, placeOf } from './attribution.ts';
import { judgeBeside } from './beside.ts';
import { lostToSingleFailure } from './confirmed-writes.ts';
import { evictedBy } from './evicted.ts';
import type { History } from './history.ts';
import { destructionOf, isKept } from './kept-data.ts';
import { type Loss, lossOf, type StrayLoss, sample, strayLoss, textOf } from './losses.ts';
import { judgeCounts } from './lost-bytes.ts';
import { bothTookWrites } from './spells.ts';
import { type Timeline, timelineOf } from './timeline.ts';
import { keyOf, type WriteRecord } from './write-log.ts';

export interface Verdict {
  readonly ackedWrites: number;
  readonly lostWrites: number;
  /** Writes confirmed by WAIT 1, and how many of them are lost, to any number of failures. */
  readonly confirmedWrites: number;
  readonly lostConfirmedWrites: number;
  readonly switchovers: number;
  readonly failovers: number;
  readonly adoptions: number;
  readonly lostInSwitchovers: number;
  readonly lostInFailovers: number;
  /** Lost, and taken by a node that was not the group's primary then: promoted by hand, or back from the dead. */
  readonly lostStrays: number;
  readonly lostBytesCountedRight: boolean;
  /** By how many bytes an estimate of the controller's was above what was lost, at the most. */
  readonly estimatedAboveBytes: number;
  /** Lost writes that either a planned change or a failover may have caused. They are attributed to the failover. */
  readonly unattributed: number;
  readonly overlapMs: number;
  /** How long two nodes took writes at the same time, in all and at the longest. */
  readonly bothTookWritesMs: number;
  readonly longestBothMs: number;
  /** How long a node took writes at a stretch while another led by the records, whether or not that one took any. */
  readonly longestBesideMs: number;
  readonly losses: readonly Loss[];
  readonly strays: readonly StrayLoss[];
  /** What was let through because of a documented limit. */
  readonly excuses: ExcuseCounts;
  /** One message for each violation. */
  readonly problems: readonly string[];
}

/** Judges a whole run. */
export function checkHistory(history: History): Verdict {
  const ledger: ChaosLedger = new Ledger();
  const lost = history.acked.filter((write) => history.missing.has(keyOf(write)));
  const byEviction = Map.groupBy(lost, (write) => evictedBy(write, history));
  const blameable = byEviction.get(undefined) ?? [];
  const verdict = judge(history, { lost, blameable }, ledger);
  for (const [fault, evicted] of byEviction) {
    if (fault === undefined) continue;
    const strict = judge(history, { lost, blameable: [...blameable, ...evicted] }, new Ledger());
    if (strict.problems.join() !== verdict.problems.join())
      ledger.excuse('eviction-after-failover', String(fault.from));
  }
  return { ...verdict, excuses: ledger.counts };
}

/** `blameable`: the lost writes that need an explanation. */
function judge(
  history: History,
  { lost, blameable }: { lost: readonly WriteRecord[]; blameable: readonly WriteRecord[] },
  ledger: ChaosLedger,
): Omit<Verdict, 'excuses'> {
  const timeline = timelineOf(history.transitions, history.wallOffsetMs);
  const { lostBy, strays, unexplained, ambiguous } = sorted(blameable, history, timeline);
  const losses = history.transitions.flatMap((record) => {
    const writes = lostBy.get(record) ?? [];
    return writes.length === 0 ? [] : [lossOf(record, writes, history, ledger)];
  });
  const unexcused = new Set(blameable);
  const evicted = lost.filter((write) => !unexcused.has(write));
  const counts = judgeCounts(history, losses, { lost: lostBy, strays, evicted }, ledger);
  const both = bothTookWrites(history.acked);
  const beside = judgeBeside(history, timeline, both, ledger);
  const bothMs = both.map(({ from, to }) => to - from);
  const overlap = overlapOf(history.botRuns);
  const count = (kinds: readonly string[]): number =>
    history.transitions.filter(({ kind }) => kinds.includes(kind)).length;
  const writesOf = (some: readonly Loss[]): number => some.reduce((sum, { writes }) => sum + writes, 0);
  return {
    ackedWrites: history.acked.length,
    lostWrites: lost.length,
    confirmedWrites: history.acked.filter(({ confirmed }) => confirmed).length,
    lostConfirmedWrites: lost.filter(({ confirmed }) => confirmed).length,
    switchovers: count(['Switchover', 'Failback']),
    failovers: count(['Failover']),
    adoptions: count(['Adoption']),
    lostInSwitchovers: writesOf(losses.filter(({ kind }) => isPlanned(kind))),
    lostInFailovers: writesOf(losses.filter(({ kind }) => !isPlanned(kind))),
    lostStrays: strays.length,
    lostBytesCountedRight: counts.problems.length === 0,
    estimatedAboveBytes: counts.estimatedAbove,
    unattributed: ambiguous.length,
    overlapMs: Math.round(overlap * 10) / 10,
    bothTookWritesMs: Math.round(bothMs.reduce((sum, ms) => sum + ms, 0)),
    longestBothMs: Math.round(bothMs.reduce((longest, ms) => Math.max(longest, ms), 0)),
    longestBesideMs: Math.round(beside.longestMs),
    losses,
    strays: [...Map.groupBy(strays, ({ node }) => node)].map(([node, own]) =>
      strayLoss(node, own, history, ledger),
    ),
    problems: [
      ...losses.flatMap(lossProblems),
      ...counts.problems,
      ...confirmedProblems({ lostBy, strays }, history, ledger),
      ...strayProblems(strays, history),
      ...unreportedProblems(lost, history),
      ...(unexplained.length === 0
        ? []
        : [`${unexplained.length} writes are lost without a change of primary: ${sample(unexplained)}`]),
      ...ambiguityProblems({ lostBy, ambiguous }, lost.length, ledger),
      ...(overlap > 0 ? [`a bot ran twice for ${overlap.toFixed(1)} ms`] : []),
      ...beside.problems,
    ],
  };
}

/** Of what is lost, so much may be laid to a failover though a planned move may have lost it. */
const ambiguousShare = 0.05;

function ambiguityProblems(
  { lostBy, ambiguous }: Pick<Sorted, 'lostBy' | 'ambiguous'>,
  lost: number,
  ledger: ChaosLedger,
): string[] {
  if (ambiguous.length > lost * ambiguousShare)
    return [
      `${ambiguous.length} of ${lost} lost writes may have been lost by a planned move or by a failover, and nothing tells which: ${sample(ambiguous)}`,
    ];
  const unclear = new Set(ambiguous);
  for (const [{ epoch }, writes] of lostBy)
    if (writes.some((write) => unclear.has(write))) ledger.excuse('unattributed-loss', `epoch ${epoch}`);
  return [];
}

interface Sorted {
  readonly lostBy: ReadonlyMap<TransitionRecord, readonly WriteRecord[]>;
  readonly strays: readonly WriteRecord[];
  readonly unexplained: readonly WriteRecord[];
  readonly ambiguous: readonly WriteRecord[];
}

function sorted(lost: readonly WriteRecord[], history: History, timeline: Timeline): Sorted {
  const lostBy = new Map<TransitionRecord, WriteRecord[]>();
  const strays: WriteRecord[] = [];
  const unexplained: WriteRecord[] = [];
  const ambiguous: WriteRecord[] = [];
  for (const write of lost) {
    const place = placeOf(write, history, timeline);
    if (place === 'stray') strays.push(write);
    else if (place === 'unexplained') unexplained.push(write);
    else {
      const record = blamed(place.by);
      const others = lostBy.get(record);
      if (others === undefined) lostBy.set(record, [write]);
      else others.push(write);
      if (isAmbiguous(place.by)) ambiguous.push(write);
    }
  }
  return { lostBy, strays, unexplained, ambiguous };
}

function lossProblems(loss: Loss): string[] {
  if (isPlanned(loss.kind)) return [`${textOf(loss)}, and a planned move loses nothing`];
  const gone = loss.writes - loss.inCopies - loss.destroyed;
  return gone > 0 ? [`${textOf(loss)}; ${gone} of them are in no copy of ${loss.from}`] : [];
}

function confirmedProblems(
  { lostBy, strays }: Pick<Sorted, 'lostBy' | 'strays'>,
  history: History,
  ledger: ChaosLedger,
): string[] {
  const lost = [
    ...[...lostBy].flatMap(([record, writes]) => lostToSingleFailure(writes, history, ledger, record)),
    ...lostToSingleFailure(strays, history, ledger),
  ];
  return lost.length === 0
    ? []
    : [`a single failure lost ${lost.length} writes confirmed by WAIT 1: ${sample(lost)}`];
}

function strayProblems(strays: readonly WriteRecord[], history: History): string[] {
  const dropped = strays.filter(
    (write) => !isKept(write, write.node, history) && destructionOf(write, write.node, history) === undefined,
  );
  return dropped.length === 0
    ? []
    : [`${dropped.length} writes that a node took beside the primary are in no copy: ${sample(dropped)}`];
}

/** Beside the problem that they are in no copy: somebody who knew of it could have them back. */
function unreportedProblems(lost: readonly WriteRecord[], { copies, untold }: History): string[] {
  const isReported = (key: string): boolean => copies.some(({ holds }) => holds.has(key));
  return untold.flatMap(({ path, holds }) => {
    const alone = lost.filter((write) => holds.has(keyOf(write)) && !isReported(keyOf(write)));
    return alone.length === 0
      ? []
      : [`${alone.length} lost writes are in a copy alone that no status named: ${path}`];
  });
}

function overlapOf(runs: readonly BotRun[]): number {
  const ends = runs.flatMap(({ start, last }) => [start, last]);
  return runs.length === 0
    ? 0
    : overlapMs(runs, {
        from: ends.reduce((a, b) => Math.min(a, b)),
        to: ends.reduce((a, b) => Math.max(a, b)),
      });
}
