import { randomInt } from 'node:crypto';
import {
  decimalNumber,
  optionsOf,
  runChecker,
  UsageError,
  wholeNumber,
} from '../../support/world/checker-arguments.ts';
import { historyOfSeed, playOrderly } from './orderly-histories.ts';
import { runSeeds } from './run-seeds.ts';
import { type Placement, placements } from './setting.ts';
import { type SetupChoice, setupChoices } from './setups.ts';
import type { RunResult, Verdict } from './simulation.ts';
import { Simulation } from './simulation.ts';
import { Summary } from './summary.ts';

const exitCodes: Readonly<Record<Verdict, number>> = { ok: 0, crash: 1, violation: 2, notConverged: 3 };

const usage = `npm run simulate -- [--seed N [--verbose]] [--seeds COUNT] [--minutes M] [--from N|random] [--hours H] [--workers W] [--setup NAME] [--placement apart|nodes] [--orderly] [--except RULE]… [--json]
Runs the production controller on a simulated clock, network and nodes.
--minutes: starts no further seed after this time. Without --seeds, it runs as many as fit.
--from random: draws the first seed, and prints it.
--setup: ${setupChoices.join(', ')}. By default, every fourth seed is varied, and the others take the shipped set-ups in turn.
--placement: runs varied seeds whose controllers are on machines of their own, or one on each node. By default, a fifth of the varied seeds use the nodes.
--orderly: each seed plays a short history of clean stops, pauses and commands in a shipped set-up, which must lose no write and leave no program down.
--except: goes on when this rule is broken.
Exit codes: 0 well, 1 a crash of production code, 2 a safety violation or an excuse above its ceiling, 3 not converged, 64 wrong arguments.`;

interface Options {
  readonly hours: number;
  readonly json: boolean;
  readonly verbose: boolean;
  readonly isOrderly: boolean;
  readonly except: readonly string[];
  readonly placement: Placement | undefined;
  readonly setup: SetupChoice | undefined;
}

interface Range {
  readonly first: number;
  readonly count: number;
  readonly minutes: number | undefined;
  readonly workers?: number;
}

const mostSeeds = 10_000_000;
const anySeed = { least: 0, most: 999_999_999 };

function read(): { help: boolean; settings: Options; seed: number; range: Range | undefined } {
  const values = optionsOf({
    seed: { type: 'string' },
    seeds: { type: 'string' },
    minutes: { type: 'string' },
    from: { type: 'string' },
    hours: { type: 'string' },
    workers: { type: 'string' },
    except: { type: 'string', multiple: true },
    placement: { type: 'string' },
    setup: { type: 'string' },
    orderly: { type: 'boolean' },
    json: { type: 'boolean' },
    verbose: { type: 'boolean' },
    help: { type: 'boolean' },
  });
  const {
    seed = '1',
    seeds,
    minutes,
    from,
    hours = '24',
    workers,
    except = [],
    json = false,
    verbose = false,
    help = false,
    orderly: isOrderly = false,
  } = values;
  const isMany = (seeds ?? minutes) !== undefined;
  if (values.seed !== undefined && isMany)
    throw new UsageError('--seed is about one seed and --seeds about many: one of them is needed');
  if (!isMany && (from ?? workers) !== undefined)
    throw new UsageError('--from and --workers go with --seeds or --minutes');
  if (isMany && verbose) throw new UsageError('--verbose goes with --seed');
  const placement = placements.find((one) => one === values.placement);
  if (placement !== values.placement) throw new UsageError(`--placement must be ${placements.join(' or ')}`);
  const setup = setupChoices.find((one) => one === values.setup);
  if (setup !== values.setup) throw new UsageError(`--setup must be one of ${setupChoices.join(', ')}`);
  if (placement !== undefined && (setup ?? 'varied') !== 'varied')
    throw new UsageError('--placement goes with varied seeds: a shipped set-up has its own');
  if (isOrderly && (setup === 'varied' || (placement ?? values.hours) !== undefined))
    throw new UsageError('--orderly goes with shipped set-ups, and takes neither --hours nor --placement');
  const range: Range | undefined = !isMany
    ? undefined
    : {
        // No seed at all would be no verdict at all.
        count: wholeNumber('--seeds', seeds ?? String(mostSeeds), { least: 1, most: mostSeeds }),
        first:
          from === 'random'
            ? randomInt(mostSeeds, anySeed.most - mostSeeds)
            : wholeNumber('--from', from ?? '1', anySeed),
        minutes:
          minutes === undefined
            ? undefined
            : decimalNumber('--minutes', minutes, { least: 0.001, most: 100_000 }),
        ...(workers === undefined
          ? {}
          : { workers: wholeNumber('--workers', workers, { least: 1, most: 256 }) }),
      };
  const settings = {
    hours: decimalNumber('--hours', hours, { least: 0.1, most: 10_000 }),
    json,
    verbose,
    isOrderly,
    except,
    placement,
    setup,
  };
  return { help, settings, seed: wholeNumber('--seed', seed, anySeed), range };
}

