/** A replaced primary that rejects the controller cannot be closed or demoted, so it is restarted through its host. */
import type { Effect } from '../action.ts';
import { mayBeAboutToListen } from '../facts/clients/open-port.ts';
import { turnsControllerAway } from '../facts/clients/turned-away.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import type { NodeMemory } from '../facts/memory.ts';
import { hasUnitEnded, processEvidence } from '../facts/process-evidence.ts';
import { hasRejoined } from '../fencing/lease.ts';
import { isPlanned } from '../transition/change.ts';

export function restartsAsNow(
  { name, data, host, memory }: NodeFacts,
  primary: string | undefined,
): NodeMemory['restartsAs'] {
  if (data !== undefined || name === primary) return undefined;
  if (host.state !== 'answers') return memory.restartsAs;
  if (memory.restartsAs === undefined && !hasUnitEnded(host)) return undefined;
  return host.assignment?.role === 'standby' ? 'closed' : 'open';
}

function runsAndTurnsAway(node: NodeFacts): boolean {
  const { redis, host } = node;
  const isRunning = host.state === 'answers' && host.redisUnit?.state === 'running';
  return isRunning && turnsControllerAway(redis) && !mayBeAboutToListen(node);
}

/** A restart has not helped, so the controller does not try another one. */
export const turnsAwayAfterRestart = (node: NodeFacts): boolean =>
  node.memory.restartsAs !== undefined && runsAndTurnsAway(node);

/** Whether the node lost the primary role without a demotion, and has not been seen as a replica since. */
function isReplaced({ status }: GroupFacts, node: NodeFacts, primary: NodeFacts): boolean {
  const { name, spec, memory, recorded } = node;
  const last = [status.transition, ...(status.history ?? [])].find(
    (change) => change?.from !== undefined && [change.from, change.to].includes(name),
  );
  if (last?.from !== name || last.to === name || isPlanned(last)) return false;
  const isAttached = primary.primary?.replicas.some(
    ({ host, port }) =>
      port === spec?.redis.port && [spec.redis.host, ...(recorded?.addresses?.ips ?? [])].includes(host),
  );
  return !hasRejoined(memory, recorded) && isAttached === false;
}

/** Stops replaced primaries that reject the controller. One that started closed accepts no write, and is left running. */
export function replacedPrimaryStops(group: GroupFacts, primary: NodeFacts): Effect[] {
  // safeguard: stop-replaced
  return othersThan(group.nodes, primary)
    .filter((node) => runsAndTurnsAway(node) && node.memory.restartsAs !== 'closed')
    .filter((node) => isReplaced(group, node, primary))
    .map(({ name }) => ({ kind: 'stopReplaced', node: name }));
}

/** Longer (ms) than a stop waits for replicas (redis.conf: shutdown-timeout). */
const stopWaitsMs = 15_000;

/** Kills a replaced primary whose stop was aborted by a failed save. The sign is a reply: Redis gives none while saving. */
export function failedStops(group: GroupFacts, primary: NodeFacts): Effect[] {
  const hasAborted = ({ redis, host, memory: { redisProcess } }: NodeFacts): boolean =>
    turnsControllerAway(redis) &&
    processEvidence(host) === 'stopping' &&
    group.now - (redisProcess?.since ?? group.now) >= stopWaitsMs;
  return othersThan(group.nodes, primary)
    .filter(
      (node) => hasAborted(node) && node.memory.restartsAs !== 'closed' && isReplaced(group, node, primary),
    )
    .map(({ name }) => ({ kind: 'fence', node: name, method: 'stopRedis' }));
}
