import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LastObservations } from '../../../../controller/adapters/leadership/last-observations.ts';
import { nodeMemory } from '../../../../reconcilers/facts/memory.ts';
import type { Observation } from '../../../../reconcilers/facts/observation.ts';

const seen = (link: string, begunAt: number) =>
  ({
    begunAt,
    nodes: [
      {
        name: 'b',
        host: { state: 'none' },
        redis: { state: 'answers', role: 'replica', link, lastIoSeconds: 1, of: { host: 'a', port: 1 } },
      },
    ],
  }) as unknown as Observation;

test("a term knows when the replica last heard its primary, by the term's own clock", () => {
  let now = 50_000;
  const observations = new LastObservations(() => now);
  observations.note({ observation: seen('up', 900), now: 1_000 });
  now += 5_000;
  observations.note({ observation: seen('down', 5_900), now: 6_000 });
  assert.equal(nodeMemory(observations.memory(700_000), 'b').heard?.at, 700_000 - 5_000 - 100 - 1_000);
});
