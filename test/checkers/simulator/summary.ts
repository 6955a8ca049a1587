import { aboveCeiling, excuseLine, type Run } from '../excuses/ceilings.ts';
import { type ExcuseCounts, entriesOf } from '../excuses/ledger.ts';
import { type Incidents, measured } from '../excuses/measured.ts';
import type { ExcuseId } from '../excuses/table.ts';
import type { Placement } from './setting.ts';
import type { RunResult, Verdict } from './simulation.ts';

const byGravity: readonly Verdict[] = ['ok', 'notConverged', 'violation', 'crash'];

/** How many seeds are named for each excuse. */
const namedSeeds = 8;

interface Excused {
  count: number;
  /** The sum of each seed's count, squared. */
  squares: number;
  readonly seeds: number[];
}

/** What many seeds came to. */
export class Summary {
  readonly #counts: Record<Verdict, number> = { ok: 0, crash: 0, violation: 0, notConverged: 0 };
  readonly #failed: number[] = [];
  readonly #sums = new Map<string, number>();
  readonly #unjudged = new Map<string, number>();
  readonly #excused = new Map<ExcuseId, Excused>();
  #longestConvergedMs = 0;
  #longestOverlapMs = 0;
  #lastSeed = 0;
  readonly #hours: number;
  readonly #placement: Placement | undefined;

  /** `hours`: of faults in each seed, without the time to converge. `placement`: the one that was forced on all seeds. */
  constructor(hours: number, placement: Placement | undefined) {
    this.#hours = hours;
    this.#placement = placement;
  }

  add(result: RunResult): void {
    const { verdict, seed, hours, faults, passes, tally, convergedInMs } = result;
    this.#counts[verdict] += 1;
    this.#lastSeed = Math.max(this.#lastSeed, seed);
    if (verdict !== 'ok') this.#failed.push(seed);
    const { longestOverlapMs, unjudged, ...counted } = tally;
    for (const [name, value] of Object.entries({ simulatedHours: hours, faults, passes, ...counted }))
      this.#sums.set(name, (this.#sums.get(name) ?? 0) + value);
    for (const [why, count] of Object.entries(unjudged))
      this.#unjudged.set(why, (this.#unjudged.get(why) ?? 0) + count);
    for (const [id, count] of entriesOf(result.excuses)) {
      const excused = this.#excused.get(id) ?? { count: 0, squares: 0, seeds: [] };
      excused.count += count;
      excused.squares += count ** 2;
      excused.seeds.push(seed);
      this.#excused.set(id, excused);
    }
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

  get aboveCeiling(): string[] {
    return aboveCeiling(this.#excuses, this.#run);
  }

  get excuseFigures(): Readonly<Record<string, unknown>> {
    const excusedSeeds = Object.fromEntries(this.#byId.map(([id, { seeds }]) => [id, firstOf(seeds)]));
    const incidents = Object.fromEntries(this.#byId.map(([id, excused]) => [id, incidentsOf(excused)]));
    return { excuses: this.#excuses, incidents, excusedSeeds, aboveCeiling: this.aboveCeiling };
  }

  get excuseLines(): string[] {
    return this.#byId.map(([id, { count, seeds }]) => {
      const more = seeds.length > namedSeeds ? ` and ${seeds.length - namedSeeds} more` : '';
      return `excused: ${excuseLine(id, count, this.#run)}, seeds ${firstOf(seeds).join(' ')}${more}`;
    });
  }

  get #run(): Run {
    const kind = this.#placement === 'nodes' ? 'nodes' : 'simulator';
    const length = (this.seeds * this.#hours) / 24;
    // A measurement of N days ran the seeds 1 to N.
    const isMeasured = [length, this.seeds, this.#lastSeed].every((one) => one === measured[kind].length);
    return { kind, length, hasOtherSeeds: !isMeasured || this.#placement === 'apart' };
  }

  get #byId(): [ExcuseId, Excused][] {
    return [...this.#excused].sort(([one], [other]) => one.localeCompare(other));
  }

  get #excuses(): ExcuseCounts {
    return Object.fromEntries(this.#byId.map(([id, { count }]) => [id, count]));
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

const incidentsOf = ({ count, squares }: Excused): Incidents => ({
  count,
  cluster: Math.ceil(squares / count),
});

const firstOf = (seeds: readonly number[]): number[] => seeds.toSorted((a, b) => a - b).slice(0, namedSeeds);
