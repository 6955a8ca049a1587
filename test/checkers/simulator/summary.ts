import { aboveCeiling, excuseLine } from '../excuses/ceilings.ts';
import { type ExcuseCounts, entriesOf } from '../excuses/ledger.ts';
import type { ExcuseId } from '../excuses/table.ts';
import type { RunResult, Verdict } from './simulation.ts';

const byGravity: readonly Verdict[] = ['ok', 'notConverged', 'violation', 'crash'];

/** How many seeds are named for each excuse. */
const namedSeeds = 8;

/** What many seeds came to. */
export class Summary {
  readonly #counts: Record<Verdict, number> = { ok: 0, crash: 0, violation: 0, notConverged: 0 };
  readonly #failed: number[] = [];
  readonly #sums = new Map<string, number>();
  readonly #unjudged = new Map<string, number>();
  readonly #excused = new Map<ExcuseId, { count: number; readonly seeds: number[] }>();
  #longestConvergedMs = 0;
  #longestOverlapMs = 0;

  add(result: RunResult): void {
    const { verdict, seed, hours, faults, passes, tally, convergedInMs } = result;
    this.#counts[verdict] += 1;
    if (verdict !== 'ok') this.#failed.push(seed);
    const { longestOverlapMs, unjudged, ...counted } = tally;
    for (const [name, value] of Object.entries({ simulatedHours: hours, faults, passes, ...counted }))
      this.#sums.set(name, (this.#sums.get(name) ?? 0) + value);
    for (const [why, count] of Object.entries(unjudged))
      this.#unjudged.set(why, (this.#unjudged.get(why) ?? 0) + count);
    for (const [id, count] of entriesOf(result.excuses)) {
      const excused = this.#excused.get(id) ?? { count: 0, seeds: [] };
      excused.count += count;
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
    return aboveCeiling(this.#excuses, 'simulator', this.#days);
  }

  get excuseFigures(): Readonly<Record<string, unknown>> {
    const excusedSeeds = Object.fromEntries(this.#byId.map(([id, { seeds }]) => [id, firstOf(seeds)]));
    return { excuses: this.#excuses, excusedSeeds, aboveCeiling: this.aboveCeiling };
  }

  get excuseLines(): string[] {
    return this.#byId.map(([id, { count, seeds }]) => {
      const more = seeds.length > namedSeeds ? ` and ${seeds.length - namedSeeds} more` : '';
      return `excused: ${excuseLine(id, count, 'simulator', this.#days)}, seeds ${firstOf(seeds).join(' ')}${more}`;
    });
  }

  get #days(): number {
    return (this.#sums.get('simulatedHours') ?? 0) / 24;
  }

  get #byId(): [ExcuseId, { count: number; readonly seeds: number[] }][] {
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

const firstOf = (seeds: readonly number[]): number[] => seeds.toSorted((a, b) => a - b).slice(0, namedSeeds);
