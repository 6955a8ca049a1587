import type { FailoverGroupSpec, NodeSpec } from '../../crd/failover-group.ts';
import { type ContainerFault, containerCause, containerGuide } from '../facts/programs/container-faults.ts';
import { warmUnitsOf } from '../facts/programs/rolling-out.ts';
import type { Finding } from '../reasons.ts';
import type { ExaminedGroup } from './examined-group.ts';

/** Reports each unit whose container could outlive it, and each warm one whose container cannot wait at its gate. */
export function containerFindingsOn(
  spec: FailoverGroupSpec,
  node: Pick<NodeSpec, 'name' | 'local'>,
  faults: readonly ContainerFault[],
): Finding[] {
  const finding = (subject: string, fact: string, own: readonly ContainerFault[]): Finding[] => {
    const causes = own.map((fault) => containerCause(node, fault)).join(' ');
    const message = `${fact} ${causes} See ${containerGuide}.`;
    return own.length === 0 ? [] : [{ reason: 'container', subject: `${node.name}/${subject}`, message }];
  };
  return [...Map.groupBy(faults, ({ unit }) => unit)].flatMap(([unit, own]) => {
    const isWarm = warmUnitsOf(spec).some(({ name }) => name === unit);
    const runs = `${unit} on ${node.name} runs a container that`;
    return [
      ...finding(
        unit,
        `${runs} can outlive the unit, so the program could run on two nodes.`,
        own.filter(({ kind }) => kind !== 'gateless'),
      ),
      ...finding(
        `${unit}/gate`,
        `${runs} cannot wait at its gate, so the program cannot be warm there.`,
        own.filter(({ kind }) => isWarm && kind === 'gateless'),
      ),
    ];
  });
}

export const containerFindings = ({ group, nodes }: ExaminedGroup): Finding[] =>
  nodes.flatMap(({ facts: { name, spec }, containerUnits = [] }) =>
    containerFindingsOn(group.spec, spec ?? { name }, containerUnits),
  );
