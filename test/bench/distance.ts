import assert from 'node:assert/strict';
import { startDistantPair } from '../support/redis/distant-pair.ts';
import { underHeavyWrites } from '../support/redis/heavy-writer.ts';
import { type BenchedRun, runInTurn } from './bench-run.ts';
import type { HandoverContender } from './contender.ts';
import { RedisFailover } from './contenders/redis-failover.ts';
import { Understudy } from './contenders/understudy.ts';
import { type Contest, type Counted, own } from './contest.ts';
import { measureCrash } from './crash.ts';
import { type Percentiles, percentiles } from './percentile.ts';
import { measureSwitch, type SwitchMeasure } from './switch-run.ts';

interface Options {
  readonly runs: number;
  readonly roundTripsMs: readonly number[];
  readonly contest: Contest;
}

interface Handovers {
  readonly writeGapMs: Percentiles;
  readonly fullResyncs: number;
  readonly lostWrites: number;
}

interface Row {
  readonly roundTripMs: number;
  readonly switchover: Counted<Handovers>;
  readonly redisFailover: Counted<Handovers>;
  readonly crash: Counted<Pick<Handovers, 'writeGapMs'>>;
}

interface Result extends Record<`${Event}RoundTrips`, number | undefined> {
  readonly bench: 'distance';
  readonly runs: number;
  /** After Understudy's switchovers, at all distances. */
  readonly fullResyncs: number;
  readonly rows: readonly Row[];
}

type Event = 'switchover' | 'crash';
type Measure = SwitchMeasure & Pick<Handovers, 'fullResyncs'>;

const megabytesPerSecond = 8;
const reference = 'redis-failover';

/**
 * The writers are beside the servers, so their reconnect costs no round trip. The count of round trips is the growth of the
 * median write gap from the shortest distance to the longest.
 */
export async function benchDistance(options: Options): Promise<Result> {
  const rows: Row[] = [];
  for (const ms of options.roundTripsMs.toSorted((a, b) => a - b)) rows.push(await measureAt(ms, options));
  const [near, far] = [rows[0], rows.at(-1)];
  if (near === undefined || far === undefined) throw new Error('no round trip was given');
  const roundTrips = (event: Event): number | undefined => {
    const [nearMs, farMs] = [near, far].map((row) => row[event].writeGapMs?.p50);
    if (nearMs === undefined || farMs === undefined) return undefined;
    return Math.round((10 * (farMs - nearMs)) / (far.roundTripMs - near.roundTripMs)) / 10;
  };
  return {
    bench: 'distance',
    runs: options.runs,
    switchoverRoundTrips: roundTrips('switchover'),
    crashRoundTrips: roundTrips('crash'),
    fullResyncs: rows.reduce((sum, { switchover }) => sum + (switchover.fullResyncs ?? 0), 0),
    rows,
  };
}

async function measureAt(roundTripMs: number, { runs, contest }: Options): Promise<Row> {
  const startPair = () => startDistantPair(roundTripMs);
  const moves = await runInTurn<HandoverContender, Measure, Handovers>(
    {
      ...{ runs, contest, label: `${roundTripMs} ms, switchover, ` },
      contenders: { [own]: () => new Understudy(), [reference]: () => new RedisFailover() },
    },
    { startPair, measure: measureHandover },
    summarize,
  );
  const crashes = await runInTurn(
    { runs, contest, label: `${roundTripMs} ms, crash, `, contenders: { [own]: () => new Understudy() } },
    { startPair, measure: measureCrash },
    (measures) => ({ writeGapMs: gapsOf(measures) }),
  );
  const [switchover, redisFailover, crash] = [moves[own], moves[reference], crashes[own]];
  assert.ok(switchover && redisFailover && crash);
  return { roundTripMs, switchover, redisFailover, crash };
}

function measureHandover(run: BenchedRun<HandoverContender>): Promise<Measure> {
  const { pair, contender } = run;
  return underHeavyWrites(pair, megabytesPerSecond, async () => {
    const seen = await measureSwitch(run, () => contender.handOver());
    await pair.primary.untilLinked();
    return { ...seen, fullResyncs: Number(await pair.replica.info('sync_full')) };
  });
}

const gapsOf = (measures: readonly SwitchMeasure[]): Percentiles =>
  percentiles(measures.map(({ writeGapMs }) => writeGapMs));

const summarize = (measures: readonly Measure[]): Handovers => ({
  writeGapMs: gapsOf(measures),
  fullResyncs: measures.reduce((sum, { fullResyncs }) => sum + fullResyncs, 0),
  lostWrites: measures.reduce((sum, { lostWrites }) => sum + lostWrites, 0),
});
