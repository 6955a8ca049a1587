/**
 * A replaced primary that rejects the controller (at maxclients, for example) cannot be demoted, so its host
 * stops it, and redis-starts.ts starts it again. If it then still rejects the controller, `restartsAs`
 * decides. A `closed` Redis refuses all writes, and is left running. An `open` one may accept writes, so it
 * is stopped a second time and left down.
 */

import type { Effect } from '../action.ts';
import { mayBeAboutToListen } from '../facts/clients/open-port.ts';
import { turnsControllerAway } from '../facts/clients/turned-away.ts';
import { type GroupFacts, type NodeFacts, othersThan } from '../facts/group-facts.ts';
import type { NodeMemory } from '../facts/memory.ts';
import { redisUnitOn } from '../facts/observation.ts';
import { hasUnitEnded, processEvidence } from '../facts/process-evidence.ts';
import { hasRejoined } from '../fencing/lease.ts';
import { isPlanned } from '../transition/change.ts';

/**
 * Updates `restartsAs` once a standby's Redis has exited: `closed` if its host will start it as a standby,
 * otherwise `open`. The value outlasts the restart. undefined: no exit was seen since Redis last gave a
 * usable answer, or it is the primary.
 */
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
  const isRunning = redisUnitOn(host)?.state === 'running';
  return isRunning && turnsControllerAway(redis) && !mayBeAboutToListen(node);
}

/** True if a restart did not help. The node then leaves `status.stoppedRedis`, so no start follows its next stop. */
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

/**
 * Plans the first or second stop of each replaced primary that rejects the controller, unless it restarted `closed`.
 */
export function replacedPrimaryStops(group: GroupFacts, primary: NodeFacts): Effect[] {
  // safeguard: stop-replaced
  return othersThan(group.nodes, primary)
    .filter((node) => runsButRejectsUs(node) && node.memory.restartsAs !== 'closed')
    .filter((node) => isReplaced(group, node, primary))
    .map(({ name }) => ({ kind: 'stopReplaced', node: name }));
}

/** A time (ms) longer than Redis waits for its replicas when it stops (redis.conf: shutdown-timeout). */
const maxShutdownWaitMs = 15_000;

/** Plans a forced stop (`stopRedis`, which ends in SIGKILL) where a failed save has aborted the stop planned above. */
export function killsAfterFailedStop(group: GroupFacts, primary: NodeFacts): Effect[] {
  // Redis does not reply while it saves. So if it still rejects us this late in its shutdown, it has given that up.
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