function reportFailure(
  { seed, setup, verdict, why, recent }: RunResult,
  { hours, placement, isOrderly }: Options,
): void {
  const length = isOrderly ? '--orderly' : `--hours ${hours}`;
  const placed = placement === undefined ? '' : ` --placement ${placement}`;
  console.error(`seed ${seed} (${setup}): ${verdict}`);
  for (const line of recent) console.error(`  ${line}`);
  console.error(`  ${why}`);
  console.error(
    `  again, to the letter: npm run simulate -- --seed ${seed} ${length} --setup ${setup}${placed} --verbose`,
  );
}

async function oneSeed(seed: number, settings: Options): Promise<number> {
  const { hours, json, verbose, except, placement, setup, isOrderly } = settings;
  // Progress messages stay out of the JSON document.
  const line = json ? console.error : console.log;
  const options = { except, ...(verbose ? { report: line } : {}) };
  const history = isOrderly ? await historyOfSeed(seed, setup) : undefined;
  if (verbose && history !== undefined) line(JSON.stringify(history));
  const result = await (history === undefined
    ? new Simulation({ seed, hours, placement, setup, ...options }).run()
    : playOrderly(history, options));
  if (result.verdict !== 'ok') reportFailure(result, settings);
  const summary = new Summary(hours, placement);
  summary.add(result);
  reportExcuses(summary, settings);
  const { recent: _recent, ...rest } = result;
  console.log(
    json
      ? JSON.stringify({ ok: summary.worst === 'ok', ...rest, aboveCeiling: summary.aboveCeiling })
      : `seed ${seed}: ${result.verdict}, trace ${result.hash}, ${result.faults} faults, ${result.setup}`,
  );
  return exitCodes[summary.worst];
}

function reportExcuses({ excuseLines, aboveCeiling }: Summary, { json }: Options): void {
  for (const line of excuseLines) (json ? console.error : console.log)(line);
  for (const line of aboveCeiling) console.error(line);
}

async function manySeeds(range: Range, settings: Options): Promise<number> {
  const { hours, json, except, placement, setup, isOrderly } = settings;
  const summary = new Summary(hours, placement);
  const begun = performance.now();
  const deadline = begun + (range.minutes ?? Number.POSITIVE_INFINITY) * 60_000;
  const isOver = (): boolean => performance.now() >= deadline;
  console.error(`first seed: ${range.first}`);
  await runSeeds({ ...range, hours, except, placement, setup, isOrderly }, (result) => {
    summary.add(result);
    if (result.verdict !== 'ok') reportFailure(result, settings);
    if (summary.seeds % 10 === 0) console.error(`${summary.seeds} seeds`);
    return isOver() ? 'enough' : undefined;
  });
  if (summary.seeds !== range.count && !isOver())
    throw new Error(`${summary.seeds} of ${range.count} seeds were run`);
  reportExcuses(summary, settings);
  const figures = { ...summary.figures((performance.now() - begun) / 1000), firstSeed: range.first };
  console.log(
    json ? JSON.stringify({ ...figures, ...summary.excuseFigures, ...summary.setupFigures }) : figures,
  );
  return exitCodes[summary.worst];
}

await runChecker(usage, () => {
  const { help, settings, seed, range } = read();
  if (help) {
    console.log(usage);
    return 0;
  }
  return range === undefined ? oneSeed(seed, settings) : manySeeds(range, settings);
});
