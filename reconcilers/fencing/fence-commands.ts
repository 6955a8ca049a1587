/**
 * Tracks a power-off command (`order`), which is in status before it is sent. It is then in flight (`isSending`), and
 * after any outcome but a refusal it may still act (`isInDoubt`). fence-answers.ts clears it when the node is proved
 * off or has booted, when the fence proves faulty, or at the deadline (`until`) that it gets once no longer planned.
 */

import { fenceLimitMs } from '../../crd/spec/fence-spec.ts';
import type { PowerFence } from '../../crd/status/power-fence-status.ts';
import type { Status } from '../../crd/status.ts';
import type { Action, Effect, EffectOf, Outcome } from '../action.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import { type FenceMemory, type Memory, nodeMemory, withNodeMemory } from '../facts/memory.ts';
import type { FenceAnswer } from '../facts/observation.ts';
import { awaitsPowerOff, isResponsive } from '../facts/power-fence.ts';
import type { PowerReading } from '../facts/power-reading.ts';
import { type Clocks, instantOf, stamp, stampSecond } from '../facts/time/wall-clock.ts';
import { paragraph, worded } from '../facts/wording.ts';
import { withFields } from '../fields.ts';
import { type Finding, Reason } from '../reasons.ts';

/** How long (ms) after its timeout an unconfirmed power-off may still take effect. */
const maxLateEffectMs = 300_000;

type PowerOff = EffectOf<'cutPower'> | (EffectOf<'fence'> & { readonly method: 'outOfBand' });

export const isPowerOff = (action: Action): action is PowerOff =>
  action.kind === 'cutPower' || (action.kind === 'fence' && action.method === 'outOfBand');

export const withoutPowerOff = (fence: FenceMemory): FenceMemory =>
  withFields(fence, { order: undefined, isSending: undefined, isInDoubt: undefined });

/** True if our command cut the power. Only then may we restore it, since a saved VM would resume its programs. */
export const hasPowerOffActed = ({ order, isSending, isInDoubt }: FenceMemory): boolean =>
  (isSending === true || isInDoubt === true) && order?.wasOn === true /* safeguard: order-found-on */;

/**
 * Sets `order.wasOn` if the machine is seen to be on, for `hasPowerOffActed` in case the command never reports back.
 */
export function withPowerSeen(fence: FenceMemory, node: NodeFacts): FenceMemory {
  const { order, isOnWhileUnreachable } = fence;
  if (order === undefined || order.wasOn !== undefined) return fence;
  // safeguard: on-in-silence
  const wasOn = isResponsive(node) || isOnWhileUnreachable === true;
  return wasOn ? { ...fence, order: { ...order, wasOn } } : fence;
}

/**
 * Records the power-offs that this plan adds or drops, and a drill that has just passed. `before` is the stored status.
 */
export function fencesAfter(group: GroupFacts, planned: readonly Effect[], before: Status): Memory {
  return group.nodes.reduce((memory, node) => {
    if (node.powerFence === undefined) return memory;
    const isPlanned = planned.some((action) => isPowerOff(action) && action.node === node.name);
    const fence = isPlanned
      ? whenPlanned(node.powerFence, node, group)
      : whenUnplanned(node.powerFence, node, group);
    const next = withPassedDrill(fence, before, group.status);
    return next === node.powerFence ? memory : withNodeMemory(memory, node.name, { fence: next });
  }, group.memory);
}

/**
 * Records the command with the other nodes that are up, so that a fence that switches the wrong one can be detected.
 */
function whenPlanned(fence: FenceMemory, node: NodeFacts, { nodes, now, wall }: GroupFacts): FenceMemory {
  const activeCommand = fence.order?.until === undefined ? fence.order : undefined;
  // A refused attempt has switched nothing off, so the next one records the nodes as they are now.
  const mayHaveActed = fence.isSending === true || fence.isInDoubt === true || fence.claim !== undefined;
  if (activeCommand !== undefined && mayHaveActed) return fence;
  const up = othersThan(nodes, node).filter(isResponsive);
  const runIds = Object.fromEntries(up.flatMap(({ name, data }) => (data ? [[name, data.runId]] : [])));
  const order = { time: activeCommand?.time ?? stamp(wall, now), up: up.map(({ name }) => name), runIds };
  return withPowerSeen({ ...fence, order }, node);
}

/** Forgets a command that is no longer planned. If it may still take effect, it gets a deadline (`until`) instead. */
function whenUnplanned(fence: FenceMemory, { spec }: NodeFacts, { now, wall }: GroupFacts): FenceMemory {
  const { order, isSending, isInDoubt } = fence;
  if (order === undefined) return fence;
  if (isSending !== true && isInDoubt !== true) return withoutPowerOff(fence);
  if (order.until !== undefined) return fence;
  const timeoutMs = fenceLimitMs(spec?.fence ?? {});
  return { ...fence, order: { ...order, until: stampSecond(wall, now + timeoutMs + maxLateEffectMs) } };
}

/** Records a power-off drill that has just passed, which clears the suspicion that the fence switches another node. */
function withPassedDrill(fence: FenceMemory, { drills: before }: Status, { drills }: Status): FenceMemory {
  const last = drills?.last;
  const hasJustEnded = last !== undefined && last.startTime === before?.open?.startTime;
  return hasJustEnded && last.kind === 'power-off' && last.outcome === 'Passed' && last.from === fence.node
    ? { ...fence, drillTime: last.completionTime, hit: undefined }
    : fence;
}

