/**
 * Reports lost pods, unresolved pod names and pods on one machine. Until Kubernetes answers, recorded findings stay.
 */

import type { Remedy } from '../../crd/status/finding-status.ts';
import type { Fault } from '../../crd/status/internal-status.ts';
import { runOn, say, theController } from '../facts/advice.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { faultOn } from '../facts/internal.ts';
import { chartPodOf, domainIn, isDataOnPrimary, podNamedBy } from '../facts/pods.ts';
import { type Wording, worded, wordingOf } from '../facts/wording.ts';
import { type Advice, type Finding, Reason } from '../reasons.ts';
import type { Found, Pass } from './reported.ts';

/** A pod with an address is lost once unreachable this long (ms). DNS may return its predecessor's address for 30 s. */
const unreachableMs = 60_000;
/** A pod without an address is lost after this long (ms). A restart may wait for a new node, a volume and an image. */
const absentMs = 300_000;

export const podFindings = (pass: Pass): Finding[] =>
  [...pass.group.nodes.map((node) => lostPodFinding(pass, node)), sharedMachines(pass.group)].filter(
    (one) => one !== undefined,
  );

const kubectl = (...args: string[]): Remedy => runOn(theController, 'kubectl', ...args);

const isUnresolved = ({ redis, isDnsUnreachable }: NodeFacts): boolean =>
  isDnsUnreachable || (redis.state === 'silent' && redis.isUnresolved === true);

/** Reports pod names whose domain is not the cluster's. That would look like lost machines, or like a fault of DNS. */
export function unresolvedNames(group: GroupFacts): Found | undefined {
  const { nodes, reports, status } = group;
  const unresolved = nodes.filter(isUnresolved);
  if (unresolved.length === 0) return undefined;
  const reason = Reason.PodNameUnresolved;
  const recorded = status.findings?.find((one) => one.reason === reason);
  const advice =
    reports.pods === undefined
      ? recorded
      : (wrongDomainAdvice(group, unresolved) ?? unknownDomainAdvice(group, recorded !== undefined));
  if (advice === undefined) return undefined;
  // A node may still be reached at its last known address.
  const isOutage = nodes.every(({ data }) => data === undefined);
  return {
    ...worded({ reason, ...wordingOf(advice) }),
    ...(isOutage && { severity: 'critical', overrides: true }),
  };
}

const whereToSet = "the chart's value clusterDomain, or the end of each host in spec.nodes";

function wrongDomainAdvice({ reports }: GroupFacts, unresolved: readonly NodeFacts[]): Wording | undefined {
  for (const { name, spec } of unresolved) {
    const [named, actual] = [domainIn(spec?.redis.host ?? ''), reports.pods?.[name]?.clusterDomain];
    if (named !== undefined && actual !== undefined && named !== actual)
      return {
        fact: `The pods' host names do not resolve: they end in ${named}, but the cluster's DNS domain is ${actual}.`,
        step: `Set ${whereToSet}, to ${actual}.`,
      };
  }
  return undefined;
}

/** Advice if the cluster's domain is unknown and no pod's name resolves. DNS first gets `unreachableMs` to catch up. */
function unknownDomainAdvice({ nodes, reports, now }: GroupFacts, isOnRecord: boolean): Advice | undefined {
  const placedNode = nodes.find(({ name, memory }) => {
    const place = reports.pods?.[name];
    const isDue = isOnRecord || now - (memory.podAbsence?.unreachableSince ?? now) >= unreachableMs;
    return place?.state === 'placed' && place.clusterDomain === undefined && isDue;
  });
  const host = placedNode?.spec?.redis.host ?? '';
  const pod = podNamedBy(host);
  if (pod === undefined || !nodes.every((node) => node.data === undefined && isUnresolved(node)))
    return undefined;
  return worded({
    fact: `The pod ${pod.name} has an address, but neither ${host} nor another pod's name resolves.`,
    step: `The controller must use the cluster's DNS, and ${whereToSet}, must be the cluster's domain.`,
    more: say`It follows "svc." in the output of: ${kubectl('-n', pod.namespace, 'exec', pod.name, '--', 'cat', '/etc/resolv.conf')}`,
  });
}

