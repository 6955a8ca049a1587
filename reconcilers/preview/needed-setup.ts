/** Tells which edits of the spec reach the nodes only through `setup`, since only root may change what they allow. */
import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import { installedAddress, isAddressUnit } from '../../crd/spec/address-spec.ts';
import { redisUnitOf } from '../../crd/spec/node-spec.ts';
import { printed } from '../facts/advice.ts';
import { isSame } from '../facts/is-same.ts';
import { operatorCommand, setupOf, type Target } from '../facts/operator-command.ts';
import { firstFew } from '../facts/outside-text.ts';

/** What the installation on a node depends on, by the name that a message gives it. */
function installedParts(spec: FailoverGroupSpec): Map<string, unknown> {
  const { units, nodes, address, switchover } = spec;
  const programs = units.filter(({ name }) => !isAddressUnit(name));
  return new Map<string, unknown>([
    ...programs.map(({ name, standby, check, sameFiles = [], heartbeat }): [string, unknown] => [
      name,
      [standby === 'Warm', check, sameFiles, heartbeat?.file?.path ?? heartbeat?.http?.url],
    ]),
    // With a virtual IP, each node knows the addresses of the others.
    ...nodes.map(({ name, ssh, redis }): [string, unknown] => [
      `the node ${name}`,
      [ssh, redisUnitOf(spec, name), address && redis.host],
    ]),
    ['the virtual IP', installedAddress(address)],
    ['spec.switchover.shutdownHoldSeconds', switchover.shutdownHoldSeconds],
  ]);
}

/** Names what differs between the specs and needs `setup`. Without SSH, nothing is installed on the nodes. */
export function changesForSetup(before: FailoverGroupSpec, after: FailoverGroupSpec): string[] {
  if (after.nodes.every(({ ssh }) => ssh === undefined)) return [];
  const [old, next] = [installedParts(before), installedParts(after)];
  return [...new Set([...next.keys(), ...old.keys()])].filter(
    (part) => !isSame(old.get(part), next.get(part)),
  );
}

/** The message for these changes, which ends with the command. */
export function setupAdvice(
  group: Target & { readonly spec: FailoverGroupSpec },
  changes: readonly string[],
): string {
  const setup = setupOf(group);
  const step = setup
    ? `run on the controller: ${printed(setup)}`
    : `run for each node: ${operatorCommand(group, 'node', 'install', '--node', 'NODE')}`;
  return `The nodes must be set up again for ${firstFew(changes)}. Once the change is stored, ${step}`;
}
