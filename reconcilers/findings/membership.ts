import { forCount } from '../../crd/plural.ts';
import { sharedName } from '../facts/causes/shared-name.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { markOfMovedNodes } from '../facts/replication/group-id.ts';
import { addressText, isSameAddress } from '../facts/replication/replication-addresses.ts';
import { inSyncSince } from '../facts/replication/sync-state.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

/** A pod without a resync guard announces itself by a SUBSCRIBE on another pod, which ends within this time (ms). */
const announcementMs = 20_000;

/**
 * Reports a node whose address leads to a foreign Redis or is of no use to its replica, and a pod that is
 * missing from spec.nodes.
 */
export function membershipFindings({ nodes, status, now }: GroupFacts): Finding[] {
  const haveMoved = markOfMovedNodes({ status, nodes }) !== undefined;
  const findings: Finding[] = [];
  for (const { name, spec, redis } of nodes)
    if (redis.state === 'silent' && redis.isForeign === true)
      findings.push(foreignServer({ name, spec }, haveMoved));
  findings.push(...nodes.flatMap((node) => sharedName(node) ?? []));
  for (const { replica, primary, inSpec, hasSpecFailed } of status.internal?.replicationAddresses ?? []) {
    const view = nodes.find(({ name, follows }) => name === replica && follows === primary)?.replica;
    if (hasSpecFailed && view?.link === 'up' && !isSameAddress(view.of, inSpec))
      findings.push(
        worded({
          reason: Reason.ReplicationAddressDiffers,
          subject: replica,
          fact: `${replica} replicates from ${primary} at ${addressText(view.of)}, because ${addressText(inSpec)}, the address in spec.nodes, does not seem to lead there from ${replica}.`,
          why: 'Replication works. Clients that ask the controller for the primary get the address in spec.nodes.',
        }),
      );
  }
  // A listed pod also announces itself until it is set up. So wait until every replica has been in sync for that long.
  const isSettled =
    nodes.every(
      ({ primary, memory }) =>
        primary !== undefined || now - (inSyncSince(memory.sync) ?? now) >= announcementMs,
    ) && nodes.some(({ replica }) => replica !== undefined);
  if (nodes.some(({ data }) => data?.hasUnlistedPod === true) && isSettled)
    findings.push(
      worded({
        reason: Reason.PodNotListed,
        fact: 'A pod of the StatefulSet is not in spec.nodes.',
        why: 'It cannot take over, and a rollout waits for it.',
        step: 'Add it to spec.nodes, or scale the StatefulSet down; with the chart, set the value replicas.',
      }),
    );
  return findings;
}

export function unreachableDns({ nodes }: GroupFacts): Finding | undefined {
  const names = nodes.filter(({ isDnsUnreachable }) => isDnsUnreachable).map(({ name }) => name);
  if (names.length === 0) return undefined;
  return worded({
    reason: Reason.DnsSilent,
    fact: `DNS does not answer for ${names.join(', ')}, so the controller uses the last known ${forCount(names.length, 'address', 'addresses')}.`,
    why: 'It cannot find a node that gets a new one.',
    step: "Check the controller's name servers.",
  });
}

function foreignServer({ name, spec }: Pick<NodeFacts, 'name' | 'spec'>, haveMoved: boolean): Finding {
  const about = { reason: Reason.ForeignServer, subject: name };
  if (haveMoved)
    return {
      ...about,
      message: `${name} carries a mark that was made for another address, so the controller leaves it alone for now.`,
    };
  return worded({
    ...about,
    fact: `The address of ${name}, ${spec?.redis.host}:${spec?.redis.port}, leads to a Redis that is not this group's ${name}.`,
    why: `The controller leaves that server alone, and keeps looking for ${name}.`,
    step: 'If this lasts, check spec.nodes, DNS and DHCP.',
    more: 'For a cloned machine, see docs/troubleshooting.md.',
  });
}
