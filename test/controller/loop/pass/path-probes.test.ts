import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as answered } from 'node:timers/promises';
import { PathProbes } from '../../../../controller/loop/pass/path-probes.ts';
import type { GroupNode } from '../../../../controller/ports/group-nodes.ts';
import type { Endpoint } from '../../../../controller/ports/redis-node.ts';
import type { RedisView } from '../../../../reconcilers/facts/observation.ts';
import { primaryView, replicaOf } from '../../../reconcilers/group-of.ts';
import { endless } from '../../../support/fakes/lifetime.ts';

const stalled = replicaOf('a', { lastIoSeconds: 9, offset: 1 });

/** `probe` lets some time pass, and says whether b is reported to reach its primary. */
function stage(reply: Promise<boolean>) {
  let now = 0;
  const probes = new PathProbes(endless({ now: () => now, sleep: async () => undefined }));
  const asked: string[] = [];
  const reaches = ({ host }: Endpoint): Promise<boolean> => {
    asked.push(host);
    return reply;
  };
  const nodes = [{ name: 'a' }, { name: 'b', host: { reaches } }] as unknown as GroupNode[];
  const probe = async (laterMs: number, b: RedisView = stalled, a: RedisView = primaryView()) => {
    await answered();
    now += laterMs;
    const observations = Object.entries({ a, b }).map(([name, redis]) => ({
      name,
      redis,
      host: { state: 'none' as const },
    }));
    return probes.take(nodes, observations)[1]?.reachesPrimary === true;
  };
  return { probe, asked };
}

test('the host of a stalled replica is asked, and its yes goes with one look', async () => {
  const { probe, asked } = stage(Promise.resolve(true));
  assert.deepEqual([await probe(0), await probe(100), await probe(100)], [false, true, false]);
  assert.deepEqual(asked, ['a']);
});

test('a yes does not count when it is old, or is about another address', async () => {
  const { probe } = stage(Promise.resolve(true));
  await probe(0);
  assert.equal(await probe(2_000), false);
  assert.equal(await probe(100, { ...stalled, of: { host: 'c', port: 6379 } }), false);
});

test('a host that says no is asked again after a pause', async () => {
  const { probe, asked } = stage(Promise.resolve(false));
  assert.deepEqual([await probe(0), await probe(250), await probe(250)], [false, false, false]);
  assert.equal(asked.length, 2);
});

test('a host runs one probe at a time', async () => {
  const { probe, asked } = stage(new Promise(() => undefined));
  await probe(0);
  await probe(5_000);
  assert.equal(asked.length, 1);
});

test('nothing is asked while the link works, or while the primary is unreachable', async () => {
  const { probe, asked } = stage(Promise.resolve(true));
  await probe(0, replicaOf('a'));
  await probe(1_000, stalled, { state: 'silent' });
  assert.deepEqual(asked, []);
});
