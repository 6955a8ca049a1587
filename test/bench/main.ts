import { inspect } from 'node:util';
import { Command, InvalidArgumentError, Option } from 'commander';
import { benchBackup } from './backup.ts';
import { dataShapes } from './backups/data-shapes.ts';
import { benchKeys, type KeysOptions } from './backups/keys.ts';
import { benchSftp } from './backups/sftp.ts';
import { benchSnapshot } from './backups/snapshot.ts';
import type { BenchOptions } from './bench-run.ts';
import type { Contender, Contenders, CrashContender, HandoverContender } from './contender.ts';
import { Nobody } from './contenders/nobody.ts';
import { RedisFailover } from './contenders/redis-failover.ts';
import { SentinelContender } from './contenders/sentinel.ts';
import { Understudy } from './contenders/understudy.ts';
import { Contest } from './contest.ts';
import { benchCrash } from './crash.ts';
import { benchDistance } from './distance.ts';
import { benchDocker } from './docker.ts';
import { benchEmptyRestart } from './empty-restart.ts';
import { type AclBenchOptions, aclShapes, benchAclUsers } from './growth/acl-users.ts';
import { benchPreview } from './growth/preview.ts';
import { benchHandover } from './handover.ts';
import { benchHeap } from './heap.ts';
import { benchPatches } from './kubernetes/patches.ts';
import { benchAge } from './lab/age.ts';
import {
  benchLab,
  benchLabCrashedStandby,
  benchLabPartitions,
  benchLabPowerLosses,
} from './lab/bench-lab.ts';
import { benchPowerLoss } from './lab/power-loss.ts';
import { benchSoak } from './lab/soak.ts';
import { benchWarm } from './lab/warm.ts';
import { benchPacemaker, causes } from './pacemaker/downtime.ts';
import { benchIdle } from './pacemaker/idle.ts';
import { resultTable } from './result-table.ts';
import { type Fault, faults } from './scale/real/real-pairs.ts';
import { benchScale } from './scale/scale.ts';
import { benchAofCost } from './sizes/aof-cost.ts';
import { type DataSet, shapes } from './sizes/data-set.ts';
import { benchSizes, type Measure, measures } from './sizes/sizes.ts';
import { benchStartup } from './startup.ts';
import { benchSteady } from './steady.ts';

interface Flags {
  runs: number;
  json?: boolean;
  contender?: string[];
}

interface ScaleFlags {
  groups: number;
  shards: number;
  seconds: number;
  probeMs: number;
  fail: number;
  rounds: number;
  growth: boolean;
  atRest?: boolean;
  real: boolean;
  fault: Fault;
  after?: number[];
  profiles?: string;
  json?: boolean;
}

interface SizesFlags {
  megabytes: string[];
  shape: DataSet['shape'][];
  only?: Measure[];
  json?: boolean;
}

const labParts = {
  partition: benchLabPartitions,
  'power-loss': benchLabPowerLosses,
  'crashed-standby': benchLabCrashedStandby,
};

interface LabFlags extends Flags {
  cutSeconds: number;
  only?: keyof typeof labParts;
}

interface BenchResult {
  contenders: Readonly<Record<string, object>>;
}

/** Exit code: something did not work. */
const failed = 1;
/** Exit code: everything worked, but a figure is above the limit for a quiet machine. */
const aboveTheMark = 3;
/** Sentinel's down-after-milliseconds in each bench: its default where nothing is to be detected. */
const HANDOVER_DOWN_AFTER_MS = 30_000;
const CRASH_DOWN_AFTER_MS = 1_000;
const RESTART_DOWN_AFTER_MS = 5_000;

