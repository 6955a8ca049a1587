import { oneOf, optionsOf, runChecker, wholeNumber } from '../../support/world/checker-arguments.ts';
import { crashPoints } from './crash-points.ts';
import { disturbances } from './disturbances.ts';
import { figuresOf } from './figures.ts';
import { scenarios } from './scenarios.ts';

const kinds = [...disturbances.map(({ name }) => name), 'undone' as const];

const usage = `.ci/suite crash-points [--json] [--scenario NAME]... [--disturbance NAME]... [--jobs N]
The real controller on real Redis servers is killed after each of its effects in turn; old views are replayed to it,
and changes are undone between two of its looks. Progress goes to stderr.
  --scenario NAME     ${scenarios.map(({ name }) => name).join(', ')}; all, and what is undone, when none is named
  --disturbance NAME  ${kinds.join(', ')}; all when none is named
  --jobs N            how many at once (2)
Exit codes: 0 every end and every count as undisturbed, 1 not, 64 these arguments make no sense.`;

const report = (line: string): void => void process.stderr.write(`${line}\n`);

async function run(): Promise<number> {
  const values = optionsOf({
    json: { type: 'boolean' },
    scenario: { type: 'string', multiple: true },
    disturbance: { type: 'string', multiple: true },
    jobs: { type: 'string' },
    help: { type: 'boolean' },
  });
  if (values.help === true) {
    console.log(usage);
    return 0;
  }
  const names = scenarios.map(({ name }) => name);
  const named = values.scenario?.map((text) => oneOf('--scenario', text, names));
  const chosen = scenarios.filter(({ name }) => named?.includes(name) ?? true);
  const jobs = wholeNumber('--jobs', values.jobs ?? '2', { least: 1, most: 64 });
  const begun = performance.now();
  const only = values.disturbance?.map((text) => oneOf('--disturbance', text, kinds));
  const undone = only?.includes('undone') ?? named === undefined;
  const { table, notAgain } = await crashPoints({
    scenarios: chosen,
    ...(only && { disturbances: only.filter((name) => name !== 'undone') }),
    undone,
    jobs,
    report,
  });
  const { ok, ...rest } = figuresOf(table, notAgain);
  report(`${Math.round((performance.now() - begun) / 1000)} s`);
  console.log(
    values.json ? JSON.stringify({ ok, ...rest, table }) : JSON.stringify({ ok, ...rest }, null, 2),
  );
  return ok ? 0 : 1;
}

// A signal alone would skip the exit handlers that kill the stages' servers.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
await runChecker(usage, run);
