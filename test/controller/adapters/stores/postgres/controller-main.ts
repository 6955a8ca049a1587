/** `understudy run` with a database, except that it accepts `local` hosts. Its one argument is the options, as JSON. */
import { runWithDatabase } from '../../../../../controller/commands/daemon/database/run-with-database.ts';

await runWithDatabase({
  probeMs: 200,
  logLevel: 'info',
  ...JSON.parse(process.argv[2] ?? ''),
  over: (connect) => connect,
});
