/**
 * Checks the replies of a power fence (STONITH) against each probe. Only an undisputed "off" proves that a node is off.
 * A power-off passes through three fields of `FenceMemory`: `order` is the pending command (fence-commands.ts), `claim`
 * the fence's "off", and `off` the proof. A claim becomes the proof if the node shows no later sign of life, and no
 * replica still hears it. The proof lasts until the node responds, or the `recheck` before a promotion finds it on.
 * A fence is not used while it is `Wrong`: the node was seen alive (`beliedAt`) between two "off" replies.
 * Nor is one that is `Misdirected`: another node (`hit`) went down instead.
 */

import { fenceLimitMs } from '../../crd/spec/fence-spec.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import type { FenceMemory } from '../facts/memory.ts';
import type { FenceAnswer } from '../facts/observation.ts';
import { isFenceInUse, isResponsive } from '../facts/power-fence.ts';
import {
  asBelied,
  isBelied,
  type ReportedOff,
  readingAfter,
  reportedOnSince,
} from '../facts/power-reading.ts';
import { instantOf } from '../facts/time/wall-clock.ts';
import { claimOf, hasPowerOffActed, powerOf, withoutPowerOff, withPowerSeen } from './fence-commands.ts';
import { withCheckDuration } from './fence-speed.ts';

type Step = (fence: FenceMemory, node: NodeFacts, group: GroupFacts) => FenceMemory;
type FenceReportingOff = FenceMemory & { readonly power: ReportedOff };

export function fenceNow(group: GroupFacts, node: NodeFacts): FenceMemory | undefined {
  const steps: readonly Step[] = [
    withLiveness,
    withAnswer,
    withCheckDuration,
    withPowerState,
    withWrongTarget,
    withProof,
    withHitReviewed,
  ];
  return node.powerFence && steps.reduce((fence, step) => step(fence, node, group), node.powerFence);
}

/** INFO counts whole seconds, and a replica may read its primary's last bytes a little late (ms). */
const lastIoSlackMs = 2_000;

const replicasHearing = ({ nodes }: GroupFacts, node: NodeFacts): NodeFacts[] =>
  othersThan(nodes, node).filter(({ follows, hearsPrimary }) => follows === node.name && hearsPrimary);

/** The latest time (ms) at which this probe shows the node alive. */
function aliveAt(group: GroupFacts, node: NodeFacts): number {
  if (isResponsive(node)) return group.begunAt;
  const idleMs = replicasHearing(group, node).map(({ replica }) => (replica?.lastIoSeconds ?? 0) * 1000);
  return group.begunAt - Math.min(...idleMs) - lastIoSlackMs;
}

/**
 * True if the boot ID has changed. Without host access a new `run_id` counts, unless the fence reported "on"
 * throughout.
 */
function hasBooted(fence: FenceMemory, { host, data, memory }: NodeFacts, { wall }: GroupFacts): boolean {
  if (host.state !== 'none')
    return host.state === 'answers' && host.bootId !== (memory.bootId ?? host.bootId);
  const { order, claim, power } = fence;
  if (order === undefined || data === undefined) return false;
  const onSince = reportedOnSince(power) ?? Number.POSITIVE_INFINITY;
  const hasStayedOn = claim === undefined && onSince <= instantOf(wall, order.time);
  return !hasStayedOn && data.runId !== (memory.run?.runId ?? data.runId);
}

/** Drops an `order` past its deadline or after a boot. A sign of life disputes an "off"; a reply ends the proof. */
const withLiveness: Step = (fence, node, group) => {
  const { order, power } = fence;
  const hasExpired = order?.until !== undefined && group.now >= instantOf(group.wall, order.until);
  const current = hasExpired || hasBooted(fence, node, group) ? withoutPowerOff(fence) : fence;
  const isDisproved = power?.answer === 'off' && aliveAt(group, node) >= power.since;
  const doubted = isDisproved ? { ...current, power: asBelied(power, group.begunAt) } : current;
  if (!isResponsive(node)) return { ...doubted, unreachableSince: fence.unreachableSince ?? group.begunAt };
  const powerOnFailure = fence.hit?.byOrder === true ? fence.powerOnFailure : undefined;
  const cleared = {
    off: undefined,
    offByOrder: undefined,
    recheck: undefined,
    unreachableSince: undefined,
    isOnWhileUnreachable: undefined,
  };
  return { ...doubted, ...cleared, failure: current.order && current.failure, powerOnFailure };
};

