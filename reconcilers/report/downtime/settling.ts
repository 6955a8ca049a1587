/**
 * Sets `status.settling`: an unhealthy group is Waiting until a deadline, then Stuck. Argo CD has no timer of its own.
 */
import type { ReportedFinding } from '../../../crd/status/finding-status.ts';
import type { Settling } from '../../../crd/status/settling-status.ts';
import type { Status } from '../../../crd/status.ts';
import { conditionOf } from '../../facts/condition-of.ts';
import type { GroupFacts, NodeFacts } from '../../facts/group-facts.ts';
import { type Clocks, instantOf, stamp } from '../../facts/time/wall-clock.ts';
import { withFields } from '../../fields.ts';
import { wholeGroup } from '../../findings/reported.ts';
import type { PrimaryVerdict } from '../../primary/decide-primary.ts';
import { Reason, traitsOf } from '../../reasons.ts';
import { isPlanned } from '../../transition/change.ts';

/** The default wait. It is enough for a failover, or for the restart of a process that crashed. */
const recoverySeconds = 60;
/** A new pod may have to wait for a machine, a volume and an image. */
const startSeconds = 300;
/** Once a pod has an address, its Redis answers or loads its data sooner than this, unless it keeps exiting. */
const processSeconds = 120;
const dataTransferSeconds = 900;

/** Returns the time allowed for the work that `reason` reports, or undefined if it is no start or data transfer. */
function workSeconds(reason: string): number | undefined {
  const { waitsFor } = traitsOf(reason);
  if (waitsFor === 'start') return startSeconds;
  return waitsFor === 'data' ? dataTransferSeconds : undefined;
}

/** True if only an operator can clear the finding. Past events and obstacles to a later failover do not count. */
const needsPerson = ({ reason, until, condition }: ReportedFinding): boolean =>
  traitsOf(reason).waitsFor === 'person' && until === undefined && condition !== 'FailoverReady';

type Deadline = Settling['awaited'][number];
type Wait = Omit<Deadline, 'until'>;

interface SettlingInput {
  /** `group.status` is the new status of this pass, and `before` the stored one. */
  readonly group: GroupFacts;
  readonly verdict: PrimaryVerdict;
  readonly before: Status;
}

export function withSettling(pass: SettlingInput): Status {
  const { group, before } = pass;
  if (group.spec.paused) return withFields(group.status, { settling: undefined });
  const nodes = group.nodes
    .filter((node) => isAwaited(pass, node))
    .flatMap((node) => [
      { subject: node.name, seconds: allowedSeconds(pass, node) },
      ...waitsForPod(group, node),
    ]);
  return withDeadlines(group, before, group.status, nodes);
}

/** Like `withSettling`, for a group that cannot be probed. It gets a deadline too, since its Secret may yet arrive. */
export const withGroupSettling = (clocks: Clocks, before: Status, status: Status): Status =>
  withDeadlines(clocks, before, status, []);

/** Whether the node gets a deadline. While there is no settled primary to sync with, a standby only has to answer. */
function isAwaited({ verdict }: SettlingInput, node: NodeFacts): boolean {
  if (node.isDrained && node.name !== verdict.current) return false;
  if (node.data === undefined || node.isLeaving) return true;
  if (node.name === verdict.current) return !verdict.settled;
  return verdict.settled && node.inSyncWith !== verdict.current;
}

function allowedSeconds({ group, before }: SettlingInput, node: NodeFacts): number {
  const { status, reports } = group;
  if (isMovingData(group, node) || status.restores?.open !== undefined) return dataTransferSeconds;
  const recorded = before.nodes?.find(({ name }) => name === node.name);
  // A new node, a shutdown, a missing pod or a switchover gets more time than a crash.
  const isExpected =
    recorded === undefined ||
    // A spec edit can make a node unreachable: after TLS is turned on, none answers until it has restarted.
    (recorded.reachable && isNewSpec(before, status)) ||
    node.isLeaving ||
    reports.pods?.[node.name]?.state === 'absent' ||
    (status.transition !== undefined && isPlanned(status.transition));
  return isExpected ? startSeconds : recoverySeconds;
}

