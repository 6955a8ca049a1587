import { ownVersion } from './cli/own-version.ts';

// The version needs none of the commands, which take several times as long to load as Node takes to start.
if (process.argv.length === 3 && ['--version', '-V'].includes(process.argv[2] ?? '')) {
  process.stdout.on('error', () => undefined);
  await new Promise((resolve) => process.stdout.write(`${ownVersion()}\n`, resolve));
  process.exit(0);
}

// This one runs as root, so it loads no library.
if (process.argv[2] === 'mirror-secrets') {
  const { mirrorSecrets } = await import('./secrets/secrets-mirror.ts');
  process.exit(await mirrorSecrets(process.argv.slice(3)));
}

const { setFlagsFromString } = await import('node:v8');
// A small young generation, before anything is loaded: it is 18 MB less for a process that runs for months.
setFlagsFromString('--semi-space-growth-factor=1');
// And an old one of at most 1.4 times what lives in it: with a thousand groups it is 300 MB less.
setFlagsFromString('--heap-growing-percent=40');
const [{ runProgram }, { processTerminal }] = await Promise.all([
  import('./cli/program.ts'),
  import('./cli/terminal.ts'),
]);
const terminal = await processTerminal();
const code = await runProgram(process.argv.slice(2), terminal);
await terminal.drain();
// Held connections and watches of a command that ended early must not keep it from ending.
process.exit(code);
