import assert from 'node:assert/strict';
import { emptyData } from '../../support/node/history.ts';
import { endProcess, snapshotFile } from '../../support/node/server.ts';
import { calm, simNodes } from '../../support/world/sim-ports.ts';
import { World } from '../../support/world/world.ts';
import { hostConformance } from './host.suite.ts';

const redisUnit = 'redis.service';

hostConformance('the simulated host', async () => {
  const world = new World(['a'], ['bot.service', 'second.service']);
  const [machine, server] = [world.host('a'), world.get('a')];
  const host = () => simNodes(world, calm()).get('a')?.host ?? assert.fail();
  const unit = (name: string) => machine.units.get(name) ?? assert.fail(name);
  for (const one of machine.units.values()) one.kind = 'missing';
  machine.hasRedisUnit = false;
  // A host stops only a Redis that serves nobody.
  server.savedRole = { role: 'replica', of: 'nobody' };
  endProcess(server, 'stopped', world.now);
  return {
    host,
    reportsChanges: false,
    knowsEnds: false,
    lease: 'kept',
    define: async (name, { runsOnce, stopsSlowly, ...traits } = {}) => {
      const kind = (runsOnce && 'once') || (stopsSlowly && 'slow') || 'ready';
      if (name === redisUnit) machine.hasRedisUnit = true;
      else Object.assign(unit(name), { kind, stopMs: 60_000, ...traits });
    },
    crash: async (name) =>
      name === redisUnit ? endProcess(server, 'crashed', world.now) : world.crashUnit('a', name),
    runs: async (name) => (name === redisUnit ? server.incarnation : unit(name).runs),
    startByDyingController: async (name) => {
      await host().startUnits([name], 1);
    },
    // A data set has no content, so its replication ID carries the text.
    write: async (content) => {
      server.snapshot = { ...emptyData(content), offset: content.length };
      return snapshotFile;
    },
    read: async (path) => {
      const copy = machine.copies.find(({ file }) => file.path === path);
      return (path === snapshotFile ? server.snapshot : copy?.data)?.segment.id;
    },
    strike: async () => undefined,
  };
});