/** The bounds (ms) of the backoff before a power-off is repeated. It grows with the age of the first command. */
const [minBackoffMs, maxBackoffMs] = [2_000, 10_000];

/** How long (ms) a planned action must wait because the same power-off command has just returned. */
export function powerOffBackoffMs(memory: Memory, action: Effect, { now, wall }: Clocks): number {
  const { endedAt, order } = (isPowerOff(action) ? nodeMemory(memory, action.node).fence : undefined) ?? {};
  if (endedAt === undefined) return 0;
  const ageMs = order === undefined ? 0 : endedAt - instantOf(wall, order.time);
  return endedAt + Math.min(maxBackoffMs, Math.max(minBackoffMs, ageMs / 8)) - now;
}

function withFence(memory: Memory, node: string, change: Partial<FenceMemory>): Memory {
  const { fence } = nodeMemory(memory, node);
  return fence === undefined ? memory : withNodeMemory(memory, node, { fence: { ...fence, ...change } });
}

export const notePowerOffSent = (memory: Memory, node: string): Memory =>
  withFence(withNodeMemory(memory, node, { switchedOnAt: undefined }), node, { isSending: true });

/** Builds a `claim`: an "off" that no probe has verified yet. Without our command, it counts as an operator's act. */
export const claimOf = (fence: FenceMemory | undefined, at: number): FenceMemory['claim'] => ({
  proof: fence?.order === undefined ? 'OperatorConfirmed' : 'PoweredOff',
  at,
});

/** Translates the outcome of a power status query (`FencePort.isOff`). `none`: the query failed. */
export function powerOf(outcome: FenceAnswer['outcome']): PowerReading['answer'] {
  if (outcome.kind === 'done') return 'off';
  return outcome.kind === 'refused' && outcome.reason === 'FenceNotConfirmed' ? 'on' : 'none';
}

/** Only an "on" ends the proof of a power-off. A fence that gives no answer must not hold up the failover. */
function noteRecheck(memory: Memory, node: string, outcome: Outcome): Memory {
  if (powerOf(outcome) !== 'on') return withFence(memory, node, { recheck: 'ended' });
  // The machine has booted without its watchdog, so its lease proves nothing about writes either.
  const booted = withNodeMemory(memory, node, { mayLackWatchdog: true });
  return withFence(booted, node, { recheck: 'on', off: undefined, offByOrder: undefined });
}

/** Stores the outcome of a fence command or power check in memory. The next probe verifies it (fence-answers.ts). */
export function noteFenceOutcome(memory: Memory, action: Effect, outcome: Outcome, at: number): Memory {
  if (action.kind === 'switchOn')
    return withFence(memory, action.node, {
      powerOnFailure: outcome.kind === 'done' ? undefined : outcome.message,
    });
  if (!isPowerOff(action) && action.kind !== 'askWhetherOff') return memory;
  const { node } = action;
  if (action.kind === 'askWhetherOff' && action.isRecheck === true) return noteRecheck(memory, node, outcome);
  const { fence } = nodeMemory(memory, node);
  const claim = claimOf(fence, at);
  if (!isPowerOff(action)) return outcome.kind === 'done' ? withFence(memory, node, { claim }) : memory;
  const ended = withFence(memory, node, { isSending: false, endedAt: at });
  // A periodic power check, or the node's reboot, has already cleared the command.
  if (fence?.order === undefined) return ended;
  if (outcome.kind === 'refused' && outcome.reason === Reason.NotLeading) return ended;
  if (outcome.kind === 'done') {
    // If an earlier attempt powered the machine off, this one finds it off already.
    const wasOn =
      hasPowerOffActed({ ...fence, isSending: false }) || (outcome.switchedOff ?? fence.order.wasOn);
    return withFence(ended, node, { claim, isInDoubt: true, order: withFields(fence.order, { wasOn }) });
  }
  return withFence(ended, node, {
    // If the node is already proved off, the failure does not count. A new claim makes fence-answers.ts clear `order`.
    ...(fence.off === undefined ? { failure: outcome.message } : { claim }),
    ...(outcome.kind === 'unknown' && { isInDoubt: true }),
  });
}

export function pendingPowerOff(group: GroupFacts, node: NodeFacts): Finding | undefined {
  if (!awaitsPowerOff(group, node) || !isResponsive(node)) return undefined;
  const until = node.powerFence?.order?.until;
  return worded({
    reason: Reason.PowerOffPending,
    fact: `${node.name} may go off at any moment.`,
    why: 'The controller has ordered its fence to power it off, and has no confirmation.',
    more: paragraph(
      'It does not become primary by a switchover meanwhile.',
      until && `If it still runs at ${until}, the power-off counts as lost.`,
    ),
  });
}

/** Returns `status.powerFences`: the part of each fence's memory that a new controller needs. */
export function fencesOnRecord({ nodes }: Pick<GroupFacts, 'nodes'>): PowerFence[] {
  return nodes.flatMap(({ powerFence }) => {
    if (powerFence === undefined) return [];
    const { node, id, state, slowSeconds, hit, order, failure, offByOrder, powerOnFailure, drillTime } =
      powerFence;
    const message = state === 'Failing' ? powerFence.message : undefined;
    return withFields<PowerFence>(
      { node, id, state },
      { message, slowSeconds, hit, order, failure, offByOrder, powerOnFailure, drillTime },
    );
  });
}
