/** Explains what a host has found wrong with the containers that a program's unit starts. */
import type { NodeSpec } from '../../../crd/failover-group.ts';
import { unitFolders } from './unit-folders.ts';

/**
 * untied: a stop of the unit does not reach the container. restarts: the engine starts it by itself. foreign:
 * the unit only uses a container that something else has made. cgroup: the engine puts the slice where no stop finds
 * it. gateless: it cannot wait at the gate, which matters only to a warm program. unknown: one of the first three.
 */
export const containerFaultKinds = [
  'untied',
  'restarts',
  'foreign',
  'cgroup',
  'gateless',
  'unknown',
] as const;

export interface ContainerFault {
  readonly unit: string;
  readonly kind: (typeof containerFaultKinds)[number];
  /** The service of a Compose file. */
  readonly service?: string;
}

type Node = Pick<NodeSpec, 'name' | 'local'>;

export const containerGuide = 'docs/docker.md#programs-in-containers';

/** systemd's hosts know a unit's container by its slice, and a local host by a variable. */
function tieOf({ local }: Node, { unit, service }: ContainerFault): string {
  if (service === undefined)
    return local === undefined ? `--cgroup-parent=${unit}.slice` : '--env UNDERSTUDY_UNIT';
  return local === undefined ? `cgroup_parent: ${unit}.slice` : 'environment: [UNDERSTUDY_UNIT]';
}

/** The cause of a fault, in whole sentences. */
export function containerCause(node: Node, fault: ContainerFault): string {
  const container = fault.service === undefined ? 'The container' : `The Compose service ${fault.service}`;
  const gates =
    node.local === undefined ? '/run/understudy-gates' : `${unitFolders(node.local.directory).own}/gates`;
  const tie = `"${tieOf(node, fault)}"`;
  switch (fault.kind) {
    case 'untied':
      return `${container} lacks ${tie}.`;
    case 'restarts':
      return `${container} has a restart policy, so the engine starts it by itself.`;
    case 'foreign':
      return `The unit uses an existing container, instead of making its own with ${tie}.`;
    case 'cgroup':
      return `${node.name} has cgroup v1, where Docker's cgroupfs driver puts the container outside the unit's slice.`;
    case 'gateless':
      return `${container} needs the variable UNDERSTUDY_GATE, a mount of the folder ${gates}, and ${tie}. First make sure that its program reads the gate, or it runs twice. If the container is only a script's helper, put the shell's gate line before it instead.`;
    case 'unknown':
      return `It lacks ${tie}, or has a restart policy.`;
  }
}
