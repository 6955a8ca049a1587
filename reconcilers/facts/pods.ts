/** Tracks absent StatefulSet pods, so findings/pods.ts can report a lost one and say whether to keep its volume. */
import type { Status } from '../../crd/status.ts';
import { hasPassed } from '../lineage/compare.ts';
import { type GroupFacts, ledgerOf, type NodeFacts } from './group-facts.ts';
import { withInternal } from './internal.ts';
import type { NodeMemory, PodAbsence } from './memory.ts';

export interface PodName {
  readonly name: string;
  readonly service: string;
  readonly namespace: string;
}

/** Parses a host name of the form POD.SERVICE.NAMESPACE.svc. `domainIn` returns the cluster domain that may follow. */
export function podNamedBy(host: string): PodName | undefined {
  const [, name, service = '', namespace = ''] = /^([^.]+)\.([^.]+)\.([^.]+)\.svc(\.|$)/.exec(host) ?? [];
  return name === undefined ? undefined : { name, service, namespace };
}

export const domainIn = (host: string): string | undefined =>
  /^(?:[^.]+\.){3}svc\.(.+?)\.?$/.exec(host)?.[1]?.toLowerCase();

/**
 * Returns the node's pod and PersistentVolumeClaim. The claim is known only if the pod is named as in our Helm chart.
 */
export function chartPodOf({ spec, host }: NodeFacts): (PodName & { readonly claim: string }) | undefined {
  const pod = host.state === 'none' && spec !== undefined ? podNamedBy(spec.redis.host) : undefined;
  const [, set] = /^(.+)-\d+$/.exec(pod?.name ?? '') ?? [];
  return set !== undefined && pod?.service === `${set}-pods`
    ? { ...pod, claim: `data-${pod.name}` }
    : undefined;
}

/**
 * Tracks an absent pod. Its unreachable time restarts with a new pod or any reply: even a refusal shows a live machine.
 */
export function podAbsenceNow({ reports, now }: GroupFacts, node: NodeFacts): Pick<NodeMemory, 'podAbsence'> {
  const { podAbsence: before, previousView: last } = node.memory;
  if (node.data !== undefined) return before === undefined ? {} : { podAbsence: undefined };
  if (chartPodOf(node) === undefined) return {};
  const pod = reports.pods?.[node.name];
  const uid = pod?.state === 'placed' ? pod.uid : undefined;
  const since = before?.uid === uid ? before?.unreachableSince : undefined;
  const unreachableSince = node.redis.state === 'silent' ? (since ?? now) : undefined;
  const position = last === undefined ? before?.position : requiredPosition(last.role, last);
  return { podAbsence: { uid, unreachableSince, position } };
}

type Position = NonNullable<PodAbsence['position']>;

/**
 * The position that covers a pod's data. For an old primary any offset suffices: the failover gave up its last writes.
 */
const requiredPosition = (role: string, { replicationId, offset }: Position): Position => ({
  replicationId,
  offset: role === 'primary' ? 0 : offset,
});

/** Returns the pod's replication position when it was last seen, by this controller or an earlier one. */
function lastPositionOf(
  { name, memory }: NodeFacts,
  { internal, nodes, primaryLastSeen }: Status,
): Position | undefined {
  const known = memory.podAbsence?.position ?? internal?.absentPods?.find(({ node }) => node === name);
  if (known !== undefined) return known;
  const { reachable, role = 'unknown', inSync } = nodes?.find((node) => node.name === name) ?? {};
  const wasCurrent = reachable === true && (role === 'primary' || inSync === true);
  return wasCurrent && primaryLastSeen !== undefined ? requiredPosition(role, primaryLastSeen) : undefined;
}

/** Saves absent pods' positions for the next controller. They change only with `reachable`, so cost no extra write. */
export function withAbsentPods({ nodes }: GroupFacts, before: Status, status: Status): Status {
  const absentPods = nodes.flatMap((node) => {
    const position = node.memory.podAbsence && lastPositionOf(node, before);
    return position === undefined
      ? []
      : [{ node: node.name, replicationId: position.replicationId, offset: position.offset }];
  });
  return withInternal(status, { absentPods });
}

/** Whether the primary provably holds an absent pod's data. A primary that restarted empty or was flushed does not. */
export function isDataOnPrimary(group: GroupFacts, node: NodeFacts, { primary }: NodeFacts): boolean {
  const position = lastPositionOf(node, group.status);
  if (position === undefined || primary === undefined || group.status.keyCollapse !== undefined) return false;
  return hasPassed(ledgerOf(group), primary, position);
}
