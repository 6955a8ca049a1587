import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ownVersion } from '../../../controller/ports/own-version.ts';
import { read } from '../../docs/pages.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { own } from '../contest.ts';
import type { CrashResult } from '../crash.ts';
import type { HandoverResult } from '../handover.ts';
import type { LabResult } from '../lab/bench-lab.ts';
import type { PowerLossResult } from '../lab/power-loss.ts';
import type { DowntimeResult } from '../pacemaker/downtime.ts';
import { percentiles } from '../percentile.ts';
import { headlineDrift } from './drift.ts';
import type { Bench } from './figures.ts';
import { type Measurements, readMeasurements, runAndRecord } from './record.ts';

const readme = `## Headline figures
| Switchover, which loses no write | 19 ms | 0.30 s | Programs with a tuned Pacemaker: 10.7 s |
| Redis crashes | 0.13 s | 0.29 s | Programs with Pacemaker: 7.4 s |
| The machine loses power, with power fencing | 2.7 s | 3.2 s | Programs with Pacemaker: 4.3 s |
| A power loss without power fencing | | 10.1 s | |
| A power loss without power fencing, in a group with no programs | 4.9 s, or 2.6 s with \`fencing: BestEffort\` | | Writes with Sentinel (down-after 2 s): 6.4 s |

All come from [one machine with 2 cores](k8s.md).

## Next
It probes every 1 s.`;

const performance = `| \`handover\` | Write downtime | 10 ms (20) | 12 ms | 399 ms |
| \`crash\` (down-after 1 s) | Write downtime | 51 ms | 2,259 ms (4,518) |
| Planned move | Writes | 19 ms | 5.0 s |
| | Programs | 0.30 s (0.61) | 10.7 s |
| Redis is killed | Writes | 134 ms | 6.6 s |
| | Programs | 0.29 s | 7.4 s |
| Power loss, with a power fence | Writes | 2.7 s | 3.6 s |
| | Programs | 3.2 s | 4.3 s |
There the programs run again 10.1 s after a power loss.
| \`fencing: Required\` | 4.9 s |
| \`fencing: BestEffort\` | 2.6 s |
| 3 Sentinels (down-after 2 s) | 6.4 s |`;

const guides = `| Switchover or drain | Hosts | 0.30 s; writes 19 ms |
| Its Redis crashes | Hosts | 0.29 s; writes 134 ms |
| Its machine loses power | Third machine | 10.1 s, at most 12 s |
| | Third machine, with a power fence | 3.2 s |
| | Third machine, without programs | Writes stop for 4.9 s, or more |
| 134 ms | ct101 is primary and accepts writes |
| 0.29 s | The programs work on ct101. A cold program needs more |`;

const median = (ms: number) => percentiles([0, ms, 2 * ms]);
const gaps = (writeMs: number, programMs = 0) => ({
  writeGapMs: median(writeMs),
  programGapMs: median(programMs),
  failedRuns: 0,
});
const loss = (ms: number) => ({
  runs: 5,
  unreachableAfterSeconds: 2,
  fenceSeconds: 1,
  unitsElsewhereMs: median(ms),
});

const results = {
  pacemaker: {
    bench: 'pacemaker',
    runs: 5,
    events: {
      move: { understudy: gaps(19, 304), pacemaker: gaps(5_000, 10_651) },
      crash: { understudy: gaps(134, 286), pacemaker: gaps(6_600, 7_400) },
      powerLoss: { understudy: gaps(2_700, 3_200), pacemaker: gaps(3_600, 4_300) },
    },
  } satisfies DowntimeResult,
  'power-loss': {
    bench: 'power-loss',
    runs: 5,
    contenders: { understudy: gaps(4_900), 'understudy-best-effort': gaps(2_600), sentinel: gaps(6_400) },
  } satisfies PowerLossResult,
  lab: { powerLoss: { withLease: loss(10_100), withFence: loss(3_000) } } satisfies Partial<LabResult>,
  crash: {
    bench: 'crash',
    runs: 10,
    contenders: { understudy: gaps(50.6), sentinel: gaps(2_259) },
  } satisfies CrashResult,
  handover: {
    bench: 'handover',
    runs: 10,
    contenders: { understudy: gaps(10.2), 'redis-failover': gaps(399), sentinel: gaps(12) },
  } satisfies HandoverResult,
} satisfies Record<Bench, object>;

