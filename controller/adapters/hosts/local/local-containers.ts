import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import type { ContainerFault } from '../../../../reconcilers/facts/programs/container-faults.ts';
import { containerFaultsIn, containerScript } from '../ssh/container-report.ts';
import { HostFault } from './host-fault.ts';
import type { UnitDefinition } from './unit-file.ts';
import type { UnitPaths } from './unit-folder.ts';

/** How long (ms) a container that cannot wait at its gate is taken to stay that way. */
const recheckMs = 15_000;

/**
 * Returns the faults of the unit's containers. Their tie is the variable by which unit-processes.ts finds
 * their processes. Rejects if the search fails.
 */
export async function containerFaultsOf(
  { name, gate }: UnitPaths,
  definition: UnitDefinition | undefined,
): Promise<ContainerFault[]> {
  if (definition === undefined) return [];
  const { command, workingDirectory } = definition;
  const call = [
    'container_faults',
    'UNDERSTUDY_UNIT',
    dirname(gate),
    workingDirectory,
    `${command.join(' ')} `,
  ];
  const script = await containerScript(call);
  // The command may hold a secret, so it stays out of the argument list.
  const running = promisify(execFile)('/bin/sh', { timeout: 20_000 });
  running.child.stdin?.on('error', () => {}).end(script);
  return containerFaultsIn((await running).stdout.split('\n').map((fault) => `container ${name} ${fault}`));
}

/** Keeps track of warm units whose container cannot wait at its gate, as deploy/node/units/container-gates.sh does. */
export class ContainerGates {
  readonly #failedAt = new Map<string, number>();

  /** Returns false if the unit would work on a standby. Throws HostUnusable if that is unknown. */
  async check(place: UnitPaths, definition: UnitDefinition | undefined): Promise<boolean> {
    const faults = await containerFaultsOf(place, definition).catch((cause: unknown) => {
      throw new HostFault('HostUnusable', `The command of ${place.name} could not be read.`, { cause });
    });
    const canWait = faults.every(({ kind }) => kind !== 'gateless');
    if (canWait) this.#failedAt.delete(place.name);
    else this.#failedAt.set(place.name, performance.now());
    return canWait;
  }

  /** True if the unit has failed its last check, which is repeated from time to time. */
  async isGateless(place: UnitPaths, definition: UnitDefinition | undefined): Promise<boolean> {
    const failedAt = this.#failedAt.get(place.name);
    if (failedAt === undefined) return false;
    return (
      performance.now() - failedAt < recheckMs || !(await this.check(place, definition).catch(() => false))
    );
  }
}
