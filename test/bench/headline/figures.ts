/** Where each headline figure of the README comes from. */
import type { Percentiles } from '../percentile.ts';

export const leastRuns = { pacemaker: 5, 'power-loss': 5, lab: 5, handover: 10, crash: 10 } as const;
export type Bench = keyof typeof leastRuns;

export const argumentsOf = (bench: Bench, runs: number): string[] => [
  bench,
  ...(bench === 'lab' ? ['--only', 'power-loss'] : []),
  '--runs',
  String(runs),
];

export const commandOf = (bench: Bench, runs: number = leastRuns[bench]): string =>
  `npm run bench -- ${argumentsOf(bench, runs).join(' ')} --record`;

export interface Figure {
  readonly bench: Bench;
  /** Its place in the benchmark's JSON. */
  readonly path: string;
}

const beside = (path: string): Figure => ({ bench: 'pacemaker', path: `events.${path}` });
const writeGap = (bench: Bench, name: string): Figure => ({ bench, path: `contenders.${name}.writeGapMs` });

/** The README's passages, with a `#` for each figure. The wording matters, since it says what was measured. */
export const passages: readonly (readonly [string, ...Figure[]])[] = [
  [
    '| Switchover, which loses no write | # | # | Programs with a tuned Pacemaker: # |',
    beside('move.understudy.writeGapMs'),
    beside('move.understudy.programGapMs'),
    beside('move.pacemaker.programGapMs'),
  ],
  [
    '| Redis crashes | # | # | Programs with Pacemaker: # |',
    beside('crash.understudy.writeGapMs'),
    beside('crash.understudy.programGapMs'),
    beside('crash.pacemaker.programGapMs'),
  ],
  [
    'with power fencing | # | # | Programs with Pacemaker: # |',
    beside('powerLoss.understudy.writeGapMs'),
    beside('powerLoss.understudy.programGapMs'),
    beside('powerLoss.pacemaker.programGapMs'),
  ],
  [
    '| A power loss without power fencing | | # |',
    { bench: 'lab', path: 'powerLoss.withLease.unitsElsewhereMs' },
  ],
  [
    'Redis alone, without power fencing | # | | Writes with Sentinel (down-after 2 s): # |',
    writeGap('power-loss', 'understudy'),
    writeGap('power-loss', 'sentinel'),
  ],
  [
    'a crash stops writes for #, against # with Sentinel (down-after 1 s)',
    writeGap('crash', 'understudy'),
    writeGap('crash', 'sentinel'),
  ],
  [
    'A switchover takes #, against # with `FAILOVER`',
    writeGap('handover', 'understudy'),
    writeGap('handover', 'redis-failover'),
  ],
  ["Sentinel's takes #, but loses acknowledged writes", writeGap('handover', 'sentinel')],
];

export const figures: readonly Figure[] = passages.flatMap(([, ...ofPassage]) => ofPassage);

const at = (value: unknown, keys: readonly string[]): unknown =>
  keys.reduce((parent, key) => (parent as Record<string, unknown> | undefined)?.[key], value);

/** undefined: the result lacks the figure, or too few runs gave it. */
export function medianMs({ bench, path }: Figure, result: object): number | undefined {
  const keys = path.split('.');
  const ofSummary = (key: string) => at(result, [...keys.slice(0, -1), key]) as number | undefined;
  const runs = ofSummary('runs') ?? (at(result, ['runs']) as number);
  const hasEnough = runs - (ofSummary('failedRuns') ?? 0) >= leastRuns[bench];
  return hasEnough ? (at(result, keys) as Percentiles | undefined)?.p50 : undefined;
}
