/** Reports what keeps clients from reaching Redis at the group's virtual IP (`spec.address`). */

import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import { forCount } from '../../crd/plural.ts';
import { installedAddress, ipsOf } from '../../crd/spec/address-spec.ts';
import { type Check, firstAmong } from '../checklist.ts';
import { joined, say } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { installNode, setupOf } from '../facts/operator-command.ts';
import { settingCommand } from '../facts/redis-command.ts';
import { paragraph, worded } from '../facts/wording.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';
import type { Place } from './fencing-readiness.ts';

/** The wildcards of `bind`. Each covers only its own IP version. */
const wildcards = { ipv4: ['*', '0.0.0.0'], ipv6: ['::*', '::'] } as const;
const bindArgsFor = (ip: string): readonly string[] => [ip, ...wildcards[ip.includes(':') ? 'ipv6' : 'ipv4']];

/** The virtual IPs that the node's `bind` does not cover. Without a wildcard, Redis ignores an IP added to its host. */
function unboundIps({ data }: NodeFacts, spec: FailoverGroupSpec): readonly string[] {
  const bind = data?.config.bind;
  if (bind === undefined || bind === '') return [];
  const boundIps = bind.split(/\s+/).map((word) => word.replace(/^-/, ''));
  return ipsOf(spec.address).filter((ip) => !bindArgsFor(ip).some((word) => boundIps.includes(word)));
}

/** The commands that fix `bind`, for all nodes at once, since each needs the same IPs. */
function howToListen({ spec, nodes }: GroupFacts): readonly Advice[] {
  return nodes.flatMap((node) => {
    const missing = unboundIps(node, spec);
    if (missing.length === 0) return [];
    const bind = [node.data?.config.bind, ...missing].join(' ');
    return say`To let Redis on ${node.name} listen there, run on ${node.name}: ${settingCommand(spec, node, 'bind', bind)}`;
  });
}

export const doesNotListen: Check<{ readonly group: GroupFacts }> = ({ group }) => {
  const { spec, nodes } = group;
  const unbound = nodes.filter((node) => unboundIps(node, spec).length > 0);
  if (unbound.length === 0) return undefined;
  const names = unbound.map(({ name }) => name).join(' and ');
  const missing = ipsOf(spec.address).filter((ip) =>
    unbound.some((node) => unboundIps(node, spec).includes(ip)),
  );
  const fact = `Redis on ${names} does not listen on ${missing.join(' and ')}, so clients find nobody there.`;
  return worded({ reason: Reason.AddressNotServed, fact, more: paragraph(...howToListen(group)) });
};

/**
 * Reports hosts that still use an earlier `spec.address`. The primary's is to be updated last, when the rest are ready.
 */
export const outdatedAddress: Check<{ readonly group: GroupFacts }> = ({ group }) => {
  const { spec, nodes, status } = group;
  const outdated = nodes.filter(
    ({ host }) =>
      host.state === 'answers' &&
      host.addressSetUp !== undefined &&
      host.addressSetUp !== installedAddress(spec.address),
  );
  if (outdated.length === 0) return undefined;
  const isPrimary = ({ name }: NodeFacts): number => Number(name === status.currentPrimary);
  const inOrder = outdated.toSorted((one, two) => isPrimary(one) - isPrimary(two));
  const setup = setupOf(group);
  const commands = setup
    ? [say`To tell the nodes, run: ${setup}`]
    : inOrder.map(({ name }) => say`To tell ${name}, run: ${installNode(group, name)}`);
  const names = inOrder.map(({ name }) => name).join(' and ');
  return worded({
    reason: Reason.AddressNotServed,
    fact: `spec.address has changed, and ${names} ${forCount(outdated.length, 'does', 'do')} not know it yet.`,
    why: "Once the primary's host knows it, clients no longer reach Redis at the old address.",
    more: joined(['In this order:', ...howToListen(group), ...commands], '\n'),
  });
};

/** Finds an IP conflict: another machine answers for the virtual IP, so some clients reach that one. */
export const ipConflict: Check<Place> = ({ node: { name, host } }) => {
  if (host.state !== 'answers' || host.addressTaken === undefined) return undefined;
  const [ip, machine] = host.addressTaken.split(' ');
  const fact = `Another machine (${machine}) answers for ${ip}, the address of the primary.`;
  const why = 'Some clients reach that one.';
  const step = 'Take the address away from it, or choose another for spec.address.';
  return worded({ reason: Reason.AddressTaken, subject: name, fact, why, step });
};

/** Returns why clients cannot reach a healthy primary at the virtual IP: an IP conflict, or its `bind` setting. */
export function whyNotReached(group: GroupFacts, primary: NodeFacts): Finding | undefined {
  const isUnbound = unboundIps(primary, group.spec).length > 0;
  return (
    firstAmong(group.nodes, (node) => ipConflict({ group, node })) ??
    (isUnbound ? doesNotListen({ group }) : undefined)
  );
}
