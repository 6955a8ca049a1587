/** Where each headline figure comes from, and where the README and the manual quote it. */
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

const writeGap = (bench: Bench, name: string): Figure => ({ bench, path: `contenders.${name}.writeGapMs` });
const beside = (event: string, system: string) => ({
  writes: { bench: 'pacemaker', path: `events.${event}.${system}.writeGapMs` } satisfies Figure,
  programs: { bench: 'pacemaker', path: `events.${event}.${system}.programGapMs` } satisfies Figure,
});
const both = (event: string) => ({ ...beside(event, 'understudy'), pacemaker: beside(event, 'pacemaker') });

const [move, crash, fenced] = [both('move'), both('crash'), both('powerLoss')];
const underLease: Figure = { bench: 'lab', path: 'powerLoss.withLease.unitsElsewhereMs' };
const alone = {
  required: writeGap('power-loss', 'understudy'),
  bestEffort: writeGap('power-loss', 'understudy-best-effort'),
  sentinel: writeGap('power-loss', 'sentinel'),
};

/** A text with a `#` for each figure: its median, and perhaps the worst run in parentheses. */
export type Passage = readonly [string, ...Figure[]];

/** The passages of each page. The wording matters, since it says what was measured. */
export const passages = {
  'README.md': [
    [
      '| Switchover, which loses no write | # | # | Programs with a tuned Pacemaker: # |',
      move.writes,
      move.programs,
      move.pacemaker.programs,
    ],
    [
      '| Redis crashes | # | # | Programs with Pacemaker: # |',
      crash.writes,
      crash.programs,
      crash.pacemaker.programs,
    ],
    [
      'with power fencing | # | # | Programs with Pacemaker: # |',
      fenced.writes,
      fenced.programs,
      fenced.pacemaker.programs,
    ],
    ['| A power loss without power fencing | | # |', underLease],
    [
      'in a group with no programs | #, or # with `fencing: BestEffort` | | Writes with Sentinel (down-after 2 s): # |',
      alone.required,
      alone.bestEffort,
      alone.sentinel,
    ],
  ],
  'docs/performance.md': [
    [
      '| `handover` | Write downtime | # | # | # |',
      writeGap('handover', 'understudy'),
      writeGap('handover', 'sentinel'),
      writeGap('handover', 'redis-failover'),
    ],
    [
      '| `crash` (down-after 1 s) | Write downtime | # | # |',
      writeGap('crash', 'understudy'),
      writeGap('crash', 'sentinel'),
    ],
    ...Object.entries({
      'Planned move': move,
      'Redis is killed': crash,
      'Power loss, with a power fence': fenced,
    }).map(
      ([event, { writes, programs, pacemaker }]): Passage => [
        `| ${event} | Writes | # | # |\n| | Programs | # | # |`,
        writes,
        pacemaker.writes,
        programs,
        pacemaker.programs,
      ],
    ),
    ['the programs run again # after a power loss', underLease],
    ['| `fencing: Required` | # |', alone.required],
    ['| `fencing: BestEffort` | # |', alone.bestEffort],
    ['| 3 Sentinels (down-after 2 s) | # |', alone.sentinel],
  ],
  'docs/what-happens-when.md': [
    ['| Switchover or drain | Hosts | #; writes # |', move.programs, move.writes],
    ['| Its Redis crashes | Hosts | #; writes # |', crash.programs, crash.writes],
    ['| Its machine loses power | Third machine | #,', underLease],
    ['| Third machine, with a power fence | # |', fenced.programs],
    ['| Third machine, without programs | Writes stop for #,', alone.required],
  ],
  'docs/how-it-works.md': [
    ['| # | ct101 is primary and accepts writes', crash.writes],
    ['| # | The programs work on ct101. A cold program', crash.programs],
  ],
} satisfies Record<string, readonly Passage[]>;

export const figures: readonly Figure[] = Object.values(passages)
  .flat()
  .flatMap(([, ...ofPassage]) => ofPassage);

const at = (value: unknown, keys: readonly string[]): unknown =>
  keys.reduce((parent, key) => (parent as Record<string, unknown> | undefined)?.[key], value);

/** undefined: the result lacks the figure, or too few runs gave it. */
export function timesOf({ bench, path }: Figure, result: object): Percentiles | undefined {
  const keys = path.split('.');
  const ofSummary = (key: string) => at(result, [...keys.slice(0, -1), key]) as number | undefined;
  const runs = ofSummary('runs') ?? (at(result, ['runs']) as number);
  const hasEnough = runs - (ofSummary('failedRuns') ?? 0) >= leastRuns[bench];
  return hasEnough ? (at(result, keys) as Percentiles | undefined) : undefined;
}