const measurement = (result: object, version = '1.0.0') => ({
  version,
  date: '',
  command: '',
  cores: 2,
  result,
});
const measured: Measurements = Object.fromEntries(
  Object.entries(results).map(([bench, result]) => [bench, measurement(result)]),
);
function drift(text: string, changed: Measurements = {}, details = performance): string {
  const pages: Record<string, string> = { 'README.md': text, 'docs/performance.md': details };
  return headlineDrift((page) => pages[page] ?? guides, { ...measured, ...changed }, '1.0.0').join('\n');
}

test('figures that are the rounded medians of this version pass', () => {
  assert.equal(drift(readme), '');
});

test('a wrong figure is named, with the value to write and the command that measures it', () => {
  assert.match(
    drift(readme.replace('0.29 s', '0.19 s')),
    /^README.md says 0.19 s for events.crash.understudy.programGapMs.* Write 0.29 s .* pacemaker --runs 5 --record$/,
  );
});

test('a figure that only docs/performance.md has is checked too, and so is its worst run', () => {
  for (const wrong of ['2,258 ms (4,518)', '2,259 ms (4,000)'])
    assert.match(
      drift(readme, {}, performance.replace('2,259 ms (4,518)', wrong)),
      /^docs\/performance.md says .* Write 2,259 ms \(4,518\) .* crash --runs 10 --record$/,
    );
});

test('every number of the section is checked', () => {
  for (const { index, 0: digit } of readme.slice(0, readme.indexOf('](')).matchAll(/\d/g)) {
    const changed = `${readme.slice(0, index)}${(Number(digit) + 1) % 10}${readme.slice(index + 1)}`;
    assert.notEqual(drift(changed), '', changed);
  }
  assert.match(drift(readme.replace('0.29 s', '0 s')), /Write 0.29 s/);
});

test('the right figures of another version are refused', () => {
  assert.equal(
    drift(readme, { lab: measurement(results.lab, '0.9.0') }),
    'The figures of lab were not measured for 1.0.0. Run: npm run bench -- lab --only power-loss --runs 5 --record',
  );
});

test('a figure that no record covers is refused, and so is a README without the section', () => {
  for (const figure of ['29 ms', '1/40', '0.29 s'])
    assert.ok(
      drift(readme.replace('All', `Also ${figure}. All`)).includes(`covers the headline figure ${figure} `),
    );
  assert.match(drift(readme.replace('Headline', 'Some')), /lack "\| Redis crashes/);
  assert.match(drift(readme, { crash: measurement({ runs: 10 }) }), /record of crash lacks/);
});

test('a benchmark stands behind each headline figure of the README', () => {
  const problems = headlineDrift(read, {}, ownVersion());
  assert.deepEqual(
    problems.filter((problem) => !problem.includes('were not measured')),
    [],
  );
});

async function recordHandover(t: TestContext, { runs = 10, busy = 3, failing = '' }) {
  const file = join(temporaryFolder(t), 'measured.json');
  writeFileSync(file, JSON.stringify(measured));
  const failed = failing === '' ? {} : { [failing]: { ...gaps(1), failedRuns: 1 } };
  const result = { runs, contenders: { ...results.handover.contenders, ...failed } };
  const run = t.mock.fn(async () => ({
    code: failing === own ? 1 : 0,
    out: `ready\n${JSON.stringify(result)}\n`,
  }));
  const refusal = await runAndRecord('handover', runs, run, {
    file,
    busyPercent: async () => busy,
  }).then(() => '', String);
  return { refusal, hasRun: run.mock.callCount() > 0, after: await readMeasurements(file) };
}

test('a good run replaces its own record, with the version and the command', async (t) => {
  const { refusal, after } = await recordHandover(t, { runs: 11, failing: 'redis-failover' });
  assert.equal(refusal, '');
  assert.partialDeepStrictEqual(after.handover, {
    version: ownVersion(),
    command: 'npm run bench -- handover --runs 11 --record',
    result: { runs: 11 },
  });
  assert.deepEqual({ ...after, handover: measured.handover }, measured);
});

for (const [what, options, reason, hasRun] of [
  ['too few runs', { runs: 9 }, /at least 10 runs/, false],
  ['a busy machine', { busy: 11 }, /11% busy/, false],
  ['a failure of Understudy', { runs: 20, failing: own }, /benchmark failed/, true],
  ['too few good runs of a reference', { failing: 'redis-failover' }, /fewer than 10 good runs/, true],
] as const)
  test(`nothing is recorded with ${what}`, async (t) => {
    const outcome = await recordHandover(t, options);
    assert.match(outcome.refusal, reason);
    assert.equal(outcome.hasRun, hasRun);
    assert.deepEqual(outcome.after, measured);
  });
