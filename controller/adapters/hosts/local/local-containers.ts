import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import type { ContainerFault } from '../../../../reconcilers/facts/programs/container-faults.ts';
import { shellCommand } from '../../../../reconcilers/facts/shell-word.ts';
import { containerFaultsIn, containerScript } from '../ssh/container-report.ts';
import type { UnitDefinition } from './unit-file.ts';
import type { UnitPaths } from './unit-folder.ts';

/**
 * Calls a function of deploy/node/units with the unit's tie, gates and text, and then `more`. Its tie is the variable
 * by which unit-processes.ts finds its processes.
 */
async function judge(
  name: 'container_faults',
  { gate }: UnitPaths,
  { command, workingDirectory }: UnitDefinition,
  more: readonly string[],
): Promise<string> {
  const text = shellCommand(['start_text', workingDirectory, `${command.join(' ')} `]);
  const call = `${shellCommand([name, 'UNDERSTUDY_UNIT', dirname(gate)])} "$(${text})" ${shellCommand(more)}`;
  const script = await containerScript(call);
  // The command may hold a secret, so it stays out of the argument list.
  const running = promisify(execFile)('/bin/sh', { timeout: 20_000 });
  running.child.stdin?.on('error', () => {}).end(script);
  return (await running).stdout.trimEnd();
}

/** Returns the faults of the unit's containers. Rejects if the search fails. */
export async function containerFaultsOf(
  place: UnitPaths,
  definition: UnitDefinition | undefined,
): Promise<ContainerFault[]> {
  if (definition === undefined) return [];
  const faults = await judge('container_faults', place, definition, ['']);
  return containerFaultsIn(faults.split('\n').map((fault) => `container ${place.name} ${fault}`));
}
