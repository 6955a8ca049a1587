import { dataEvents } from './data-events.ts';
import type { ModelRedis } from './model-redis.ts';
import type { ModelState } from './model-state.ts';
import type { ModelEvent } from './possible-event.ts';

type Apply = ModelEvent['apply'];

const isRunning = ({ world }: ModelState, name: string): boolean => world.get(name).process === 'running';

const stalls: readonly (readonly [string, ModelRedis['stall']])[] = [
  ['one command blocks', 'command'],
  ['a script blocks', 'script'],
  ['an endless script blocks', 'endlessScript'],
];

/**
 * Servers that are there and answer nobody for a while, files that cannot be written, a record that is older than the
 * hosts. They happen only in the parts of a world that name them: each one more would lengthen every other part.
 */
export function strainEvents(nodes: readonly string[]): readonly ModelEvent[] {
  const fault = (name: string, apply: Apply): ModelEvent => ({ name, cost: 1, amidst: true, apply });
  return [
    ...nodes.flatMap((node) => [
      ...dataEvents(node),
      ...stalls.map(([name, stall]) =>
        fault(`${name} ${node}`, (state) => {
          if (!isRunning(state, node)) return false;
          state.world.stall(node, stall);
          return true;
        }),
      ),
      fault(`restart ${node}, which loads for long`, (state) => {
        if (!isRunning(state, node)) return false;
        state.world.reload(node);
        return true;
      }),
    ]),
    {
      name: 'config files can be written again',
      cost: 0,
      amidst: false,
      apply: ({ world }) => {
        const locked = world.redis.filter(({ configWritable }) => !configWritable);
        for (const redis of locked) redis.configWritable = true;
        return locked.length > 0;
      },
    },
    fault('power fails everywhere for a moment', (state) => {
      const { world } = state;
      if (world.hosts.some(({ powered }) => !powered)) return false;
      for (const node of nodes) world.setDisk(node, 'full');
      for (const node of nodes) world.power(node, false);
      for (const node of nodes) world.power(node, true);
      state.meddled = [...nodes];
      return true;
    }),
    fault('hosts have seen a newer epoch', ({ world, status }) => {
      const recorded = status.epoch ?? 0;
      if (world.hosts.some(({ epoch }) => epoch > recorded)) return false;
      for (const host of world.hosts) host.epoch = recorded + 1;
      return true;
    }),
  ];
}
