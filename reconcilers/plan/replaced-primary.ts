/** Stops a previous primary through its host if it rejects the controller's connections, and so cannot be demoted. */
import type { Effect } from '../action.ts';
import { mayBeAboutToListen } from '../facts/clients/open-port.ts';
import { turnsControllerAway } from '../facts/clients/turned-away.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import type { NodeMemory } from '../facts/memory.ts';
import { hasUnitEnded, processEvidence } from '../facts/process-evidence.ts';
import { hasRejoined } from '../fencing/lease.ts';
import { isPlanned } from '../transition/change.ts';

/** For a standby whose Redis has exited: returns `closed` if the next process will refuse writes, otherwise `open`. */
export function restartsAsNow(
  { name, data, host, memory }: NodeFacts,
  primary: string | undefined,
): NodeMemory['restartsAs'] {
  if (data !== undefined || name === primary) return undefined;
  if (host.state !== 'answers') return memory.restartsAs;
  if (memory.restartsAs === undefined && !hasUnitEnded(host)) return undefined;
  return host.assignment?.role === 'standby' ? 'closed' : 'open';
}

function runsButRejectsUs(node: NodeFacts): boolean {
  const { redis, host } = node;
  const isRunning = host.state === 'answers' && host.redisUnit?.state === 'running';
  return isRunning && turnsControllerAway(redis) && !mayBeAboutToListen(node);
}

/** True if Redis still rejects the controller after a restart. The controller does not restart it again. */
export const turnsAwayAfterRestart = (node: NodeFacts): boolean =>
  node.memory.restartsAs !== undefined && runsButRejectsUs(node);

/** Whether the node lost the primary role without a demotion, and has not been seen as a replica since. */
function isReplaced({ status }: GroupFacts, node: NodeFacts, primary: NodeFacts): boolean {
  const { name, spec, memory, recorded } = node;
  const lastChange = [status.transition, ...(status.history ?? [])].find(
    (change) => change?.from !== undefined && [change.from, change.to].includes(name),
  );
  if (lastChange?.from !== name || lastChange.to === name || isPlanned(lastChange)) return false;
  const isAttached = primary.primary?.replicas.some(
    ({ host, port }) =>
      port === spec?.redis.port && [spec.redis.host, ...(recorded?.addresses?.ips ?? [])].includes(host),
  );
  return !hasRejoined(memory, recorded) && isAttached === false;
}

/** Plans to stop replaced primaries that reject the controller. Skips those that have restarted refusing all writes. */
export function replacedPrimaryStops(group: GroupFacts, primary: NodeFacts): Effect[] {
  // safeguard: stop-replaced
  return othersThan(group.nodes, primary)
    .filter((node) => runsButRejectsUs(node) && node.memory.restartsAs !== 'closed')
    .filter((node) => isReplaced(group, node, primary))
    .map(({ name }) => ({ kind: 'stopReplaced', node: name }));
}

/** A time (ms) longer than Redis waits for its replicas when it stops (redis.conf: shutdown-timeout). */
const maxShutdownWaitMs = 15_000;

/** Kills a replaced primary whose shutdown was aborted by a failed save. Any reply shows that: a saving Redis gives none. */
export function killsAfterFailedStop(group: GroupFacts, primary: NodeFacts): Effect[] {
  const hasAborted = ({ redis, host, memory: { redisProcess } }: NodeFacts): boolean =>
    turnsControllerAway(redis) &&
    processEvidence(host) === 'stopping' &&
    group.now - (redisProcess?.since ?? group.now) >= maxShutdownWaitMs;
  return othersThan(group.nodes, primary)
    .filter(
      (node) => hasAborted(node) && node.memory.restartsAs !== 'closed' && isReplaced(group, node, primary),
    )
    .map(({ name }) => ({ kind: 'fence', node: name, method: 'stopRedis' }));
}
