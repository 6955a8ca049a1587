/** `.ci/suite lab` plays the catalogue on the checkout. `npm run test:shipped` and `.ci/suite patch-night` pass their name first. */
import { mkdtempSync, readdirSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { unfencedRounds } from './cases/unfenced-downtime.ts';
import { describePair, drawPair, fixedPairs, type Pair } from './patch-night/pairs.ts';
import type { Played } from './play.ts';
import { downtimes, table } from './report.ts';
import { cleanUp, playAll, playNight } from './runner.ts';
import { type ShippedWay, shippedWays, type Way } from './scenario.ts';
import { isKnown, type Selection, select } from './selection.ts';
import { fullTimings, shortTimings } from './shipped/timings.ts';

interface Flags extends Selection {
  readonly target?: readonly ShippedWay[];
  readonly jobs?: string;
  readonly seed?: number;
  readonly pairs?: number;
  readonly commit?: string;
  readonly list?: true;
  readonly keep?: true;
  readonly json?: true;
}

function wholeNumber(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new InvalidArgumentError('must be a whole number.');
}

const isNight = process.argv[2] === 'patch-night';
const isShipped = process.argv[2] === 'shipped';
const program = new Command(isShipped || isNight ? `test:${process.argv[2]}` : 'test:lab')
  .description('Plays faults and operations on lab hosts, and checks what the bots recorded. Needs root.')
  .option('--list', 'list the cases and play none')
  .option('--only <name...>', 'only these cases, after the installation')
  .option('--gate', "the release gate's selection, with shorter waits")
  .option('--json', 'print one JSON document as the last line of stdout')
  .showHelpAfterError();
if (isShipped)
  program
    .addOption(new Option('--target <name...>', 'only these targets').choices(shippedWays))
    .addOption(
      new Option('--repeat <runs>', 'two-machines: measure each failover without a fence so many times')
        .argParser(Number)
        .conflicts(['only', 'gate']),
    )
    .option('--short', 'shorter waits, and without --only fewer cases; needs no Git history')
    .option('--keep', 'leave the lab UNDERSTUDY_LAB up; the next run continues with its installation');
else if (isNight)
  program
    .option('--seed <number>', 'draw pairs from this seed, instead of the fixed ones', wholeNumber)
    .option('--pairs <number>', 'how many to draw (default: 30)', wholeNumber)
    .option('--commit <name>', "install that commit's package, instead of the checkout's")
    .option('--keep', 'keep the logs of a pair even when it passed')
    .option('--jobs <number>', 'labs side by side', '2');
else
  program
    .option('--all', 'also the cases that wait for minutes')
    .option('--brief', 'without the cases that are much like another one')
    .option('--keep', 'keep the logs of a case even when it passed')
    .option('--jobs <number>', 'labs side by side', '2');
const flags = program.parse(process.argv.slice(isShipped || isNight ? 3 : 2), { from: 'user' }).opts<Flags>();

const ways: readonly Way[] = isShipped ? shippedWays : ['checkout'];
const chosenWays = ways.filter((way) => flags.target?.some((name) => name === way) ?? true);
const { seed, commit, pairs: count = 30 } = flags;
if (flags.pairs !== undefined && (seed === undefined || count < 1))
  program.error('--pairs needs --seed, and must be at least 1');
const pairs = (
  seed === undefined ? fixedPairs : Array.from({ length: count }, (_, index) => drawPair(seed, index + 1))
).filter(({ name }) => flags.only?.includes(name) ?? true);
const commandFor = ({ name }: Pair): string =>
  [
    '.ci/suite patch-night',
    ...(seed === undefined ? [] : [`--seed ${seed} --pairs ${count}`]),
    ...(commit === undefined ? [] : [`--commit ${commit}`]),
    `--only '${name}'`,
  ].join(' ');
for (const name of flags.only ?? [])
  if (!(isNight ? pairs.some((pair) => pair.name === name) : isKnown(name, ways)))
    program.error(`there is no case '${name}'; --list shows which there are`);
if (flags.repeat !== undefined) {
  if (!Number.isInteger(flags.repeat) || flags.repeat < 1)
    program.error('--repeat must be a whole number, at least 1');
  if (chosenWays.join() !== 'two-machines') program.error('--repeat needs --target two-machines');
}

function list(): void {
  const cases = isNight
    ? pairs.map((pair) => ({ way: 'deb', name: pair.name, about: describePair(pair) }))
    : chosenWays.flatMap((way) =>
        select(way, { ...flags, all: true }).map(({ name, about }) => ({ way, name, about })),
      );
  if (flags.json) console.log(JSON.stringify({ cases }));
  else
    for (const { way, name, about } of cases) console.log(`${isShipped ? `${way}: ` : ''}${name}: ${about}`);
}

async function run(): Promise<void> {
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.on(signal, () => void cleanUp().then(() => process.exit(isShipped ? 130 : 1)));
  const folder = mkdtempSync(join(tmpdir(), 'understudy-scenarios-'));
  const timings = flags.short || flags.gate || flags.repeat ? shortTimings : fullTimings;
  const options = { folder, timings, keep: flags.keep === true, jobs: Number(flags.jobs ?? 1) };
  if (!(options.jobs >= 1)) program.error('--jobs must be at least 1');
  const targets: { name: Way; events: Played[] }[] = [];
  if (isNight)
    targets.push({ name: 'deb', events: await playNight(pairs, { ...options, commit, commandFor }) });
  else
    for (const name of chosenWays)
      targets.push({ name, events: await playAll(name, select(name, flags), options) });
  if (readdirSync(folder).length === 0) rmdirSync(folder);
  else console.error(`Logs are in ${folder}`);
  const ok = targets.every(({ events }) => events.every((event) => event.ok));
  const downtime = flags.repeat && downtimes(unfencedRounds(1), targets[0]?.events ?? []);
  if (flags.json)
    console.log(
      JSON.stringify(isShipped ? { ok, targets, downtime } : { ok, scenarios: targets[0]?.events }),
    );
  else if (downtime) console.table(downtime);
  else for (const { name, events } of targets) console.log(table(name, events));
  process.exitCode = ok ? 0 : 1;
}

if (flags.list) list();
else await run();
