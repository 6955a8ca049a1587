import assert from 'node:assert/strict';
import { ModelRedisPort } from '../../checkers/model/model-ports.ts';
import { ModelWorld } from '../../checkers/model/model-world.ts';
import { Chance } from '../../checkers/simulator/chance.ts';
import type { Execute } from '../../checkers/simulator/client-connection.ts';
import { Network } from '../../checkers/simulator/network.ts';
import { SimProcess } from '../../checkers/simulator/sim-process.ts';
import { SimRedisPort } from '../../checkers/simulator/sim-redis-port.ts';
import { SimTime } from '../../checkers/simulator/sim-time.ts';
import { RedisCommands } from '../../support/node/redis-commands.ts';
import { endProcess, startProcess, takesWrites } from '../../support/node/server.ts';
import { calm, simNodes } from '../../support/world/sim-ports.ts';
import { World } from '../../support/world/world.ts';
import { redisNodeConformance } from './redis-node.suite.ts';
import { simulatedStage } from './simulated-stage.ts';

const names = ['a', 'b'];
const ignore = (): void => undefined;
const neverModelled = ['passwords', 'waiting clients', 'config errors'] as const;

/** What the suite does to a simulated server, whichever way the commands reach it. */
function simulatedServer(world: World, name: string, pass: (ms: number) => void) {
  const server = world.get(name);
  const slowMs = 5_000;
  return {
    write: async () => {
      if (!takesWrites(server, world.now)) return 'refused' as const;
      world.write();
      return 'written' as const;
    },
    cutConnections: async () => {
      for (const connection of server.connections.values()) connection.onEnd();
      server.connections.clear();
    },
    fillClients: async () => {
      server.isFull = true;
      return {
        untilTurnedAway: async () => {
          for (let second = 0; second < 12; second += 1) pass(1_000);
        },
        free: async () => {
          server.isFull = false;
        },
      };
    },
    kill: async () => endProcess(server, 'crashed', world.now),
    hang: async () => world.hang(name),
    wake: async () => world.wake(name),
    startLoading: async () => {
      server.loadMs = slowMs;
      endProcess(server, 'crashed', world.now);
      startProcess(server, world.now);
      return async () => pass(slowMs);
    },
    saveSlowly: async () => {
      server.saveMs = slowMs;
      return async () => pass(slowMs);
    },
  };
}

redisNodeConformance('the simulated Redis, called directly', () => {
  const world = new World(names, []);
  return simulatedStage(
    (name) => ({
      ...simulatedServer(world, name, (ms) => world.advance(ms)),
      node: () => simNodes(world, calm()).get(name)?.redis ?? assert.fail(name),
    }),
    () => world.advance(1_000),
  );
}, [...neverModelled, 'connections']);

redisNodeConformance("the model's Redis", () => {
  const world = ModelWorld.fresh({ nodes: names, units: [] });
  const between = {
    world,
    units: [],
    probe: ignore,
    judge: ignore,
    seen: ignore,
    effect: async () => 'known' as const,
  };
  return simulatedStage(
    (name) => ({
      node: () => new ModelRedisPort(between, name),
      write: async () => {
        if (!world.takesWrites(world.get(name))) return 'refused';
        world.write(name);
        return 'written';
      },
      kill: async () => world.end(name, 'crashed'),
      hang: async () => {
        world.get(name).process = 'hung';
      },
      wake: async () => world.resume(name),
      startLoading: async () => {
        world.reload(name);
        return async () => world.resume(name);
      },
    }),
    () => world.advance(1_000),
  );
}, [...neverModelled, 'connections', 'maxclients', 'slow saves']);

redisNodeConformance(
  'the simulated Redis, over the simulated network',
  () => {
    const time = new SimTime();
    const stage = new World(names, []);
    const network = new Network(time, stage, new Chance(1, 'network'), { wayMs: [1, 1], faultRate: 0 });
    const commands = new RedisCommands(stage);
    const process = new SimProcess('@1', time);
    const pass = (ms: number): void => {
      time.now += ms;
      stage.settle(time.now);
    };
    const clock = setInterval(() => {
      const next = time.next();
      if (next === undefined) return;
      pass(Math.max(0, next.due - time.now));
      next.call();
    }, 0);
    const execute: Execute = (at, command, from) => commands.execute(at, command, { from, by: '@1' });
    let ids = 0;
    return simulatedStage(
      (node) => ({
        ...simulatedServer(stage, node, pass),
        node: () => new SimRedisPort({ process, network, node, execute }, () => ++ids),
      }),
      () => pass(1_000),
      () => clearInterval(clock),
    );
  },
  neverModelled,
);
