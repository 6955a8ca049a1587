/** The last result of each benchmark behind the README's headline figures. Only `--record` writes it. */
import { readFile, writeFile } from 'node:fs/promises';
import { availableParallelism, cpus } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ownVersion } from '../../../controller/ports/own-version.ts';
import { type Bench, commandOf, figures, leastRuns, timesOf } from './figures.ts';

interface Measurement {
  readonly version: string;
  readonly date: string;
  readonly command: string;
  readonly cores: number;
  readonly result: object;
}

export type Measurements = Readonly<Partial<Record<Bench, Measurement>>>;

const recordFile = join(import.meta.dirname, 'measured.json');

export const readMeasurements = async (file = recordFile): Promise<Measurements> =>
  JSON.parse(await readFile(file, 'utf8'));

const mostBusyPercent = 10;

/** The load average would still show the previous benchmark. */
async function sampleBusyPercent(): Promise<number> {
  const times = () => cpus().flatMap((cpu) => Object.entries(cpu.times));
  const before = times();
  await delay(5_000);
  const spent = times().map(([kind, ms], index) => ({ kind, ms: ms - (before[index]?.[1] ?? 0) }));
  const sum = (parts: typeof spent): number => parts.reduce((total, { ms }) => total + ms, 0);
  return Math.round((100 * sum(spent.filter(({ kind }) => kind !== 'idle'))) / sum(spent));
}

/** `run` gives the benchmark's exit code and JSON. Throws the reason if they must not be recorded. */
export async function runAndRecord(
  bench: Bench,
  runs: number,
  run: () => Promise<{ readonly code: number | null; readonly out: string }>,
  { file = recordFile, busyPercent = sampleBusyPercent } = {},
): Promise<void> {
  const least = leastRuns[bench];
  if (!Number.isInteger(runs) || runs < least)
    throw new Error(`A record needs at least ${least} runs. Run: ${commandOf(bench, least)}`);
  const command = commandOf(bench, runs);
  const busy = await busyPercent();
  if (!(busy <= mostBusyPercent))
    throw new Error(
      `The CPUs are ${busy}% busy, and a record allows ${mostBusyPercent}%. Stop other work, then run: ${command}`,
    );

  const { code, out } = await run();
  if (code !== 0)
    throw new Error(`Not recorded, because the benchmark failed. Fix that, then run: ${command}`);
  const result: object = JSON.parse(out.trim().split('\n').at(-1) ?? '');
  const lacking = figures.find((figure) => figure.bench === bench && timesOf(figure, result) === undefined);
  if (lacking !== undefined)
    throw new Error(
      `Not recorded, because ${lacking.path} has fewer than ${least} good runs. Run: ${commandOf(bench, runs + 2)}`,
    );

  const date = new Date().toISOString();
  const measurement = { version: ownVersion(), date, command, cores: availableParallelism(), result };
  const measurements = { ...(await readMeasurements(file)), [bench]: measurement };
  await writeFile(file, `${JSON.stringify(measurements, undefined, 2)}\n`);
}
