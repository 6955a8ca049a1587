import {
  type ContainerFault,
  containerFaultKinds,
} from '../../../../reconcilers/facts/programs/container-faults.ts';
import { assemblePart } from './assemble-script.ts';

/** Returns a shell script that makes a call to deploy/node/units/containers.sh, for a host without the node script. */
export async function containerScript(call: string): Promise<string> {
  const parts = ['units/cgroups.sh', 'units/containers.sh', 'units/helper-containers.sh'].map(assemblePart);
  return [`set -f +e; root=''; export LC_ALL=C`, ...(await Promise.all(parts)), call].join('\n');
}

/** Parses the lines `container UNIT FAULT [SERVICE]`. The script of 0.7.0 names no fault. */
export const containerFaultsIn = (lines: readonly string[]): ContainerFault[] =>
  lines.flatMap((line) => {
    const [, unit, word = 'unknown', service] =
      /^container ([\w@:.\\-]+)(?: (\w+)(?: ([\w.-]+))?)?$/.exec(line) ?? [];
    const kind = containerFaultKinds.find((known) => known === word);
    return unit === undefined || kind === undefined ? [] : { unit, kind, ...(service && { service }) };
  });