/** Returns the Kubernetes node (`machine`) of a lost pod, `{}` if that pod has no address, or undefined if not lost. */
export function podLoss(group: GroupFacts, node: NodeFacts): Pick<Fault, 'machine'> | undefined {
  const since = node.memory.podAbsence?.unreachableSince;
  if (since === undefined || node.isDrained) return undefined;
  const recorded = faultOn(group.status, node.name, Reason.PodLost);
  if (group.reports.pods === undefined) return recorded;
  const place = group.reports.pods[node.name];
  if (place?.state === 'absent')
    return recorded !== undefined || group.now - since >= absentMs ? {} : undefined;
  // A pod that Kubernetes finds ready is only out of the controller's reach.
  if (place?.machine === undefined || place.isReady || unresolvedNames(group) !== undefined) return undefined;
  const { machine } = place;
  return recorded?.machine === machine || group.now - since >= unreachableMs ? { machine } : undefined;
}

function lostPodFinding({ group, verdict, primary }: Pass, node: NodeFacts): Finding | undefined {
  const loss = podLoss(group, node);
  const pod = loss && chartPodOf(node);
  if (loss === undefined || pod === undefined) return undefined;
  const isSteady = verdict.settled && group.status.transition === undefined;
  const isDataSafe = isSteady && primary !== undefined && isDataOnPrimary(group, node, primary);
  const volumeAdvice = isDataSafe
    ? say`Only if its volume was on a lost machine's own disk, give that volume up, with any unreplicated writes and preserved snapshots on it: ${kubectl('-n', pod.namespace, 'delete', 'pvc', pod.claim)}\nThen delete the pending pod, so that it gets a new volume and resyncs: ${kubectl('-n', pod.namespace, 'delete', 'pod', pod.name)}`
    : say`Keep the claim ${pod.claim}: it may hold the only or the newest copy of the data.`;
  const wording =
    loss.machine === undefined
      ? {
          fact: `The pod ${pod.name} has no address: it is pending, or does not exist.`,
          step: 'Its events give the reason.',
        }
      : lostNodeAdvice(pod.name, loss.machine);
  return worded({ reason: Reason.PodLost, subject: node.name, ...wording }, volumeAdvice);
}

const outOfService = (machine: string): Remedy =>
  kubectl(
    'taint',
    'node',
    machine,
    'node.kubernetes.io/out-of-service=nodeshutdown:NoExecute',
    '--overwrite',
  );

const lostNodeAdvice = (pod: string, machine: string): Wording => ({
  fact: `The pod ${pod} on the Kubernetes node ${machine} stays unreachable.`,
  why: 'If that node is lost, Kubernetes does not replace the pod by itself.',
  step: say`Only if the machine is powered off, release its pods and volumes: ${outOfService(machine)}`,
  more: 'A network volume then follows the new pod. Remove the taint before the machine returns.',
});

function sharedMachines(group: GroupFacts): Finding | undefined {
  const { reports, nodes, now } = group;
  const reason = Reason.PodsShareNode;
  const recorded = group.status.findings?.find((one) => one.reason === reason);
  // Keep the finding while a pod restarts, because the pod usually returns to the same Kubernetes node.
  const isRestarting = ({ name, memory }: NodeFacts): boolean =>
    reports.pods?.[name]?.state === 'absent' && now - (memory.redisDownSince ?? now) < absentMs;
  if (recorded !== undefined && (reports.pods === undefined || nodes.some(isRestarting)))
    return worded({ reason, ...wordingOf(recorded) });
  if (reports.pods === undefined) return undefined;
  const placed = Object.entries(reports.pods).flatMap(([name, pod]) =>
    pod.state === 'placed' && pod.machine !== undefined ? [{ name, machine: pod.machine }] : [],
  );
  const facts = [...Map.groupBy(placed, ({ machine }) => machine)]
    .filter(([, all]) => all.length > 1)
    .map(
      ([machine, all]) =>
        `${all.map(({ name }) => name).join(' and ')} run on the same Kubernetes node, ${machine}, and would fail together.`,
    );
  if (facts.length === 0) return undefined;
  const constraint = '[{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule}]';
  return worded({
    reason,
    fact: facts.join(' '),
    step: `Provide a node for each pod, and set the chart's value topologySpreadConstraints to ${constraint}.`,
    more: 'A pod with a local volume moves only with a new claim.',
  });
}