function program(): Command {
  const bench = new Command('bench').description('Understudy beside what else there is, on real Redis');
  addBench<HandoverContender>(bench, 'handover', {
    contenders: {
      understudy: () => new Understudy(),
      'redis-failover': () => new RedisFailover(),
      sentinel: () => new SentinelContender(HANDOVER_DOWN_AFTER_MS),
    },
    run: benchHandover,
  });
  addBench<HandoverContender>(bench, 'many-clients', {
    contenders: { understudy: () => new Understudy(), 'redis-failover': () => new RedisFailover() },
    run: (options) => benchHandover(options, 9_000),
  });
  addBench<CrashContender>(bench, 'crash', {
    contenders: {
      understudy: () => new Understudy(),
      sentinel: () => new SentinelContender(CRASH_DOWN_AFTER_MS),
    },
    run: async (options) => ({ ...(await benchCrash(options)), sentinelDownAfterMs: CRASH_DOWN_AFTER_MS }),
  });
  addBench<Contender>(bench, 'empty-restart', {
    contenders: {
      understudy: () => new Understudy(),
      sentinel: () => new SentinelContender(RESTART_DOWN_AFTER_MS),
      nobody: () => new Nobody(),
    },
    run: async (options) => ({
      ...(await benchEmptyRestart(options)),
      sentinelDownAfterMs: RESTART_DOWN_AFTER_MS,
    }),
  });
  bench
    .command('sizes')
    .description('a crash, a restore and a backup by the size of the data, each beside Redis alone')
    .option('--megabytes <number...>', 'how much data', ['10', '100', '1000'])
    .addOption(
      new Option('--shape <name...>', 'mixed values of about 1 kB, or small keys')
        .choices(Object.keys(shapes))
        .default(Object.keys(shapes)),
    )
    .addOption(
      new Option('--only <measure...>', 'only these; a restore includes its backup').choices(measures),
    )
    .action(async (flags: SizesFlags) =>
      print(await benchSizes({ ...flags, megabytes: flags.megabytes.map(positiveInteger) }, contest), flags),
    );
  bench
    .command('aof')
    .description("a crashed primary's return as the standby, with an AOF and with snapshots only")
    .option('--megabytes <number>', 'how much data', positiveInteger, 1_000)
    .action(async (flags: { megabytes: number; json?: boolean }) =>
      print(await benchAofCost(flags.megabytes, contest), flags),
    );
  bench
    .command('distance')
    .description('switchovers beside FAILOVER, and crashes, by the round trip between the machines')
    .option('--round-trip-ms <number...>', 'the round trips beside 0', ['2', '30', '150'])
    .option('--runs <number>', 'runs of each', positiveInteger, 3)
    .action(async (flags: Flags & { roundTripMs: string[] }) => {
      const roundTripsMs = [0, ...flags.roundTripMs.map(positiveInteger)];
      print(await benchDistance({ runs: flags.runs, roundTripsMs, contest }), flags);
    });
  bench
    .command('steady')
    .description('what one converged group costs while nothing happens')
    .option('--seconds <number>', 'how long to watch', positiveInteger, 60)
    .action(async (flags: { seconds: number; json?: boolean }) => {
      const result = await benchSteady(flags.seconds);
      const lines = Object.entries(result).map(([name, value]) => `${name}: ${value}`);
      process.stdout.write(`${flags.json ? JSON.stringify(result) : lines.join('\n')}\n`);
    });
  bench
    .command('idle')
    .description('CPU and memory of all machines of a packaged installation, beside a stock Pacemaker (root)')
    .option('--seconds <number>', 'how long to measure', positiveInteger, 60)
    .action(async (flags: { seconds: number; json?: boolean }) =>
      print(await benchIdle(flags.seconds, contest), flags),
    );
  bench
    .command('pacemaker')
    .description('a planned move, a Redis crash and a fenced power loss, beside a tuned Pacemaker (root)')
    .option('--runs <number>', 'runs of each', positiveInteger, 5)
    .addOption(new Option('--only <event...>', 'only these').choices(Object.keys(causes)))
    .action(async (flags: Flags & { only?: string[] }) => {
      const result = await benchPacemaker(flags, contest);
      if (flags.json) return print(result, flags);
      for (const [event, contenders] of Object.entries(result.events))
        process.stdout.write(`${event}\n${resultTable({ contenders })}\n`);
      if (result.crash !== undefined) process.stdout.write(`${JSON.stringify(result.crash, null, 2)}\n`);
    });
  bench
    .command('power-loss')
    .description('a power loss of Redis alone, with each kind of fencing, beside three Sentinels (root)')
    .option('--runs <number>', 'runs per contender', positiveInteger, 5)
    .action(async (flags: Flags) => printTable(await benchPowerLoss(flags.runs, contest), flags));
  bench
    .command('docker')
    .description("docker kill of the Compose file's primary, beside three Sentinels (root)")
    .option('--runs <number>', 'runs per contender', positiveInteger, 5)
    .action(async (flags: Flags) => printTable(await benchDocker(flags.runs, contest), flags));
  bench
    .command('kubernetes')
    .description('from a patch of spec.primary to the new primary, on a real API server')
    .option('--runs <number>', 'how many patches', positiveInteger, 20)
    .action(async (flags: { runs: number; json?: boolean }) =>
      conclude(await benchPatches(flags.runs, report), flags, failed),
    );
  bench
    .command('scale')
    .description(
      'what many groups in a cluster cost beside a Sentinel, on a real API server with simulated or real nodes',
    )
    .option('--groups <number>', 'how many at the end; tenths of it before', positiveInteger, 1_000)
    .option('--seconds <number>', 'how long to watch the steady state', positiveInteger, 30)
    .option('--shards <number>', 'how many controllers share the groups', positiveInteger, 1)
    .option('--probe-ms <number>', 'how often each is looked at', positiveInteger, 1_000)
    .option('--fail <number>', 'how many primaries die at once', positiveInteger, 50)
    .option('--rounds <number>', 'how often they do', positiveInteger, 3)
    .option(
      '--real',
      'real pairs beside three Sentinels; a third fail at once, and again with a quarter of a core',
      false,
    )
    .addOption(new Option('--fault <kind>', 'how real primaries fail').choices(faults).default('freeze'))
    .option('--after <numbers>', 'measure these numbers of groups first, such as 30,100', (text) =>
      text.split(',').map((one) => positiveInteger(one)),
    )
    .option('--no-growth', 'without the tenths')
    .option('--at-rest', 'only what they cost while nothing happens: no tenths, no deaths')
    .option('--profiles <folder>', 'leave profiles of the controller there')
    .action(async (flags: ScaleFlags) => {
      const atRest = flags.atRest === true;
      const growth = flags.growth && !atRest && !flags.real;
      const result = await benchScale({
        ...flags,
        atRest,
        growth,
        failAtOnce: flags.fail,
        progress: report,
        contest,
      });
      conclude(result, flags, aboveTheMark);
      result.missed.forEach(report);
    });
  bench
    .command('lab')
    .description('switchovers, crashes, power losses and partitions on real hosts (root)')
    .option('--runs <number>', 'runs of each', positiveInteger, 10)
    .option('--cut-seconds <number>', 'how long a partition lasts', positiveInteger, 30)
    .addOption(new Option('--only <figure>', 'only this figure').choices(Object.keys(labParts)))
    .action(async ({ runs, cutSeconds, ...flags }: LabFlags) => {
      const run = flags.only === undefined ? benchLab : labParts[flags.only];
      print(await run({ runs, cutSeconds }, contest), flags);
    });
  bench
    .command('warm')
    .description('how long programs that load for a while are gone, with and without a warm standby (root)')
    .option('--runs <number>', 'switchovers, and as many kills of Redis and rollouts', positiveInteger, 10)
    .option('--load-seconds <number>', 'how long a program loads', positiveInteger, 15)
    .action(async (flags: { runs: number; loadSeconds: number; json?: boolean }) =>
      print(await benchWarm(flags.runs, flags.loadSeconds, contest), flags),
    );
  bench
    .command('backup')
    .description('how long writes take while all data is backed up')
    .option('--gigabytes <number>', 'how much data', positiveInteger, 1)
    .action(async (flags: { gigabytes: number; json?: boolean }) =>
      conclude(await benchBackup(flags.gigabytes, report), flags, aboveTheMark),
    );
  bench
    .command('keys')
    .description('backup, diff and restore --keys by the shape of the data, beside redis-cli')
    .addOption(
      new Option('--shape <name...>', 'only these')
        .choices(Object.keys(dataShapes))
        .default(Object.keys(dataShapes)),
    )
    .option('--megabytes <number...>', 'how much data; 160 are a million small keys', ['16', '160'])
    .option('--checkout <folder>', 'measure this checkout instead, with its packages installed')
    .action(async (flags: Omit<KeysOptions, 'megabytes'> & { megabytes: string[]; json?: boolean }) =>
      conclude(
        await benchKeys({ ...flags, megabytes: flags.megabytes.map(positiveInteger) }, contest),
        flags,
        aboveTheMark,
      ),
    );
  bench
    .command('snapshot')
    .description('memory while a snapshot is preserved and compared, and failovers meanwhile')
    .option('--megabytes <number...>', 'how much data', ['100', '1000'])
    .option('--runs <number>', 'runs per size', positiveInteger, 3)
    .action(async (flags: { megabytes: string[]; runs: number; json?: boolean }) =>
      print(
        await benchSnapshot({ ...flags, megabytes: flags.megabytes.map(positiveInteger) }, report),
        flags,
      ),
    );
  bench
    .command('sftp')
    .description('the SFTP store beside scp, at a round trip of 30 ms')
    .option('--megabytes <number>', 'how much data', positiveInteger, 100)
    .action(async (flags: { megabytes: number; json?: boolean }) =>
      conclude(await benchSftp(flags.megabytes, contest), flags, aboveTheMark),
    );
  bench
    .command('soak')
    .description('switchovers in a row on real hosts, and what is left of them (root)')
    .option('--switchovers <number>', 'how many', positiveInteger, 100)
    .action(async (flags: { switchovers: number; json?: boolean }) =>
      conclude(await benchSoak(flags.switchovers, report), flags, failed),
    );
  bench
    .command('age')
    .description('what the packaged controller keeps for each probe, at ten times the probe rate (root)')
    .option('--minutes <number>', 'how long it runs; the first quarter is the warm-up', positiveInteger, 60)
    .action(async (flags: { minutes: number; json?: boolean }) =>
      conclude(await benchAge(flags.minutes, report), flags, aboveTheMark),
    );
  bench
    .command('heap')
    .description("whether the controller's heap levels off, with a pass every 10 ms")
    .option('--passes <number>', 'how many passes it runs', positiveInteger, 500_000)
    .action(async (flags: { passes: number; json?: boolean }) =>
      print(await benchHeap(flags.passes, report), flags),
    );
  bench
    .command('acl-users')
    .description('a switchover with many ACL users that differ between the nodes, beside one with none')
    .option('--users <number>', 'how many', positiveInteger, 2_000)
    .option('--nodes <number>', 'how many, up to 5', positiveInteger, 2)
    .option('--runs <number>', 'switchovers per shape', positiveInteger, 5)
    .addOption(
      new Option('--shape <name...>', 'how the users differ')
        .choices(Object.keys(aclShapes))
        .default(Object.keys(aclShapes)),
    )
    .action(async (flags: AclBenchOptions & Flags) =>
      conclude(await benchAclUsers(flags, contest), flags, aboveTheMark),
    );
  bench
    .command('preview')
    .description('preview of a folder of groups, beside validate')
    .option('--groups <number>', 'how many', positiveInteger, 100)
    .option('--runs <number>', 'runs of each', positiveInteger, 5)
    .action(async (flags: Flags & { groups: number }) =>
      conclude(await benchPreview(flags), flags, aboveTheMark),
    );
  bench
    .command('startup')
    .description('understudy --version from the bundle, beside node -e 0')
    .option('--runs <number>', 'runs of each', positiveInteger, 31)
    .action((flags: { runs: number; json?: boolean }) =>
      conclude(benchStartup(flags.runs), flags, aboveTheMark),
    );
  for (const command of bench.commands) command.option('--json', 'one JSON document as the last line');
  return bench;
}