/** Applies the result of a periodic power check. A single failed check does not mark the fence as failing. */
const withAnswer: Step = (fence, node, group) => {
  const reply = group.reports.fences?.[node.name];
  if (reply === undefined) return fence;
  const { outcome } = reply;
  const power = readingAfter(fence.power, powerOf(outcome), reply.answeredAt);
  if (power.answer === 'off') return withOffAnswer({ ...fence, power }, reply, node, group);
  const noted = { ...fence, power };
  if (power.answer === 'on')
    return isFenceInUse(node) || (fence.state === 'Wrong' && isResponsive(node)) ? asWorking(noted) : noted;
  // The hypervisor of a drained standby may be rebooting, and no failover needs that fence meanwhile.
  if (node.isDrained && node.name !== group.status.currentPrimary) return noted;
  const isFailing = isFenceInUse(node) && (fence.power?.answer === 'none' || fence.state === 'Failing');
  return isFailing && outcome.kind !== 'done'
    ? { ...noted, state: 'Failing', message: outcome.message }
    : noted;
};

/** Tracks whether the controller powered the machine off (`offByOrder`), since only then may it power it on again. */
const withPowerState: Step = (fence, node, { reports }) => {
  const reply = reports.fences?.[node.name];
  const { power, order, unreachableSince, endedAt = 0 } = fence;
  const answer = power?.answer;
  if (reply === undefined || unreachableSince === undefined) return withPowerSeen(fence, node);
  const noted = { ...fence, isOnWhileUnreachable: answer === 'on' && reply.askedAt >= unreachableSince };
  if (order !== undefined) return withPowerSeen(noted, node);
  // The machine has been powered on since our command. If it goes off again, the controller did not cause that.
  if (answer === 'on' && reply.askedAt >= endedAt) return { ...noted, offByOrder: undefined };
  const isOff = answer === 'off' && node.off !== undefined && isFenceInUse(node);
  return isOff ? { ...noted, offByOrder: fence.offByOrder ?? false } : noted;
};

const asWorking = (fence: FenceMemory): FenceMemory => ({ ...fence, state: 'Working', message: undefined });

/**
 * Applies an "off" reply. A machine may boot right after one, so only a node alive between two proves the fence wrong.
 */
function withOffAnswer(
  fence: FenceReportingOff,
  { askedAt, answeredAt }: FenceAnswer,
  node: NodeFacts,
  group: GroupFacts,
): FenceMemory {
  const { power } = fence;
  // safeguard: lying-fence
  if (power.beliedAt !== undefined && power.beliedAt <= askedAt) return asWrong(fence, node, group);
  const claimed: FenceMemory =
    (fence.order ?? fence.failure) === undefined ? fence : { ...fence, claim: claimOf(fence, answeredAt) };
  if (aliveAt(group, node) >= power.since) return { ...claimed, power: asBelied(power, group.begunAt) };
  return isFenceInUse(node) ? asWorking(claimed) : claimed;
}

/** How long (ms) a machine may take from its last answer until it is off. */
const shutdownMs = 60_000;

/** When (ms) an unreachable node last answered. undefined: it is reachable, or this process has never reached it. */
function lastReplyIfDown(node: NodeFacts): number | undefined {
  const { redisHeardAt, hostHeardAt = 0 } = node.memory;
  return isResponsive(node) || redisHeardAt === undefined ? undefined : Math.max(redisHeardAt, hostHeardAt);
}

