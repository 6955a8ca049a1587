import { aboveCeiling, excuseLine, type Run } from '../excuses/ceilings.ts';
import { type ExcuseCounts, entriesOf } from '../excuses/ledger.ts';
import { type Incidents, measured } from '../excuses/measured.ts';
import { type ExcuseId, excuses } from '../excuses/table.ts';
import type { Placement } from './setting.ts';
import type { Setup } from './setups.ts';
import type { RunResult, Verdict } from './simulation.ts';

const byGravity: readonly Verdict[] = ['ok', 'notConverged', 'violation', 'crash'];

/** How many seeds are named for each excuse. */
const namedSeeds = 8;

interface Excused {
  count: number;
  /** The sum of each seed's count, squared. */
  squares: number;
  /** In the shipped set-ups only. */
  highestCostMs: number;
  readonly seeds: number[];
}

/** What many seeds came to. */
export class Summary {
  readonly #counts: Record<Verdict, number> = { ok: 0, crash: 0, violation: 0, notConverged: 0 };
  readonly #failed: number[] = [];
  readonly #sums = new Map<string, number>();
  readonly #unjudged = new Map<string, number>();
  readonly #setups = new Map<number, Setup>();
  readonly #excused = {
    all: new Map<ExcuseId, Excused>(),
    varied: new Map<ExcuseId, Excused>(),
    shipped: new Map<ExcuseId, Excused>(),
  };
  #longestConvergedMs = 0;
  #longestOverlapMs = 0;
  readonly #hours: number;
  readonly #placement: Placement | undefined;

  /** `hours`: of faults in each seed, without the time to converge. `placement`: the one that was forced on all seeds. */
  constructor(hours: number, placement: Placement | undefined) {
    this.#hours = hours;
    this.#placement = placement;
  }

  add(result: RunResult): void {
    const { verdict, seed, setup, hours, faults, passes, tally, convergedInMs } = result;
    this.#counts[verdict] += 1;
    this.#setups.set(seed, setup);
    if (verdict !== 'ok') this.#failed.push(seed);
    const { longestOverlapMs, unjudged, ...counted } = tally;
    for (const [name, value] of Object.entries({ simulatedHours: hours, faults, passes, ...counted }))
      this.#sums.set(name, (this.#sums.get(name) ?? 0) + value);
    for (const [why, count] of Object.entries(unjudged))
      this.#unjudged.set(why, (this.#unjudged.get(why) ?? 0) + count);
    addExcuses(this.#excused.all, result);
    addExcuses(this.#excused[setup === 'varied' ? 'varied' : 'shipped'], result);
    this.#longestConvergedMs = Math.max(this.#longestConvergedMs, convergedInMs);
    this.#longestOverlapMs = Math.max(this.#longestOverlapMs, longestOverlapMs);
  }

  get seeds(): number {
    return Object.values(this.#counts).reduce((sum, count) => sum + count, 0);
  }

  /** An excuse above its ceiling counts as a violation. */
  get worst(): Verdict {
    const isAbove = this.aboveCeiling.length > 0;
    return (
      byGravity.findLast((verdict) => this.#counts[verdict] > 0 || (verdict === 'violation' && isAbove)) ??
      'ok'
    );
  }

  /** Only the varied seeds have ceilings. */
  get aboveCeiling(): string[] {
    return aboveCeiling(countsOf(this.#byId), this.#run);
  }

  /** `incidents` is what ceilings are measured by, so it has only the varied seeds. */
  get excuseFigures(): Readonly<Record<string, unknown>> {
    const all = sorted(this.#excused.all);
    const excusedSeeds = Object.fromEntries(all.map(([id, { seeds }]) => [id, firstOf(seeds)]));
    const incidents = Object.fromEntries(this.#byId.map(([id, excused]) => [id, incidentsOf(excused)]));
    return { excuses: countsOf(all), incidents, excusedSeeds, aboveCeiling: this.aboveCeiling };
  }

  get setupFigures(): Readonly<Record<string, unknown>> {
    const used = sorted(this.#excused.shipped).map(([id, { count, highestCostMs, seeds }]) => [
      id,
      { count, highestCostMs, seeds: firstOf(seeds) },
    ]);
    return { shippedExcuses: Object.fromEntries(used), setups: Object.fromEntries(this.#setups) };
  }

  get excuseLines(): string[] {
    const varied = this.#byId.map(
      ([id, { count, seeds }]) => `excused: ${excuseLine(id, count, this.#run)}, ${seedList(seeds)}`,
    );
    const shipped = sorted(this.#excused.shipped).map(
      ([id, { count, highestCostMs, seeds }]) =>
        `excused in shipped set-ups: ${id} (${excuses[id].row}): ${count}, highest cost ${highestCostMs} ms, ${seedList(seeds)}`,
    );
    return [...varied, ...shipped];
  }

  get #run(): Run {
    const kind = this.#placement === 'nodes' ? 'nodes' : 'simulator';
    const seeds = [...this.#setups].flatMap(([seed, setup]) => (setup === 'varied' ? [seed] : []));
    const length = (seeds.length * this.#hours) / 24;
    const lastSeed = seeds.reduce((last, seed) => Math.max(last, seed), 0);
    // A measurement of N days ran the seeds 1 to N.
    const isMeasured = [length, seeds.length, lastSeed].every((one) => one === measured[kind].length);
    return { kind, length, hasOtherSeeds: !isMeasured || this.#placement === 'apart' };
  }

  get #byId(): [ExcuseId, Excused][] {
    return sorted(this.#excused.varied);
  }

  /** `seconds`: what it took on the wall. */
  figures(seconds: number): Readonly<Record<string, unknown>> {
    const { ok, crash, violation, notConverged } = this.#counts;
    const sums = Object.fromEntries([...this.#sums].map(([name, value]) => [name, Math.round(value)]));
    return {
      // Nothing run is not well.
      ok: this.seeds > 0 && this.worst === 'ok',
      seeds: this.seeds,
      hoursPerSeed: this.#hours,
      placement: this.#placement,
      ...sums,
      unjudgedPromotions: Object.fromEntries(this.#unjudged),
      crashes: crash,
      violations: violation,
      converged: ok,
      notConverged,
      longestConvergeSeconds: Math.round(this.#longestConvergedMs / 1000),
      longestOverlapMs: Number(this.#longestOverlapMs.toFixed(1)),
      seconds: Number(seconds.toFixed(1)),
      seedsPerSecond: Number((this.seeds / seconds).toFixed(2)),
      failedSeeds: this.#failed.sort((a, b) => a - b),
    };
  }
}

function addExcuses(byId: Map<ExcuseId, Excused>, result: RunResult): void {
  const costs: ExcuseCounts = result.costs;
  for (const [id, count] of entriesOf(result.excuses)) {
    const excused = byId.get(id) ?? { count: 0, squares: 0, highestCostMs: 0, seeds: [] };
    excused.count += count;
    excused.squares += count ** 2;
    excused.highestCostMs = Math.max(excused.highestCostMs, costs[id] ?? 0);
    excused.seeds.push(result.seed);
    byId.set(id, excused);
  }
}

const sorted = (byId: ReadonlyMap<ExcuseId, Excused>): [ExcuseId, Excused][] =>
  [...byId].sort(([one], [other]) => one.localeCompare(other));

const countsOf = (byId: readonly [ExcuseId, Excused][]): ExcuseCounts =>
  Object.fromEntries(byId.map(([id, { count }]) => [id, count]));

function seedList(seeds: readonly number[]): string {
  const more = seeds.length > namedSeeds ? ` and ${seeds.length - namedSeeds} more` : '';
  return `seeds ${firstOf(seeds).join(' ')}${more}`;
}

const incidentsOf = ({ count, squares }: Excused): Incidents => ({
  count,
  cluster: Math.ceil(squares / count),
});

const firstOf = (seeds: readonly number[]): number[] => seeds.toSorted((a, b) => a - b).slice(0, namedSeeds);
