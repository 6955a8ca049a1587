import { globSync } from 'node:fs';
import { delimiter, dirname, join, relative } from 'node:path';
import { run } from 'node:test';
import { inspect } from 'node:util';
import {
  oneOf,
  optionsOf,
  runChecker,
  UsageError,
  wholeNumber,
} from '../../support/world/checker-arguments.ts';
import { findServer, type Server, type ServerName, serverNames } from './servers.ts';

const usage = `Usage: .ci/suite servers [--only SERVER]... [--brief | --upgrades N] [--json]

Runs the Redis conformance suite and test/e2e/servers/*.test.ts on each server,
a rolling upgrade from Redis 7.0 to each newer one, and backups and restores
with each other server on the controller's machine.

  --only SERVER  ${serverNames.join(', ')}
  --brief        run only the conformance suite and the rolling upgrades
  --upgrades N   run only the rolling upgrades, N times each
  --json         print the results as one JSON document

Exit code: 0 all passed, 1 could not run, 2 a test failed, 64 wrong usage.`;

const here = import.meta.dirname;
const upgradeTargets: readonly ServerName[] = ['redis-8', 'valkey-9'];
const { PATH } = process.env;

interface Suite {
  readonly name: string;
  readonly server: Server;
  readonly upgradeTo?: Server;
  readonly onController?: Server;
  readonly files: readonly string[];
}

interface Case {
  readonly file: string;
  readonly name: string;
  readonly result: 'passed' | 'failed' | 'skipped';
}

interface Result extends Record<Case['result'], number> {
  readonly name: string;
  readonly version: string;
  readonly ok: boolean;
  readonly cases: readonly Case[];
}

const testFiles = (name: string): string[] => globSync(join(here, `${name}.test.ts`)).sort();

function suitesOf(name: ServerName, isBrief: boolean): Suite[] {
  const server = findServer(name);
  const files = [
    join(here, '../../controller/conformance/redis-node.test.ts'),
    ...(isBrief ? [] : testFiles('*')),
  ];
  if (!upgradeTargets.includes(name)) return [{ name, server, files }];
  const upgrade = {
    server: findServer('redis-7.0'),
    upgradeTo: server,
    files: [join(here, 'rolling-upgrade.ts')],
  };
  return [
    { name, server, files },
    { name: `redis-7.0 to ${name}`, ...upgrade },
  ];
}

/** The pair of equal versions is part of the server's own suite. */
const mixedBackupsOf = (name: ServerName): Suite[] =>
  serverNames
    .filter((other) => other !== name)
    .map((other) => ({
      name: `${name}, backups with ${other}`,
      server: findServer(name),
      onController: findServer(other),
      files: testFiles('backup-round-trip'),
    }));

function repeatedUpgrades(suites: readonly Suite[], times: string): Suite[] {
  const length = wholeNumber('--upgrades', times, { least: 1, most: 1_000 });
  const upgrades = suites.filter(({ upgradeTo }) => upgradeTo !== undefined);
  if (upgrades.length === 0) throw new UsageError(`--upgrades needs one of ${upgradeTargets.join(', ')}`);
  return Array.from({ length }, () => upgrades).flat();
}

async function runSuite({ name, server, upgradeTo, onController, files }: Suite): Promise<Result> {
  process.env.PATH = [dirname(server.binary), PATH].join(delimiter);
  if (upgradeTo !== undefined) process.env.UNDERSTUDY_UPGRADE_TO = upgradeTo.binary;
  if (onController === undefined) delete process.env.UNDERSTUDY_CONTROLLER_SERVER;
  else process.env.UNDERSTUDY_CONTROLLER_SERVER = onController.binary;
  const cases: Case[] = [];
  for await (const { type, data } of run({ files, concurrency: 2, timeout: 900_000 })) {
    if (type === 'test:stderr') process.stderr.write(data.message);
    if (type !== 'test:pass' && type !== 'test:fail') continue;
    if (type === 'test:pass' && data.details.type === 'suite') continue;
    const result = type === 'test:fail' ? 'failed' : data.skip ? 'skipped' : 'passed';
    cases.push({ file: relative(join(here, '../../..'), data.file ?? ''), name: data.name, result });
    console.error(`${name}: ${result}: ${data.name}`);
    if (type === 'test:fail') console.error(inspect(data.details.error.cause));
  }
  const count = (wanted: Case['result']): number => cases.filter(({ result }) => result === wanted).length;
  const [passed, failed, skipped] = [count('passed'), count('failed'), count('skipped')];
  return {
    name,
    version: (upgradeTo ?? server).version,
    ok: passed > 0 && failed === 0,
    passed,
    failed,
    skipped,
    cases,
  };
}

async function main(): Promise<number> {
  const {
    only = serverNames,
    brief = false,
    upgrades,
    json,
    help,
  } = optionsOf({
    only: { type: 'string', multiple: true },
    brief: { type: 'boolean' },
    upgrades: { type: 'string' },
    json: { type: 'boolean' },
    help: { type: 'boolean' },
  });
  if (help === true) {
    console.log(usage);
    return 0;
  }
  const all = only
    .map((name) => oneOf('--only', name, serverNames))
    .flatMap((name) => [...suitesOf(name, brief), ...(brief ? [] : mixedBackupsOf(name))]);
  const suites = upgrades === undefined ? all : repeatedUpgrades(all, upgrades);
  const runs: Result[] = [];
  for (const suite of suites) runs.push(await runSuite(suite));
  const ok = runs.every((result) => result.ok);
  if (json === true) console.log(JSON.stringify({ ok, runs }));
  else console.table(runs, ['name', 'version', 'passed', 'failed', 'skipped']);
  return ok ? 0 : 2;
}

await runChecker(usage, main);
