import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import type { ContainerFault } from '../../../../reconcilers/facts/programs/container-faults.ts';
import { shellCommand } from '../../../../reconcilers/facts/shell-word.ts';
import { attempt } from '../../../ports/error-code.ts';
import { containerFaultsIn, containerScript } from '../ssh/container-report.ts';
import { HostFault } from './host-fault.ts';
import type { UnitDefinition } from './unit-file.ts';
import type { UnitPaths } from './unit-folder.ts';

/** How long (ms) a container that cannot wait at its gate is taken to stay that way. */
const recheckMs = 15_000;

/**
 * Calls a function of deploy/node/units with the unit's tie, gates and text, and then `more`. Its tie is the variable
 * by which unit-processes.ts finds its processes.
 */
export async function judge(
  name: 'container_faults' | 'prove_helpers',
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
  const helpers = attempt(() => readFileSync(place.helpers, 'utf8')) ?? '';
  const faults = await judge('container_faults', place, definition, [helpers]);
  return containerFaultsIn(faults.split('\n').map((fault) => `container ${place.name} ${fault}`));
}

/** Keeps track of warm units whose container cannot wait at its gate, as deploy/node/units/container-gates.sh does. */
export class ContainerGates {
  readonly #failedAt = new Map<string, number>();
  /** By unit: the main process that was last checked. */
  readonly #checkedPids = new Map<string, number>();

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

  /** Checks a copy once, in the background: its supervisor may have restarted it after an edit. */
  checkCopy(place: UnitPaths, definition: UnitDefinition | undefined, pid: number): void {
    if (this.#checkedPids.get(place.name) === pid) return;
    this.#checkedPids.set(place.name, pid);
    this.check(place, definition).catch(() => {});
  }

  hasFailed(unit: string): boolean {
    return this.#failedAt.has(unit);
  }

  /** True if the unit has failed its last check, which is repeated from time to time in the background. */
  isGateless(place: UnitPaths, definition: UnitDefinition | undefined): boolean {
    const failedAt = this.#failedAt.get(place.name);
    if (failedAt === undefined) return false;
    if (performance.now() - failedAt >= recheckMs) {
      this.#failedAt.set(place.name, performance.now());
      this.check(place, definition).catch(() => {});
    }
    return true;
  }
}
