import type { ControllerConnection, PresencePort } from '../ports/presence.ts';
import { textOf } from './answers.ts';
import { clientsIn, listClients } from './epoch-claim.ts';
import type { RedisNodeOptions } from './options.ts';
import { RedisNode } from './redis-node.ts';

/** Finds controllers by their connection names, `understudy:GROUP[:EPOCH]`, which every release sets. */
export function presenceAt(redis: RedisNode, options: RedisNodeOptions): PresencePort {
  return {
    list: () => controllersAt(redis),
    peek: () => {
      const visitor = new RedisNode({ ...options, connectionName: 'understudy-look:waiting' });
      return controllersAt(visitor).finally(() => visitor.close());
    },
    touch: async () => (await redis.query([['client', 'INFO']])).kind === 'done',
  };
}

async function controllersAt(redis: RedisNode): Promise<ControllerConnection[] | undefined> {
  const reply = await redis.query([['client', 'INFO'], listClients]);
  if (reply.kind !== 'done') return undefined;
  const ownId = Number(clientsIn(textOf(reply.value[0]))[0]?.id);
  const named = textOf(reply.value[1])
    .split('\n')
    .filter((line) => line.includes(' name=understudy:'));
  return clientsIn(named.join('\n')).flatMap(({ id, name, address, idle }): ControllerConnection[] => {
    const group = /^understudy:([a-z0-9.-]+)(?::\d+)?$/.exec(name)?.[1];
    const other = Number(id) < ownId ? 'older' : 'newer';
    const rank = Number(id) === ownId ? 'own' : other;
    return group === undefined ? [] : [{ group, address, idleSeconds: Number(idle), rank }];
  });
}
