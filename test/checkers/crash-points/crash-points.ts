import type { Disturbance } from './disturbances.ts';
import { disturbances, isDestructive } from './disturbances.ts';
import { isBookkeeping, isOfChange } from './record-name.ts';
import { referenceRun } from './reference-run.ts';
import type { EffectId } from './reports.ts';
import type { Run } from './run-scenario.ts';
import { runScenario, runSteady } from './run-scenario.ts';
import type { Scenario } from './scenarios.ts';
import { failed, isGood, judged, type Place, type TableRow } from './table-row.ts';
import { undoneChanges } from './undone-changes.ts';

export interface CrashPointOptions {
  readonly scenarios: readonly Scenario[];
  /** Those of them that are tried; absent: all. */
  readonly disturbances?: readonly Disturbance['name'][];
  /** Whether changes that are undone between two probes are tried, too. */
  readonly undone: boolean;
  /** How many stages at once. */
  readonly jobs: number;
  readonly report: (line: string) => void;
}

/** If an early or late probe keeps the effect from happening in a run, the run is repeated at most this often. */
const mostTries = 4;

/** What was had of them all. */
export interface CrashPoints {
  readonly table: readonly TableRow[];
  /** Bookkeeping records that did not happen again in any try, so the controller was never killed after them. */
  readonly notAgain: readonly Place[];
}

type Job = () => Promise<TableRow | NotAgain>;

/** One of several records of a kind, whose number depends on the timing of the probes. */
interface NotAgain {
  readonly notAgain: Place;
}

/** Every scenario, disturbed at each of its effects in turn; each row beside the undisturbed run. */
export async function crashPoints(options: CrashPointOptions): Promise<CrashPoints> {
  const prepared = await inTurn(options.jobs, options.scenarios, async (scenario) => {
    const run = await referenceRun(() => runScenario(scenario));
    options.report(`${scenario.name}: ${run.effects.length} effects, ${JSON.stringify(run.counts)}`);
    return jobsOf(scenario, run, options.disturbances);
  });
  const jobs = [...prepared.flat(), ...(options.undone ? await undoneJobs() : [])];
  let done = 0;
  const notAgain: Place[] = [];
  const rows = await inTurn(options.jobs, jobs, async (job) => {
    const row = await job();
    done += 1;
    if ('notAgain' in row) {
      notAgain.push(row.notAgain);
      options.report(
        `${done}/${jobs.length} ${row.notAgain.scenario}: ${row.notAgain.effect}: did not come again`,
      );
      return [];
    }
    options.report(`${done}/${jobs.length} ${row.scenario}: ${row.effect}: ${row.disturbance}`);
    for (const difference of row.differences) options.report(`  ${difference}`);
    return [row];
  });
  return { table: rows.flat(), notAgain };
}

function jobsOf(scenario: Scenario, undisturbed: Run, chosen?: readonly Disturbance['name'][]): Job[] {
  return disturbances
    .filter(({ name }) => chosen?.includes(name) ?? true)
    .flatMap((disturbance) =>
      undisturbed.effects.flatMap(({ id }, at) => {
        if (disturbance.destructiveOnly && !isDestructive(id)) return [];
        const effect = nameOf(id);
        // A later controller can know a dead primary's data only from the record.
        const unseen = at < undisturbed.effects.findIndex((one) => isOfChange(one.id));
        const place = { scenario: scenario.name, disturbance: disturbance.name, effect, index: at + 1 };
        const expected = (run: Run): Run => {
          const { repoints } = run.counts;
          if (scenario.mayRepointAgain === true && repoints === undisturbed.counts.repoints + 1)
            return { ...undisturbed, counts: { ...undisturbed.counts, repoints } };
          return unseen ? withLossesOf(run, undisturbed) : undisturbed;
        };
        return [() => disturbed(place, expected, () => runScenario(scenario, disturbance.runOptions(id)))];
      }),
    );
}

async function undoneJobs(): Promise<Job[]> {
  const undisturbed = await runSteady();
  return undoneChanges.map(({ name, happen }, at) => {
    const place = { scenario: 'at rest', disturbance: 'undone', effect: name, index: at + 1 } as const;
    return () =>
      disturbed(
        place,
        () => undisturbed,
        () => runSteady(happen),
      );
  });
}

async function disturbed(
  place: Place,
  expected: (run: Run) => Run,
  again: () => Promise<Run>,
): Promise<TableRow | NotAgain> {
  let seen = '';
  for (let tries = 1; tries <= mostTries; tries += 1) {
    const run = await again().catch((cause: unknown) => String(cause));
    if (typeof run === 'string') return failed(place, run);
    const row = judged(place, expected(run), run);
    // A second undisturbed run must end like the first. Otherwise the first is no standard for the others.
    if (run.disturbed || !isGood(row)) return row;
    seen = run.effects.map(({ id }) => nameOf(id)).join(', ');
  }
  if (isBookkeeping(place.effect)) return { notAgain: place };
  return failed(place, `the effect did not come about again: ${seen}`);
}

const withLossesOf = ({ end }: Run, run: Run): Run => ({ ...run, end: { ...run.end, losses: end.losses } });

/** Of several of one name, which. */
const nameOf = ({ name, occurrence }: EffectId): string =>
  occurrence === 1 ? name : `${name} #${occurrence}`;

async function inTurn<T, R>(jobs: number, items: readonly T[], work: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  const queue = [...items.entries()];
  const worker = async (): Promise<void> => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift())
      results[next[0]] = await work(next[1]);
  };
  await Promise.all(Array.from({ length: jobs }, worker));
  return results;
}
