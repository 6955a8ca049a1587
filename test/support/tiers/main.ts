import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { Argument, Command, Option } from 'commander';
import { compileCache } from '../controller/controller-process.ts';
import { repository } from '../repository.ts';
import { entryPoints } from './shared-processes.ts';
import { paces, parts, type Selection, selectedFiles, type Tier, tiers } from './tiers.ts';

async function runFiles(files: readonly string[], options: readonly string[]): Promise<number> {
  const env = { UNDERSTUDY_PROPERTY_RUNS: '500', ...compileCache, ...process.env };
  const folder = mkdtempSync(join(tmpdir(), 'understudy-tiers-'));
  const args = ['--test', ...options, ...entryPoints(files, folder)];
  const child = spawn(process.execPath, args, { cwd: repository, env, stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => child.kill(signal));
  const [code] = await once(child, 'exit');
  rmSync(folder, { recursive: true });
  return code ?? 1;
}

await new Command('tiers')
  .description('Runs the test files of one tier.')
  .addArgument(new Argument('<tier>').choices(tiers))
  .argument('[option...]', 'passed to node --test')
  .option('--list', 'print the files instead of running them')
  .addOption(new Option('--part <part>', 'run only the simulated tests, or only the rest').choices(parts))
  .addOption(
    new Option('--pace <pace>', 'run only the files of CI, or only those of the gate').choices(paces),
  )
  .option('--under <folder...>', 'run only the files in these folders of test/')
  .allowUnknownOption()
  .action(async (tier: Tier, options: string[], flags: Selection & { list?: boolean }, command: Command) => {
    const files = selectedFiles(tier, flags);
    if (files.length === 0) command.error(`${tier} has no test files`);
    // Tests on real servers wait much of the time. Simulated ones each keep a core busy.
    const concurrency = availableParallelism() + (tier === 'test' || flags.part === 'real' ? 1 : 0);
    // A quick test that hangs must fail by its name, long before CI is cut off. Simulated ones may wait for idle CPU time.
    const isQuick = tier === 'test' || (flags.pace === 'quick' && flags.part !== 'simulated');
    const limits = [`--test-concurrency=${concurrency}`, ...(isQuick ? ['--test-timeout=300000'] : [])];
    if (flags.list === true) process.stdout.write(`${files.join('\n')}\n`);
    else process.exitCode = await runFiles(files, [...limits, ...options]);
  })
  .parseAsync();
