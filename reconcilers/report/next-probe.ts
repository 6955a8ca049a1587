import { dropsConnections } from '../facts/clients/open-port.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { unitsOn } from '../facts/observation.ts';
import { isCrashLooping } from '../facts/programs/unit-failures.ts';
import type { Plan } from '../plan/plan.ts';
import { cooldownEnd } from '../primary/cooldown.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import { Reason } from '../reasons.ts';
import { momentaryProbeMs } from './is-worth-writing.ts';

/** Returns the delay (ms) until the next probe, or undefined for the usual interval. An event may trigger one sooner. */
export function nextProbe(
  group: GroupFacts,
  verdict: PrimaryVerdict,
  plan: Plan,
  isWritePostponed: boolean,
): number | undefined {
  const { decidesInMs, analysis } = verdict;
  const cooldownEndsAt = cooldownEnd(group);
  const waits = [decidesInMs, plan.retryInMs].filter((ms) => ms !== undefined);
  if (cooldownEndsAt !== undefined) waits.push(cooldownEndsAt - group.now);
  if (isWritePostponed) waits.push(momentaryProbeMs);
  if (analysis !== undefined && analysis.verdict !== 'alive') waits.push(unsettledProbeMs(group, verdict));
  if (group.nodes.some(isChanging)) waits.push(100);
  waits.push(...group.nodes.flatMap((node) => oldPrimaryProbeMs(group, node) ?? []));
  return waits.length === 0 ? undefined : Math.max(1, Math.min(...waits));
}

/** Whether something on the node will soon change: its link, its data set or a unit is still starting. */
function isChanging(node: NodeFacts): boolean {
  const { redis, replica, host } = node;
  if (redis.state === 'loading' || (replica !== undefined && replica.link !== 'up')) return true;
  return unitsOn(host).some(
    ({ name, state }) => (state === 'starting' || state === 'stopping') && !isCrashLooping(node, name),
  );
}

/** Returns the probe delay for a previous primary that is down: short at first, then growing. */
function oldPrimaryProbeMs(
  { status, now }: Pick<GroupFacts, 'status' | 'now'>,
  { name, redis, memory }: NodeFacts,
): number | undefined {
  const { lastSeen, redisDownSince, redisStarts } = memory;
  const mayBeDown = redis.state === 'refused' || dropsConnections(redis);
  if (!mayBeDown || lastSeen === undefined || name === status.currentPrimary) return undefined;
  const since = Math.max(redisDownSince ?? 0, redisStarts?.at ?? 0);
  // Probe often: a crashed primary restarts as a primary, and the writes that it accepts until its demotion are lost.
  const delayMs = Math.max(20, (now - since) / 20);
  return delayMs < 1000 ? delayMs : undefined;
}

/** Returns the probe delay for a failing primary. It grows, or many failures at once would delay each other. */
function unsettledProbeMs(
  { memory, now }: Pick<GroupFacts, 'memory' | 'now'>,
  { current = '', analysis }: PrimaryVerdict,
): number {
  const { redisDownSince, run } = memory.nodes[current] ?? {};
  const since = analysis?.reason === Reason.PrimaryUnverified ? run?.since : redisDownSince;
  // Start short: when a primary dies, its port closes a few ms before the host and the replicas notice.
  return since === undefined ? 5 : Math.min(200, Math.max(5, (now - since) / 4));
}
