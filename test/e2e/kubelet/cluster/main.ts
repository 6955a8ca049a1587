/** `.ci/suite cluster`: the cluster of test:statefulset, to use by hand. */
import { Argument, Command } from 'commander';
import { isInCluster, logs } from './layout.ts';
import { down, enter, up } from './life-cycle.ts';
import { nodeNamed, nodes } from './nodes.ts';

const program = new Command('.ci/suite cluster').enablePositionalOptions();

program
  .command('up')
  .description('start three nodes with the images, but with no controller, and leave them running')
  .action(async () => {
    await up({ keep: true, withRelease: true });
    console.error(
      `The cluster is up, and its logs are in ${logs}. Try: .ci/suite cluster run kubectl get nodes`,
    );
  });
program.command('down').description('stop the cluster and discard its data').action(down);
program
  .command('run')
  .description('run a command with kubectl, helm, understudy and redis-cli on its PATH')
  .argument('<command...>')
  .passThroughOptions()
  .action(async (argv: string[]) => {
    process.exitCode = await enter(argv);
  });

const switches = [
  ['cut', 'cut', 'drop every packet to and from a node'],
  ['heal', 'heal', 'undo a cut'],
  ['power-off', 'powerOff', 'kill a node and its pods without notice; its volumes stay'],
  ['power-on', 'powerOn', 'start a node again'],
] as const;
for (const [verb, method, description] of switches)
  program
    .command(verb)
    .description(description)
    .addArgument(new Argument('<node>').choices(nodes.map(({ name }) => name)))
    .action(async (name: string) => {
      if (isInCluster()) await nodeNamed(name)[method]();
      else process.exitCode = await enter([process.execPath, import.meta.filename, verb, name]);
    });

await program.parseAsync().catch((error: Error) => program.error(error.message));
