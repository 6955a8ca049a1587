import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { releaseNodes } from '../../controller/loop/pass/release-nodes.ts';
import { hasWriteFence } from '../../reconcilers/facts/closed-to-writes.ts';
import { startProcess } from '../support/node/server.ts';
import { anything, happen, healEverything, type WorldEvent } from '../support/world/events.ts';
import { SimGroup } from '../support/world/sim-group.ts';
import { simClock } from '../support/world/sim-ports.ts';
import { propertyRuns } from './property-runs.ts';

/** What an administrator may have in redis.conf. */
const ownConfig = fc.record({
  'repl-ping-replica-period': fc.constantFrom('10', '1', '4'),
  'min-replicas-to-write': fc.constant('0'),
  'min-replicas-max-lag': fc.constantFrom('10', '3', '7'),
  'replica-ignore-disk-write-errors': fc.constantFrom('no', 'yes'),
  'replica-read-only': fc.constantFrom('yes', 'no'),
  'repl-backlog-ttl': fc.constantFrom('3600', '60'),
  'repl-diskless-sync-delay': fc.constantFrom('5', '0', '9'),
  'repl-backlog-size': fc.constantFrom('1048576', '536870912'),
  'tcp-keepalive': fc.constantFrom('300', '3'),
});

const history = fc.record({
  names: fc.constantFrom(['a', 'b'], ['a', 'b', 'c']),
  leaseSeconds: fc.constantFrom(0, 15),
  configs: fc.tuple(ownConfig, ownConfig, ownConfig),
  isSettled: fc.boolean(),
  events: fc.array(anything, { maxLength: 40 }),
  // A temporary setting lasts only a moment, so some histories end in the middle of a switchover.
  ending: fc.constantFrom<WorldEvent[]>([], [{ kind: 'request', node: 1 }, { kind: 'pass' }]),
});

test('after any history of faults, a release leaves every node with the settings that it had before', async () => {
  await fc.assert(
    fc.property(history, async ({ names, leaseSeconds, configs, isSettled, events, ending }) => {
      const group = new SimGroup(names, leaseSeconds);
      const { world } = group;
      const servers = names.map((name, at) => ({ server: world.get(name), before: { ...configs[at] } }));
      for (const { server, before } of servers)
        Object.assign(server, { config: { ...before }, savedConfig: { ...before } });
      if (isSettled) assert.ok(await group.settle());
      for (const event of [...events, ...ending]) await happen(group, event);
      // The faults end, but the controller makes no further pass.
      healEverything(group);
      for (const { server } of servers) startProcess(server, world.now);
      const { status, spec } = group;
      if (status.currentPrimary === undefined) return;

      const nodes = group.nodes();
      const seen = await Promise.all([...nodes.values()].map(({ redis }) => redis.observe()));
      const primaries = seen.filter((view) => view.state === 'answers' && view.role === 'primary');
      assert.deepEqual(await releaseNodes({ group: { spec }, nodes, status }, simClock(world)), []);

      for (const [at, { server, before }] of servers.entries()) {
        const view = seen[at];
        const shown = view?.state === 'answers' ? view.config : {};
        const isFenced = view?.state === 'answers' && view.role === 'primary' && hasWriteFence(view);
        const isRival: boolean = isFenced && primaries.length > 1 && server.name !== status.currentPrimary;
        const fence = ['min-replicas-to-write', 'min-replicas-max-lag'];
        const closed: object = isRival ? Object.fromEntries(fence.map((name) => [name, shown[name]])) : {};
        assert.deepEqual({ ...server.config }, { ...before, ...closed }, server.name);
        if (isRival) continue;
        assert.deepEqual({ ...server.savedConfig }, { ...before }, `the config file of ${server.name}`);
      }
    }),
    propertyRuns(),
  );
});