/** Marks a fence that called a running node "off" as `Wrong`, or as `Misdirected` if another node went down then. */
function asWrong(fence: FenceReportingOff, node: NodeFacts, { nodes }: GroupFacts): FenceMemory {
  if (!isFenceInUse(node)) return fence;
  const since = fence.power.since - shutdownMs;
  // The fence probably watches that other node, and would seem to work again once that node is back.
  const realTarget = othersThan(nodes, node).find((other) => (lastReplyIfDown(other) ?? since) > since);
  if (realTarget !== undefined)
    return misdirected(fence, realTarget, fence.order?.up.includes(realTarget.name) === true);
  const failure = fence.order && `It called ${node.name} off, which went on running.`;
  return { ...withoutPowerOff(fence), state: 'Wrong', message: undefined, off: undefined, failure };
}

function misdirected(fence: FenceMemory, { name, memory }: NodeFacts, isAfterPowerOff: boolean): FenceMemory {
  const runId = memory.run?.runId;
  const byOrder = isAfterPowerOff && hasPowerOffActed(fence);
  return {
    ...withoutPowerOff(fence),
    state: 'Misdirected',
    hit: { node: name, ...(runId === undefined ? {} : { runId }), ...(byOrder && { byOrder }) },
    failure: byOrder ? `${name} went off instead.` : undefined,
    message: undefined,
    claim: undefined,
    off: undefined,
    offByOrder: byOrder || undefined,
  };
}

/** Detects a wrong target: another node restarted or went silent after our power-off, and this fence says "off". */
const withWrongTarget: Step = (fence, node, { nodes, wall }) => {
  // While the command may still act (`isInDoubt`), a restart, or an "off" from the other node's fence, can suffice.
  const { order, claim, isInDoubt, off } = fence;
  if (order === undefined || off !== undefined) return fence;
  const timeoutMs = fenceLimitMs(node.spec?.fence ?? {});
  const isOffByOwnFence = (other: NodeFacts): boolean =>
    other.powerFence?.power?.answer === 'off' &&
    (lastReplyIfDown(other) ?? Number.POSITIVE_INFINITY) <= instantOf(wall, order.time) + timeoutMs;
  // Probes miss the downtime of a node that is back quickly, or that this controller runs on.
  const hasRestarted = ({ name, data }: NodeFacts): boolean =>
    data !== undefined && data.runId !== (order.runIds?.[name] ?? data.runId);
  const isUnsettled = claim !== undefined || (isInDoubt === true && order.until === undefined);
  // safeguard: wrong-node-restarted
  const restarted = isUnsettled ? nodes.find(hasRestarted) : undefined;
  if (restarted !== undefined) return misdirected(fence, restarted, true);
  // safeguard: wrong-node-dark
  const victim = nodes
    .filter((other) => order.up.includes(other.name) && !isResponsive(other))
    .find((other) => claim !== undefined || (isInDoubt === true && isOffByOwnFence(other)));
  return victim === undefined ? fence : misdirected(fence, victim, true);
};

/** Turns an undisputed `claim` into `off`. A distrusted fence counts only after our command: a drill retests it. */
const withProof: Step = ({ claim, ...fence }, node, group) => {
  if (claim === undefined) return fence;
  const isBelieved = isFenceInUse({ powerFence: fence }) || fence.order !== undefined;
  // safeguard: off-but-alive
  if (!isBelieved || isBelied(fence.power) || aliveAt(group, node) >= claim.at) return fence;
  if (replicasHearing(group, node).length > 0) return { ...fence, claim };
  const proved = { ...fence, off: claim.proof, recheck: undefined, failure: undefined };
  // The proof holds at once, but only the command's outcome shows who powered the machine off.
  if (fence.isSending === true) return proved;
  return { ...withoutPowerOff(proved), offByOrder: fence.offByOrder === true || hasPowerOffActed(fence) };
};

/** Once the `hit` node is back, drops `byOrder`. If its Redis never restarted, it was not off, and `hit` is cleared. */
const withHitReviewed: Step = (fence, _node, { nodes }) => {
  const { hit } = fence;
  if (hit === undefined) return fence;
  const victim = nodes.find(({ name }) => name === hit.node);
  if (victim === undefined || !isResponsive(victim)) return fence;
  if (hit.runId !== undefined && victim.data?.runId === hit.runId) return { ...fence, hit: undefined };
  const { byOrder: _over, ...rest } = hit;
  return { ...fence, hit: rest };
};
