import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { redisUnitOf } from '../../../../crd/spec/node-spec.ts';
import { containerFindingsOn } from '../../../../reconcilers/doctor/container-checks.ts';
import { shellCommand } from '../../../../reconcilers/facts/shell-word.ts';
import {
  containerFaultsIn,
  containerScript,
  startedContainersIn,
} from '../../../adapters/hosts/ssh/container-report.ts';
import { asRoot } from './admin-logins.ts';
import type { Listed } from './changes.ts';
import { type NodeState, programsOf } from './node-changes.ts';

interface ContainerAdvice {
  /** For each container that a stop may not end, or that an engine may start. */
  readonly warnings: readonly string[];
  /** For each container that will stop with a program, although it may be a database. */
  readonly effects: readonly Listed[];
}

export async function containerAdvice(
  group: FailoverGroup,
  nodes: readonly NodeState[],
): Promise<ContainerAdvice> {
  const asked = programsOf(group).length === 0 ? [] : nodes;
  const byNode = await Promise.all(asked.map((node) => adviceOn(group, node)));
  return {
    warnings: byNode.flatMap(({ warnings }) => warnings),
    effects: byNode.flatMap(({ effects }) => effects),
  };
}

async function adviceOn(group: FailoverGroup, { name, login, redis }: NodeState): Promise<ContainerAdvice> {
  const steps = [
    `policies=/var/lib/understudy/${group.metadata.name}/restart-policies`,
    shellCommand(['expect_redis', redisUnitOf(group.spec, name), String(redis.port), 'network']),
    shellCommand(['tell_containers', ...programsOf(group)]),
  ];
  const lines = (await asRoot(login, await containerScript(steps.join('\n')))).split('\n');
  // The node takes the restart policy from a program's own container.
  const faults = containerFaultsIn(lines).filter((fault) => fault.kind !== 'stopped' || !fault.isOwn);
  return {
    warnings: containerFindingsOn(name, faults).map(({ message }) => message),
    effects: startedContainersIn(lines).map(({ unit, container }) => ({
      on: name,
      summary: `Count the container ${container} as part of ${unit}, which has started it. It loses its restart policy, and stops whenever that unit does. A database that others need belongs in a unit of its own`,
    })),
  };
}
