import { dropsConnections } from '../facts/clients/open-port.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import { unitsOn } from '../facts/observation.ts';
import { isCrashLooping } from '../facts/programs/unit-failures.ts';
import type { Plan } from '../plan/plan.ts';
import { cooldownEnd } from '../primary/cooldown.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import { Reason } from '../reasons.ts';
import { momentaryProbeMs } from './is-worth-writing.ts';

/** When (ms) to probe again if no event comes before; undefined: at the usual interval. */
export function nextProbe(
  group: GroupFacts,
  verdict: PrimaryVerdict,
  plan: Plan,
  isPutOff: boolean,
): number | undefined {
  const { decidesInMs, analysis } = verdict;
  const cooled = cooldownEnd(group);
  const waits = [decidesInMs, plan.retryInMs].filter((ms) => ms !== undefined);
  if (cooled !== undefined) waits.push(cooled - group.now);
  if (isPutOff) waits.push(momentaryProbeMs);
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

/**
 * A previous primary that crashed comes back as a primary and accepts writes until it is demoted: these are lost. So
 * the controller probes it often at first, and less often the longer it is away.
 */
function oldPrimaryProbeMs(
  { status, now }: Pick<GroupFacts, 'status' | 'now'>,
  { name, redis, memory }: NodeFacts,
): number | undefined {
  const { lastSeen, redisDownSince, redisStarts } = memory;
  const mayBeDown = redis.state === 'refused' || dropsConnections(redis);
  if (!mayBeDown || lastSeen === undefined || name === status.currentPrimary) return undefined;
  const since = Math.max(redisDownSince ?? 0, redisStarts?.at ?? 0);
  const pause = Math.max(20, (now - since) / 20);
  return pause < 1000 ? pause : undefined;
}

/**
 * When a primary dies, its port closes a few ms before the host and the replicas notice. So the controller probes often
 * at first, and less often the longer this lasts: otherwise many failures at once would delay each other.
 */
function unsettledProbeMs(
  { memory, now }: Pick<GroupFacts, 'memory' | 'now'>,
  { current = '', analysis }: PrimaryVerdict,
): number {
  const { redisDownSince, run } = memory.nodes[current] ?? {};
  const since = analysis?.reason === Reason.PrimaryUnverified ? run?.since : redisDownSince;
  return since === undefined ? 5 : Math.min(200, Math.max(5, (now - since) / 4));
}
