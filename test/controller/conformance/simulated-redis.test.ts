import assert from 'node:assert/strict';
import { ModelRedisPort } from '../../checkers/model/model-ports.ts';
import { ModelWorld } from '../../checkers/model/model-world.ts';
import { Chance } from '../../checkers/simulator/chance.ts';
import { Network } from '../../checkers/simulator/network.ts';
import { RedisCommands } from '../../checkers/simulator/redis-commands.ts';
import * as simulator from '../../checkers/simulator/server.ts';
import { settingOf } from '../../checkers/simulator/setting.ts';
import { SimProcess } from '../../checkers/simulator/sim-process.ts';
import { SimRedisPort } from '../../checkers/simulator/sim-redis-port.ts';
import { SimTime } from '../../checkers/simulator/sim-time.ts';
import { Stage } from '../../checkers/simulator/stage.ts';
import { calm, simNodes } from '../../support/world/sim-ports.ts';
import { endProcess, startProcess, takesWrites } from '../../support/world/sim-redis.ts';
import { World } from '../../support/world/world.ts';
import { redisNodeConformance } from './redis-node.suite.ts';
import { simulatedStage } from './simulated-stage.ts';

const names = ['a', 'b'];
const ignore = (): void => undefined;
const neverModelled = ['passwords', 'waiting clients', 'config errors'] as const;

redisNodeConformance("the unit tests' Redis", () => {
  const world = new World(names, []);
  return simulatedStage(
    (name) => {
      const redis = world.get(name);
      return {
        node: () => simNodes(world, calm(), []).get(name)?.redis ?? assert.fail(name),
        write: async () => {
          if (!takesWrites(redis, world.now)) return 'refused';
          world.write();
          return 'written';
        },
        kill: async () => endProcess(redis, 'crashed', world.now),
        hang: async () => {
          redis.process = 'hung';
        },
        wake: async () => {
          redis.process = 'running';
        },
        startLoading: async () => {
          endProcess(redis, 'crashed', world.now);
          return async () => startProcess(redis, world.now);
        },
        saveSlowly: async () => {
          redis.savesForMs = 60_000;
          return async () => world.advance(60_000);
        },
      };
    },
    () => world.advance(1_000),
  );
}, [...neverModelled, 'connections', 'loading']);

redisNodeConformance("the model's Redis", () => {
  const world = ModelWorld.fresh({ nodes: names, units: [] });
  const between = {
    world,
    units: [],
    look: ignore,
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
}, [...neverModelled, 'connections', 'slow saves']);

redisNodeConformance(
  "the simulator's Redis",
  () => {
    const time = new SimTime();
    const quiet = { names, appendOnly: [], hasHosts: true, isUnguarded: false, writesPerSecond: 0 };
    const stage = new Stage(
      { ...settingOf(1), ...quiet, fullSyncMs: 1_000, loadMs: 5_000, saveMs: 5_000 },
      time.now,
    );
    const network = new Network(time, stage, new Chance(1, 'network'), { wayMs: [1, 1], faultRate: 0 });
    const commands = new RedisCommands(stage, {
      following: ignore,
      promoting: ignore,
      rewriting: ignore,
      effect: ignore,
    });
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
    let ids = 0;
    return simulatedStage(
      (node) => {
        const server = stage.server(node);
        return {
          node: () =>
            new SimRedisPort(
              {
                process,
                network,
                node,
                execute: (at, command, from) => commands.execute(at, command, { from, by: '@1' }),
              },
              () => ++ids,
            ),
          write: async () => {
            if (!simulator.takesWrites(server, time.now)) return 'refused';
            server.data = { ...server.data, offset: server.data.offset + 1 };
            return 'written';
          },
          cutConnections: async () => {
            for (const connection of server.connections.values()) connection.onEnd();
            server.connections.clear();
          },
          kill: async () => simulator.endProcess(server, 'crashed', time.now),
          hang: async () => simulator.hang(server, { by: 'nothing' }, time.now),
          wake: async () => simulator.goOn(server, time.now),
          startLoading: async () => {
            simulator.endProcess(server, 'crashed', time.now);
            simulator.startProcess(server, time.now);
            return async () => pass(server.loadMs);
          },
          saveSlowly: async () => async () => pass(server.saveMs),
        };
      },
      () => pass(1_000),
      () => clearInterval(clock),
    );
  },
  neverModelled,
);
