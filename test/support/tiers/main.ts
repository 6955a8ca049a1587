import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { Argument, Command, Option } from 'commander';
import { filesOf, type Part, partOf, parts, repository, type Tier, tiers } from './tiers.ts';

async function runFiles(files: readonly string[], options: readonly string[]): Promise<number> {
  const env = {
    UNDERSTUDY_PROPERTY_RUNS: '500',
    // Without the cache, each test process strips the types of the same modules again.
    NODE_COMPILE_CACHE: join(repository, '.cache/node-compile'),
    ...process.env,
  };
  const args = ['--test', ...options, ...files];
  const child = spawn(process.execPath, args, { cwd: repository, env, stdio: 'inherit' });
  process.once('SIGTERM', () => child.kill());
  const [code] = await once(child, 'exit');
  return code ?? 1;
}

await new Command('tiers')
  .description('Runs the test files of one tier.')
  .addArgument(new Argument('<tier>').choices(tiers))
  .argument('[option...]', 'passed to node --test')
  .option('--list', 'print the files instead of running them')
  .addOption(new Option('--part <part>', 'run only the simulated checkers, or only the rest').choices(parts))
  .allowUnknownOption()
  .action(async (tier: Tier, options: string[], flags: { list?: boolean; part?: Part }, command: Command) => {
    const files = filesOf(tier).filter((file) => flags.part === undefined || partOf(file) === flags.part);
    if (files.length === 0) command.error(`${tier} has no test files`);
    // Many fast tests wait for a server. The checkers of the other tiers each keep a core busy.
    const concurrency = availableParallelism() + (tier === 'test' ? 1 : 0);
    if (flags.list === true) process.stdout.write(`${files.join('\n')}\n`);
    else process.exitCode = await runFiles(files, [`--test-concurrency=${concurrency}`, ...options]);
  })
  .parseAsync();
