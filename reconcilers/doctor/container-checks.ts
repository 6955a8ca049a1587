import { type ContainerFault, containerCauses, containerGuide } from '../facts/programs/container-faults.ts';
import type { Finding } from '../reasons.ts';
import type { ExaminedGroup } from './examined-group.ts';

/** Reports each unit whose container a stop may not end. */
export const containerFindingsOn = (node: string, faults: readonly ContainerFault[]): Finding[] =>
  faults.map(({ unit, kind }) => ({
    reason: 'container',
    subject: `${node}/${unit}`,
    message: `${unit} on ${node} runs a container that can outlive the unit. ${containerCauses[kind]} See ${containerGuide}.`,
  }));

export const containerFindings = ({ nodes }: ExaminedGroup): Finding[] =>
  nodes.flatMap(({ facts: { name }, containerUnits = [] }) => containerFindingsOn(name, containerUnits));