function waitsForPod({ reports }: GroupFacts, { name, data, redis }: NodeFacts): Wait[] {
  const pod = reports.pods?.[name];
  const lacksRedis =
    pod?.state === 'placed' && !pod.isReady && data === undefined && redis.state !== 'loading';
  return lacksRedis ? [{ subject: `${name}/redis`, seconds: processSeconds }] : [];
}

function isMovingData({ nodes, status }: GroupFacts, { name, redis, replica, follows }: NodeFacts): boolean {
  if (redis.state === 'loading' || replica?.link === 'syncing') return true;
  // While the primary saves the snapshot for a resync, the replica only knows that its link is down.
  const source = nodes.find((other) => other.name === follows)?.primary;
  if (source?.replicas.some(({ state }) => state === 'syncing') === true) return true;
  return (status.findings ?? []).some(
    ({ reason, subject }) => subject === name && traitsOf(reason).waitsFor === 'data',
  );
}

/** True if the spec was just edited, or the controller has only now been able to connect with it. */
const isNewSpec = (before: Status, status: Status): boolean =>
  before.observedGeneration !== status.observedGeneration ||
  (conditionOf(before, 'Ready')?.reason === Reason.Unconnected &&
    conditionOf(status, 'Ready')?.reason !== Reason.Unconnected);

/**
 * No deadline for these: waiting does not end a drain, and an old CRD drops `settling`, which would renew CrdTooOld.
 */
const reasonsWithoutDeadline: readonly string[] = [Reason.NodeDrained, Reason.CrdTooOld];

function waitsForGroup(status: Status): Wait[] {
  const [ready, request] = [conditionOf(status, 'Ready'), conditionOf(status, 'PrimaryAsRequested')];
  const isUnready = ready?.status === 'False' && !reasonsWithoutDeadline.includes(ready.reason);
  const seconds = Math.max(
    isUnready ? (workSeconds(ready.reason) ?? recoverySeconds) : 0,
    request?.status === 'False' ? (workSeconds(request.reason) ?? 0) : 0,
  );
  return seconds === 0 ? [] : [{ subject: wholeGroup, seconds }];
}

/** Sets a deadline per awaited node, or else one for the group. It is Stuck if one passes or an operator must act. */
function withDeadlines(clocks: Clocks, before: Status, status: Status, nodes: readonly Wait[]): Status {
  const waits = nodes.length > 0 ? nodes : waitsForGroup(status);
  if (waits.length === 0) return withFields(status, { settling: undefined });
  const awaited = waits.map((wait) => {
    const recorded = before.settling?.awaited.find(({ subject }) => subject === wait.subject);
    return deadlineFor(clocks, wait, recorded, isNewSpec(before, status));
  });
  const isStuck =
    awaited.some(({ until }) => instantOf(clocks.wall, until) <= clocks.now) ||
    // Ready has the reason SettingPending only if nothing else blocks it, so no finding needs an operator then.
    (status.findings?.some(needsPerson) === true &&
      conditionOf(status, 'Ready')?.reason !== Reason.SettingPending);
  return { ...status, settling: { state: isStuck ? 'Stuck' : 'Waiting', awaited } };
}

/**
 * Keeps the recorded deadline, or it would never pass. Only a longer kind of wait or an edit (maybe a fix) moves it.
 */
function deadlineFor(
  { now, wall }: Clocks,
  wait: Wait,
  recorded: Deadline | undefined,
  isEdit: boolean,
): Deadline {
  const end = now + wait.seconds * 1000;
  const isExtended =
    recorded === undefined ||
    wait.seconds > recorded.seconds ||
    (isEdit && end > instantOf(wall, recorded.until));
  return isExtended ? { ...wait, until: stamp(wall, end) } : recorded;
}