const report = (line: string): void => void process.stderr.write(`${line}\n`);
const contest = new Contest(report);

function print(figures: object, { json }: { json?: boolean }): void {
  const result = { ...figures, failures: contest.failures };
  process.stdout.write(`${json ? JSON.stringify(result) : JSON.stringify(result, null, 2)}\n`);
}

/** Prints the result, and sets the exit code to `codeIfNotOk` unless the result is ok. */
function conclude(result: { readonly ok: boolean }, flags: { json?: boolean }, codeIfNotOk: number): void {
  print(result, flags);
  if (!result.ok) process.exitCode = codeIfNotOk;
}

function printTable(result: BenchResult, flags: { json?: boolean }): void {
  if (flags.json) print(result, flags);
  else process.stdout.write(`${resultTable(result)}\n`);
}

function addBench<C extends Contender>(
  bench: Command,
  name: string,
  { contenders, run }: { contenders: Contenders<C>; run: (options: BenchOptions<C>) => Promise<BenchResult> },
): void {
  bench
    .command(name)
    .option('--runs <number>', 'runs per contender', positiveInteger, 10)
    .addOption(new Option('--contender <name...>', 'only these').choices(Object.keys(contenders)))
    .action(async (flags: Flags) => {
      const result = await run({
        runs: flags.runs,
        contenders: chosen(contenders, flags.contender),
        contest,
      });
      printTable(result, flags);
    });
}

function chosen<C extends Contender>(contenders: Contenders<C>, names: string[] | undefined): Contenders<C> {
  if (names === undefined) return contenders;
  return Object.fromEntries(Object.entries(contenders).filter(([name]) => names.includes(name)));
}

function positiveInteger(text: string): number {
  const number = Number(text);
  if (!Number.isInteger(number) || number < 1)
    throw new InvalidArgumentError('must be a positive whole number');
  return number;
}

// A signal ends the process by exit(), so that everything it started is reaped.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));

try {
  await program().parseAsync();
  if (contest.hasOwnFailure) process.exitCode = failed;
  // An abandoned run may still hold a connection or a process, which is reaped on exit.
  if (contest.failures.length > 0) process.stdout.write('', () => process.exit());
} catch (error) {
  process.stderr.write(`${inspect(error)}\n`);
  // What a failed run left behind is reaped on exit.
  process.exit(failed);
}
