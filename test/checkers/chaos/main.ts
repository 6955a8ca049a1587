import { inspect } from 'node:util';
import {
  decimalNumber,
  optionsOf,
  runChecker,
  UsageError,
  wholeNumber,
} from '../../support/world/checker-arguments.ts';
import { harmlessCommand, harmlessUsage } from './harmless/command.ts';
import { localOnly, missedKinds } from './lab-plan.ts';
import { lackingOf } from './lacking.ts';
import { nodeScriptProblems } from './node-script.ts';
import { type ChaosResult, runChaos } from './run-chaos.ts';
import { summaryOf } from './summary.ts';

const usage = `.ci/suite chaos [--minutes M] [--seed N] [--lab] [--json] [--keep]
Real Redis servers, bots, writers and the real controller under faults for M minutes (10); the same seed gives the
same faults and pauses. Exit codes: 0 all held, 1 the run itself failed, 2 something happened that must not,
3 no rest at the end, 64 these arguments make no sense, 130 interrupted.
--lab (root; M is 1.25 by default) runs the nodes on lab hosts with the node script installed, and fails unless their
journals show it at work (nodeScript in the JSON). Before the M minutes come a partition that outlasts the lease, a power
loss, a switchover, a killed Redis and a killed controller. A power loss also replaces these faults of the seed:
${localOnly.join('; ')}.

${harmlessUsage}`;

const report = (line: string): void => void process.stderr.write(`${line}\n`);

function interruption(): AbortSignal {
  const controller = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(name, () => {
      if (controller.signal.aborted) process.exit(130);
      controller.abort(new Error(`interrupted (${name})`));
    });
  return controller.signal;
}

async function main(): Promise<number> {
  const values = optionsOf({
    minutes: { type: 'string' },
    seed: { type: 'string' },
    lab: { type: 'boolean' },
    harmless: { type: 'boolean' },
    store: { type: 'string' },
    only: { type: 'string' },
    break: { type: 'string' },
    json: { type: 'boolean' },
    keep: { type: 'boolean' },
    help: { type: 'boolean' },
  });
  if (values.help === true) {
    console.log(usage);
    return 0;
  }
  const drawn = String(Date.now() % 1_000_000);
  const seed = wholeNumber('--seed', values.seed ?? drawn, { least: 0, most: 999_999_999 });
  const lab = values.lab === true;
  const minutes = decimalNumber('--minutes', values.minutes ?? (lab ? '1.25' : '10'), {
    least: 0.2,
    most: 10_000,
  });
  const interrupted = interruption();
  if (values.harmless === true)
    return harmlessCommand(values, { seed, minutes, report, interrupted }).catch((error: unknown) => {
      if (!interrupted.aborted) throw error;
      console.log(JSON.stringify({ ok: false, seed, error: String(error) }));
      return 130;
    });
  if ((values.store ?? values.only ?? values.break) !== undefined)
    throw new UsageError('--store, --only and --break need --harmless');
  const problemsOf = (result: ChaosResult): string[] => [
    ...lackingOf(result, minutes),
    ...nodeScriptProblems(result.nodeScript),
    ...(lab ? missedKinds(result.faults) : []),
  ];
  const again = `.ci/suite chaos --seed ${seed} --minutes ${minutes}${lab ? ' --lab' : ''}`;
  report(again);
  try {
    const result = await runChaos(
      { seed, minutes, lab, report, interrupted },
      (one) => values.keep === true || problemsOf(one).length > 0,
    );
    const lacking = problemsOf(result);
    const ok = lacking.length === 0;
    const summary = summaryOf(result, { seed, minutes, lacking });
    for (const line of summary.lines) report(line);
    const { nodeScript } = result;
    if (nodeScript !== undefined) report(`node script: ${inspect(nodeScript, { breakLength: 200 })}`);
    if (!ok) report(`Everything that was recorded is in ${result.folder}. To see it again: ${again}`);
    console.log(JSON.stringify(values.json ? Object.assign({}, summary.json, { nodeScript }) : { ok }));
    if (ok) return 0;
    return result.convergence.converged && result.astray.length === 0 ? 2 : 3;
  } catch (error) {
    report(interrupted.aborted ? 'interrupted' : inspect(error));
    console.log(JSON.stringify({ ok: false, seed, error: String(error) }));
    return interrupted.aborted ? 130 : 1;
  }
}

await runChecker(usage, main);
process.exit();
