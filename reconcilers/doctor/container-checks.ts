import {
  type ContainerFault,
  containerCauses,
  containerGuide,
  type StoppedContainer,
} from '../facts/programs/container-faults.ts';
import { commandLine } from '../facts/shell-word.ts';
import type { Finding } from '../reasons.ts';
import type { ExaminedGroup } from './examined-group.ts';

/** Reports each unit whose container a stop may not end, and each stopped container that its engine may start. */
export const containerFindingsOn = (node: string, faults: readonly ContainerFault[]): Finding[] =>
  faults.map((fault) => ({
    reason: 'container',
    subject: `${node}/${fault.unit}`,
    message:
      fault.kind === 'stopped'
        ? stoppedMessage(node, fault)
        : `${fault.unit} on ${node} runs a container that can outlive the unit. ${containerCauses[fault.kind]} See ${containerGuide}.`,
  }));

function stoppedMessage(node: string, { unit, container, client, isOwn }: StoppedContainer): string {
  const fact = `The stopped container ${container} on ${node} has a restart policy, so its engine may start it after a reboot.`;
  // Podman 4 cannot change a restart policy.
  const step =
    client[0] === 'docker'
      ? `run on ${node}: ${commandLine([...client, 'update', '--restart=no', container])}`
      : 'create it again without a restart policy.';
  return isOwn
    ? `${fact} It belongs to ${unit}, which could then run on two nodes. If the controller does not remove the policy within a minute, ${step}`
    : `${fact} ${unit} may start it, but Understudy leaves it alone, since it may be a database or a group's Redis. If it is part of the program, ${step}`;
}

export const containerFindings = ({ nodes }: ExaminedGroup): Finding[] =>
  nodes.flatMap(({ facts: { name }, containerUnits = [] }) => containerFindingsOn(name, containerUnits));
