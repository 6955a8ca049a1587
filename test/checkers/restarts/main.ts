import { randomInt } from 'node:crypto';
import { mkdir, mkdtemp } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import PQueue from 'p-queue';
import { findServer } from '../../e2e/servers/servers.ts';
import {
  oneOf,
  optionsOf,
  runChecker,
  UsageError,
  wholeNumber,
} from '../../support/world/checker-arguments.ts';
import {
  type Case,
  caseNamed,
  type Dimension,
  dimensionNames,
  dimensions,
  nameOf,
  possibleCases,
  type Selection,
} from './cases.ts';
import { ceilingOf, excuseIds } from './excuses.ts';
import { ruleNames } from './oracle.ts';
import { type CaseResult, runCase } from './run-case.ts';
import { allPairs, randomCases } from './sampling.ts';

const usage = `.ci/suite restarts [--random N [--seed N] | --case NAME...] [--DIMENSION VALUE,...] [--list] [--jobs N] [--logs DIR] [--json]
Restarts real Redis servers under the real controller, and checks what becomes of confirmed writes. By default it covers
all pairs of values. Progress goes to stderr. See test/checkers/restarts/README.md.
  --random N   draw N different cases instead
  --seed N     repeat a draw (default: a fresh seed, which is printed)
  --case NAME  replay a case; may be repeated
  --list       print the names of the cases, and run nothing
  --jobs N     how many cases at once (2)
  --logs DIR   keep the logs and files of each failed case below DIR
  --json       print the results as one JSON document
Limit a dimension to some of its values:
${dimensionNames.map((name) => `  --${name.padEnd(14)} ${dimensions[name].join(', ')}`).join('\n')}
Exit codes: 0 all passed, 1 a case could not be played, 2 a rule was violated or an excuse is above its ceiling, 64 wrong usage.`;

const list = { type: 'string', multiple: true } as const;
const flags = {
  ...(Object.fromEntries(dimensionNames.map((name) => [name, list])) as Record<Dimension, typeof list>),
  case: list,
  random: { type: 'string' },
  seed: { type: 'string' },
  jobs: { type: 'string' },
  logs: { type: 'string' },
  list: { type: 'boolean' },
  json: { type: 'boolean' },
  help: { type: 'boolean' },
} as const;
type Options = ReturnType<typeof optionsOf<typeof flags>>;

function selectionOf(options: Options): Selection {
  return Object.fromEntries(
    dimensionNames.flatMap((name) => {
      const words = new Set(options[name]?.flatMap((text) => text.split(',')));
      const values = [...words].map((word) => oneOf(`--${name}`, word, dimensions[name]));
      return values.length === 0 ? [] : [[name, values]];
    }),
  );
}

function chooseCases(options: Options): { cases: Case[]; seed?: number } {
  const selection = selectionOf(options);
  if (options.seed !== undefined && options.random === undefined)
    throw new UsageError('--seed needs --random');
  if (options.case !== undefined) {
    if (options.random !== undefined || Object.keys(selection).length > 0)
      throw new UsageError('--case cannot be combined with --random or a dimension');
    return { cases: options.case.map(caseNamed) };
  }
  if (options.random === undefined) return { cases: allPairs(possibleCases(selection)) };
  const count = wholeNumber('--random', options.random, { least: 1, most: 10_000 });
  const seed = wholeNumber('--seed', options.seed ?? String(randomInt(2 ** 31)), {
    least: 0,
    most: 2 ** 32 - 1,
  });
  console.error(`seed ${seed}`);
  return { cases: randomCases(possibleCases(selection), count, seed), seed };
}

function linesOf({ name, ok, seconds, violations, excuses, error, logs }: CaseResult): string {
  return [
    `${ok ? 'ok' : 'FAILED'} ${name} (${seconds} s)`,
    ...violations.map(({ rule, message }) => `    ${rule}: ${message}`),
    ...excuses.map((id) => `    excused: ${id}`),
    ...(error === undefined ? [] : [`    could not be played: ${error}`]),
    ...(logs === undefined ? [] : [`    logs: ${logs}`]),
  ].join('\n');
}

async function runCases(
  cases: readonly Case[],
  jobs: number,
  logs: string | undefined,
): Promise<CaseResult[]> {
  const binaries = new Map(
    [...new Set(cases.map(({ server }) => server))].map((name) => [name, findServer(name).binary]),
  );
  if (logs !== undefined) await mkdir(logs, { recursive: true });
  const folder = logs && (await mkdtemp(join(resolve(logs), 'restarts-')));
  // Each stage has exit handlers.
  process.setMaxListeners(process.getMaxListeners() + 2 * jobs);
  let finished = 0;
  return new PQueue({ concurrency: jobs }).addAll(
    cases.map((one) => async () => {
      const result = await runCase(one, binaries.get(one.server) ?? '', folder);
      finished += 1;
      console.error(`[${finished}/${cases.length}] ${linesOf(result)}`);
      return result;
    }),
  );
}

async function main(): Promise<number> {
  const options = optionsOf(flags);
  if (options.help) {
    console.log(usage);
    return 0;
  }
  const jobs = wholeNumber('--jobs', options.jobs ?? '2', { least: 1, most: 64 });
  const { cases, seed } = chooseCases(options);
  if (options.list) {
    const names = cases.map(nameOf);
    console.log(options.json ? JSON.stringify({ ok: true, seed, names }) : names.join('\n'));
    return 0;
  }
  const results = await runCases(cases, jobs, options.logs);
  const count = (matches: (result: CaseResult) => boolean): number => results.filter(matches).length;
  const [passed, errors] = [count(({ ok }) => ok), count(({ error }) => error !== undefined)];
  const violations = Object.fromEntries(
    ruleNames.map((rule) => [rule, count((result) => result.violations.some((one) => one.rule === rule))]),
  );
  const excuses = excuseIds.map((id) => ({
    id,
    count: count((result) => result.excuses.includes(id)),
    ceiling: ceilingOf(id, cases.length),
  }));
  const ok = passed === cases.length && excuses.every((one) => one.count <= one.ceiling);
  const summary = {
    ok,
    seed,
    cases: cases.length,
    passed,
    failed: cases.length - passed - errors,
    errors,
    violations,
    excuses,
  };
  console.log(options.json ? JSON.stringify({ ...summary, results }) : JSON.stringify(summary, null, 2));
  if (errors > 0) return 1;
  return ok ? 0 : 2;
}

// A signal alone would skip the exit handlers that kill the stages' processes.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
await runChecker(usage, main);
