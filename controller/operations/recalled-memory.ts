import type { Status } from '../../crd/status.ts';
import type { Memory } from '../../reconcilers/facts/memory.ts';
import { emptyMemory, withNodeMemory } from '../../reconcilers/facts/memory.ts';
import type { Observation } from '../../reconcilers/facts/observation.ts';
import { addressOf } from '../../reconcilers/facts/observation.ts';

interface Seen {
  readonly observation: Observation;
  readonly now: number;
}

/**
 * The part of the controller's memory that its record and this look show: since when the primary has been unavailable, and
 * until when each replica that was in sync heard it.
 */
export function recalled(status: Status, { observation, now }: Seen): Memory {
  let memory = sinceDown(status);
  for (const { name, redis } of observation.nodes) {
    const wasInSync = status.nodes?.find((node) => node.name === name)?.inSync === true;
    if (!wasInSync || redis.state !== 'answers' || redis.role !== 'replica') continue;
    if (redis.linkDownSeconds === undefined) continue;
    const heard = { of: addressOf(redis), at: now - redis.linkDownSeconds * 1000 };
    memory = withNodeMemory(memory, name, { heard });
  }
  return memory;
}

function sinceDown({ currentPrimary, conditions }: Status): Memory {
  const available = conditions?.find((condition) => condition.type === 'PrimaryAvailable');
  if (currentPrimary === undefined || available === undefined || available.status === 'True')
    return emptyMemory;
  const since = Date.parse(available.lastTransitionTime);
  return withNodeMemory(emptyMemory, currentPrimary, { redisDownSince: since, hostSilentSince: since });
}
