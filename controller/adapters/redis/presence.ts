import { type ControllerConnection, isLive, type PresencePort } from '../../ports/presence.ts';
import {
  clientCountIn,
  controllersIn,
  countClients,
  fewClients,
  type ListedClient,
  listById,
  listClients,
  longListMs,
} from './client-list.ts';
import { isTripwire } from './controller-list.ts';
import type { RedisNodeOptions } from './options.ts';
import { RedisNode } from './redis-node.ts';

/**
 * Finds the controllers connected to a Redis by their names in CLIENT LIST, `understudy:GROUP[:EPOCH]` in
 * every release.
 */
export function presenceAt(redis: RedisNode, options: RedisNodeOptions): PresencePort {
  const isController = options.connectionName.startsWith('understudy:');
  let knownIds: readonly number[] = [];

  /** Lists controllers for the CLI or a waiting controller. Skips a long CLIENT LIST if one found earlier is live. */
  async function listAsVisitor(visitor: RedisNode): Promise<ControllerConnection[] | undefined> {
    const brief = await visitor.query([countClients, ...(knownIds.length > 0 ? [listById(knownIds)] : [])]);
    if (brief.kind !== 'done') return undefined;
    const isCrowded = clientCountIn(brief.value[0]) > fewClients;
    const present = describe(controllersIn(brief.value[1]));
    if (isCrowded && present.some(isLive)) return present;
    const fullList = await visitor.query([listClients], isCrowded ? longListMs : undefined);
    if (fullList.kind !== 'done') return undefined;
    const found = controllersIn(fullList.value[0]);
    knownIds = found.map(({ id }) => id);
    return describe(found);
  }

  return {
    list: async (hasArrived = false) => {
      if (!isController) return listAsVisitor(redis);
      const reply = await redis.controllers(hasArrived);
      return reply.kind === 'done' ? describe(reply.value.found, reply.value.ownId) : undefined;
    },
    peek: () => {
      const visitor = new RedisNode({ ...options, connectionName: 'understudy-look:waiting' });
      return listAsVisitor(visitor).finally(() => visitor.close());
    },
    touch: async () => (await redis.query([['client', 'INFO']])).kind === 'done',
  };
}

/** Ranks connections by age, which client IDs show. Omits tripwires: the extra connections of controller-list.ts. */
function describe(found: readonly ListedClient[], ownId = Number.POSITIVE_INFINITY): ControllerConnection[] {
  return found.flatMap((client): ControllerConnection[] => {
    const { id, name, address, idleSeconds } = client;
    const group = /^understudy:([a-z0-9.-]+)(?::\d+)?$/.exec(name)?.[1];
    const other = id < ownId ? 'older' : 'newer';
    const rank = id === ownId ? 'own' : other;
    return group === undefined || isTripwire(client) ? [] : [{ group, address, idleSeconds, rank }];
  });
}
