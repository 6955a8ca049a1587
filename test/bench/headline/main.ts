/** `npm run bench -- NAME --record`: runs that benchmark whole, and records its result. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Argument, Command, Option } from 'commander';
import { argumentsOf, type Bench, commandOf, leastRuns } from './figures.ts';
import { runAndRecord } from './record.ts';

async function run(args: readonly string[]): Promise<{ code: number | null; out: string }> {
  const child = spawn(process.execPath, [join(import.meta.dirname, '../main.ts'), ...args, '--json'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => child.kill(signal));
  const [out, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  process.stdout.write(out);
  return { code, out };
}

await new Command('npm run bench --')
  .description("Measures the README's headline figures for this version, on an idle machine.")
  .addArgument(new Argument('<name>').choices(Object.keys(leastRuns)))
  .option('--record', 'write the result into test/bench/headline/measured.json')
  .option('--runs <number>', 'runs of each (default: the fewest that a record allows)', Number)
  .addOption(new Option('--only <figure>', 'the part of lab that is recorded').choices(['power-loss']))
  .option('--json', 'one JSON document as the last line, as always with --record')
  .action(async (bench: Bench, flags: { runs?: number; only?: string }, command: Command) => {
    const { runs = leastRuns[bench], only } = flags;
    if (only !== undefined && bench !== 'lab')
      command.error(`Only lab is recorded in part. Run: ${commandOf(bench)}`);
    await runAndRecord(bench, runs, () => run(argumentsOf(bench, runs))).catch((error: Error) =>
      command.error(error.message),
    );
    console.error('Recorded. To compare the README, run: node test/bench/headline/check.ts');
  })
  .parseAsync();
