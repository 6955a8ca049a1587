import { rm } from 'node:fs/promises';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { hand } from '../../../e2e/lab/command.ts';
import { Lab } from '../../../e2e/lab/lab.ts';
import { oneOf, UsageError } from '../../../support/world/checker-arguments.ts';
import { type Store, stores } from './annoyance.ts';
import { harmfulBreaks } from './breaks.ts';
import { annoyances, named } from './plan.ts';
import { type HarmlessOptions, type HarmlessResult, runHarmless } from './run-harmless.ts';
import { summaryOf } from './summary.ts';

const names = annoyances.map(({ name }) => name);

export const harmlessUsage = `.ci/suite chaos --harmless [--minutes M] [--seed N] [--store file|database] [--only NAME,...] [--break NAME] [--json] [--keep]
(root) One workload and the same annoyances for a managed group and for an unmanaged twin, on lab hosts. Exit code 2: the
group's clients or programs fared worse than the twin's. 1: an annoyance or a client had no effect. The decisive
annoyances come first, however short M is. The group is in a file for three quarters of M, and then in a database. From
M = 10 on, the run also plays those that applications have met, and upgrades Redis at the end of the file's time.
--break runs a faulty controller: ${harmfulBreaks.map(({ name }) => name).join(', ')}.
--only plays just these annoyances: ${names.join(', ')}.`;

interface Flags {
  readonly store?: string | undefined;
  readonly only?: string | undefined;
  readonly break?: string | undefined;
  readonly json?: boolean | undefined;
  readonly keep?: boolean | undefined;
}

/** The stores of a run, each with its share of the time. */
function sharesOf(
  store: string | undefined,
  only: readonly string[] | undefined,
): (readonly [Store, number])[] {
  const needed = new Set(named(only ?? []).flatMap((one) => one.store ?? []));
  if (store !== undefined) needed.add(oneOf('--store', store, stores));
  if (needed.size > 1)
    throw new UsageError('--only: these annoyances need different stores, or another than --store');
  const [chosen = only && 'file'] = needed;
  return chosen === undefined
    ? [
        ['file', 0.75],
        ['database', 0.25],
      ]
    : [[chosen, 1]];
}

/** Installs what is missing while a package mirror is in reach, and replaces this process. */
async function startAgainInOwnNetwork(say: (line: string) => void): Promise<void> {
  await new Lab({ say }).build();
  const bootstrap = join(import.meta.dirname, '../../../../deploy/bootstrap.sh');
  if ((await hand(['sh', bootstrap, 'haproxy', 'nftables', 'postgresql', 'redis-8'])) !== 0)
    throw new Error(`${bootstrap} failed`);
  process.execve?.('/usr/bin/env', ['env', 'UNDERSTUDY_OWN_NETWORK=1', 'unshare', '--net', ...process.argv]);
}

/** Returns the exit code. */
export async function harmlessCommand(
  flags: Flags,
  options: Omit<HarmlessOptions, 'store' | 'only' | 'env'>,
): Promise<number> {
  const { seed, minutes, report } = options;
  const only = flags.only?.split(',').map((name) => oneOf('--only', name, names));
  const env =
    flags.break === undefined
      ? {}
      : {
          UNDERSTUDY_BREAK: oneOf(
            '--break',
            flags.break,
            harmfulBreaks.map(({ name }) => name),
          ),
          NODE_OPTIONS: `--import ${import.meta.resolve('./load-break.ts')}`,
        };
  const shares = sharesOf(flags.store, only);
  if (process.env.UNDERSTUDY_OWN_NETWORK === undefined) await startAgainInOwnNetwork(report);
  if (Object.keys(networkInterfaces()).length > 0)
    throw new Error('the run has no network namespace of its own');
  const chosen = (['store', 'only', 'break'] as const).flatMap((name) =>
    flags[name] === undefined ? [] : ` --${name} ${flags[name]}`,
  );
  const again = `.ci/suite chaos --harmless --seed ${seed} --minutes ${minutes}${chosen.join('')}`;
  report(again);
  const results: HarmlessResult[] = [];
  for (const [store, share] of shares)
    results.push(await runHarmless({ ...options, minutes: minutes * share, store, only, env }));
  const { json, lines, code } = summaryOf(results);
  for (const line of lines) report(line);
  const folders = results.map(({ folder }) => folder);
  if (code !== 0)
    report(`Everything that was recorded is in ${folders.join(' and ')}. To see it again: ${again}`);
  else if (flags.keep !== true)
    for (const folder of folders) await rm(folder, { recursive: true, force: true });
  console.log(JSON.stringify(flags.json ? { seed, minutes, ...json, folders } : { ok: code === 0 }));
  return code;
}
