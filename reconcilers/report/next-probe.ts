import { backoffMs } from '../backoff.ts';
import { dropsConnections } from '../facts/clients/open-port.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { Memory } from '../facts/memory.ts';
import { unitsOn } from '../facts/observation.ts';
import { isCrashLooping } from '../facts/programs/unit-failures.ts';
import { withFields } from '../fields.ts';
import type { Plan } from '../plan/plan.ts';
import { cooldownEnd } from '../primary/cooldown.ts';
import type { PrimaryVerdict } from '../primary/decide-primary.ts';
import { momentaryProbeMs } from './is-worth-writing.ts';

/** Something that a probe may soon find changed. It lasts while each pass has a wait of that name. */
interface Wait {
  readonly name: string;
  /** The delay until the next probe while the wait is new. */
  readonly firstMs: number;
  /** When (ms) it began, if that was before the first pass that had it. */
  readonly since?: number;
}

/** A delay grows to this share of its wait's age, so its end is noticed at most `firstMs` or 5% late. */
const growth = 1 / 20;
/** A wait whose delay has grown to this (ms) is left to the usual probes. */
const usualMs = 1_000;

/** Returns the delay until the next probe, or none for the usual interval. An event may trigger one sooner. */
export function nextProbe(
  { memory, now }: Pick<GroupFacts, 'memory' | 'now'>,
  waits: readonly Wait[],
): { readonly memory: Memory; readonly lookAgainInMs?: number } {
  const begun = waits.map((wait) => ({ ...wait, since: wait.since ?? memory.waits?.[wait.name] ?? now }));
  const delays = begun.flatMap(({ firstMs, since }) => {
    const grownMs = (now - since) * growth;
    return grownMs < usualMs ? [Math.max(1, firstMs, grownMs)] : [];
  });
  const lasting = Object.fromEntries(begun.map(({ name, since }) => [name, since]));
  return {
    memory: withFields(memory, { waits: waits.length === 0 ? undefined : lasting }),
    ...(delays.length > 0 && { lookAgainInMs: Math.min(...delays) }),
  };
}

/** A delay that the planner asks for. A poll asks for the same one in each pass, and grows. A countdown never does. */
export const askedWait = (firstMs: number): Wait => ({ name: `${firstMs} ms`, firstMs });

/** Lists what a pass waits for. */
export function waitsOf(
  group: GroupFacts,
  { decidesInMs, analysis, current }: PrimaryVerdict,
  plan: Plan,
  isWritePostponed: boolean,
): Wait[] {
  const cooldownEndsAt = cooldownEnd(group);
  const asked = [decidesInMs, plan.retryInMs].filter((ms) => ms !== undefined);
  if (cooldownEndsAt !== undefined) asked.push(cooldownEndsAt - group.now);
  if (isWritePostponed) asked.push(momentaryProbeMs);
  const waits = [...asked.map(askedWait), ...group.nodes.flatMap((node) => waitsAt(group, node))];
  const state = group.nodes.find(({ name }) => name === current)?.redis.state;
  // Start short: when a primary dies, its port closes a few ms before the host and the replicas notice.
  if (analysis !== undefined && analysis.verdict !== 'alive')
    waits.push({ name: `primary ${current} ${state}`, firstMs: 5 });
  return waits;
}

/** What will soon change on a node: a unit starts or stops, its link or data is not ready, or its Redis may return. */
function waitsAt({ status }: GroupFacts, node: NodeFacts): Wait[] {
  const { name, redis, replica, follows, host, memory } = node;
  const waits: Wait[] = unitsOn(host)
    .filter((unit) => ['starting', 'stopping'].includes(unit.state) && !isCrashLooping(node, unit.name))
    .map((unit) => ({ name: `${name} ${unit.state} ${unit.name}`, firstMs: 100 }));
  if (redis.state === 'loading' || (replica !== undefined && replica.link !== 'up'))
    waits.push({ name: `${name} loads from ${follows}`, firstMs: 100 });
  const mayBeDown = redis.state === 'refused' || dropsConnections(redis);
  const { redisDownSince = 0, redisStarts } = memory;
  const since = Math.max(redisDownSince, redisStarts?.at ?? 0);
  // Each start renews the wait, so starts that keep failing must renew it with a longer delay.
  const starts = since > redisDownSince ? (redisStarts?.count ?? 1) : 1;
  // Probe often: a crashed primary restarts as a primary, and the writes that it accepts until its demotion are lost.
  if (mayBeDown && memory.lastSeen !== undefined && name !== status.currentPrimary)
    waits.push({ name: `${name} is down`, firstMs: backoffMs(starts, 20, usualMs), since });
  return waits;
}
