import { ownVersion } from './ports/own-version.ts';

// Answer --version before importing the commands, which take several times as long to load as Node takes to start.
if (process.argv.length === 3 && ['--version', '-V'].includes(process.argv[2] ?? '')) {
  process.stdout.on('error', () => undefined);
  await new Promise((resolve) => process.stdout.write(`${ownVersion()}\n`, resolve));
  process.exit(0);
}

// `mirror-secrets` runs as root, so it loads no library.
if (process.argv[2] === 'mirror-secrets') {
  const { mirrorSecrets } = await import('./adapters/secrets/secrets-mirror.ts');
  process.exit(await mirrorSecrets(process.argv.slice(3)));
}

const { keepHeapSmall } = await import('./commands/daemon/small-heap.ts');
keepHeapSmall();
// If a name's first address is silent, Node would wait for a probe's whole 500 ms before it tries the second.
process.getBuiltinModule('node:net').setDefaultAutoSelectFamilyAttemptTimeout(250);
const [{ runProgram }, { processTerminal }] = await Promise.all([
  import('./commands/cli/program.ts'),
  import('./commands/cli/terminal.ts'),
]);
const terminal = processTerminal();
const code = await runProgram(process.argv.slice(2), terminal);
await terminal.drain();
// Exit explicitly: open connections and watchers of a command that ended early would keep the process alive.
process.exit(code);
