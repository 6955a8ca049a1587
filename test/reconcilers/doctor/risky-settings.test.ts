import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redisFindings } from '../../../reconcilers/doctor/redis-checks.ts';
import { type GroupOptions, groupOf, replicaOf } from '../group-of.ts';

const gib = 2 ** 30;

function adviceOn(settings: Record<string, string>, options: GroupOptions = {}) {
  const group = groupOf(options);
  const machine = { memoryBytes: gib, cutOffFrom: [] };
  const nodes = group.nodes.map((facts) => ({ facts, machine, settings, logs: {} }));
  return redisFindings({ group, nodes, refusedLogins: [], openSecrets: [] })[0] ?? assert.fail();
}

const standbyWith = (view: object): GroupOptions => ({
  nodes: { ct101: { redis: replicaOf('ct100', view) } },
});

for (const [name, value, view, cost] of [
  ['maxmemory', String(gib), { usedMemoryBytes: 0.7 * gib }, /ct101 would have no room/],
  ['stop-writes-on-bgsave-error', 'no', { diskFailing: true }, /ct101 would refuse writes/],
  ['repl-backlog-size', '16384', { usedMemoryBytes: gib, maxMemoryBytes: gib }, /ct101 would have no room/],
] as const) {
  test(`${name} gets no step while the better value would harm any node`, () => {
    const { message, remedies } = adviceOn({ [name]: value }, standbyWith(view));
    assert.match(message, cost);
    assert.doesNotMatch(message, /spec\.redis\.config/);
    assert.equal(remedies, undefined);
  });

  test(`${name} otherwise gets its later cost and an edit of the spec, and never a command`, () => {
    const { message, remedies } = adviceOn({ [name]: value });
    assert.ok(message.includes(`To accept that, set spec.redis.config.${name} to `), message);
    assert.equal(remedies, undefined);
  });
}
