/** What the controllers cost the machines of others, per day. */
import { Argument, Command } from 'commander';
import { benchDatabase } from './database.ts';
import { benchFence } from './fence.ts';

const benches = {
  // One checkpoint.
  database: { run: benchDatabase, seconds: 300 },
  // Two renewals of the kept connections.
  fence: { run: benchFence, seconds: 780 },
};

await new Command('guest')
  .description("PostgreSQL's WAL and table, or the journal of a hypervisor (root), per day")
  .addArgument(new Argument('<bench>').choices(Object.keys(benches)))
  .option('--seconds <number>', 'how long to measure', Number)
  .option('--commit <commit>', 'measure that commit instead of this checkout')
  .action(async (name: keyof typeof benches, flags: { seconds?: number; commit?: string }) => {
    const { run, seconds } = benches[name];
    console.log(JSON.stringify(await run(flags.seconds ?? seconds, flags.commit)));
  })
  .parseAsync();
