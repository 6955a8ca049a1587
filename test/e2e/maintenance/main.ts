import { join } from 'node:path';
import { inspect } from 'node:util';
import { Command } from 'commander';
import { putRedisOnPath } from '../../support/redis/redis-binary.ts';
import { attempt } from '../lab/command.ts';
import { Targets } from './targets.ts';

const report = (line: string): void => void process.stderr.write(`${line}\n`);

interface Played {
  readonly name: string;
  readonly ok: boolean;
  readonly problems: readonly string[];
  readonly lostWrites: number;
  readonly overlapMs: number;
  readonly stoodStillMs?: Readonly<Record<string, number>>;
}

/** The scenarios on real hosts that belong to maintenance. */
const onHosts = ['R6-drills', 'R11-restored', 'R11-lost-writes'];

async function hosts(): Promise<{ ok: boolean; scenarios: readonly Played[] }> {
  const program = join(import.meta.dirname, '../scenarios/main.ts');
  const { stdout, stderr } = await attempt([process.execPath, program, '--json', '--only', ...onHosts]);
  report(stderr.trimEnd());
  return JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as { ok: boolean; scenarios: readonly Played[] };
}

/** Drills by a schedule over a simulated year: local time, a controller that was away. */
async function year(): Promise<boolean> {
  const file = join(import.meta.dirname, '../../reconcilers/drill/schedule.test.ts');
  const { code, stdout } = await attempt([process.execPath, '--test', file]);
  if (code !== 0) report(stdout);
  return code === 0;
}

async function main(): Promise<Readonly<Record<string, unknown>> & { readonly ok: boolean }> {
  const [{ ok, scenarios }, { made, verified, tried }] = await Promise.all([hosts(), Targets.tryAll(report)]);
  const isYearWell = await year();
  const played = (name: string) => scenarios.find((scenario) => scenario.name === name);
  const drills = Object.entries(played('R6-drills')?.stoodStillMs ?? {});
  return {
    ok: ok && isYearWell && tried.every((one) => one.ok),
    drills: drills.map(([kind, clientsStoodStillMs]) => ({ kind, clientsStoodStillMs })),
    scheduleOfAYear: isYearWell,
    backups: { made, verified, tried },
    restores: onHosts
      .slice(1)
      .map((name) => ({ name, ok: played(name)?.ok, lostWrites: played(name)?.lostWrites })),
  };
}

/** The rest of this suite is also part of test:lab and npm test. */
async function backupsOnly(): Promise<{ readonly ok: boolean; readonly backups: object }> {
  const { made, verified, tried } = await Targets.tryAll(report);
  return { ok: tried.every((one) => one.ok), backups: { made, verified, tried } };
}

const flags = new Command('test:maintenance')
  .description('drills, backups and restores, on real hosts, servers and stores')
  .option('--json', 'one JSON document as the last line')
  .option('--backups-only', 'only the backup targets, which need no lab')
  .parse()
  .opts<{ readonly json?: boolean; readonly backupsOnly?: boolean }>();
putRedisOnPath();
const result = await (flags.backupsOnly === true ? backupsOnly() : main()).catch((cause: unknown) => {
  report(inspect(cause));
  return { ok: false };
});
process.stdout.write(`${flags.json === true ? JSON.stringify(result) : inspect(result, false, null)}\n`);
process.exit(result.ok ? 0 : 1);
