import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simAddressUnit } from '../../support/node/held-address.ts';
import { checkWorld } from './check-world.ts';
import type { ModelScope } from './model-state.ts';
import { replay } from './replay.ts';
import { rootsOf } from './roots.ts';
import { mutantWorld, reducedWorlds } from './worlds.ts';

const limits = { mostStates: 500_000, mostViolations: 10 };

for (const { nodes, units, parts } of reducedWorlds)
  for (const scope of parts)
    test(`every state of ${nodes} nodes and ${units} units, within the bounds of the reduced run, is as it must be`, async () => {
      const { states, complete, violations, measured, maxStepsToConverge } = await checkWorld({
        scope,
        ...limits,
      });
      assert.deepEqual(
        violations.map(({ message, path }) => `${message}: ${path.join('|')}`),
        [],
      );
      assert.ok(complete);
      assert.ok(states > 2_000 && measured > 100 && maxStepsToConverge > 0, 'too little was looked at');
    });

test('a controller that takes over an open change looks again at once: no tick of the model passes in between', async () => {
  const scope: ModelScope = { ...mutantWorld, events: 9, writes: 9, nodes: ['a', 'b', 'c'] };
  const path = ['at rest', 'crash a (disk none)', 'start a', 'pass, before record (3): answer lost, applied'];
  const lines: string[] = [];
  await replay(scope, await rootsOf(scope), path, (line) => lines.push(line));
  assert.deepEqual(
    lines.filter((line) => line.startsWith('!!')),
    [],
  );
});

test('after a primary has died in a planned move, the next host waits until the old one has removed the address', async () => {
  const scope: ModelScope = { ...mutantWorld, events: 9, writes: 9, units: [simAddressUnit] };
  const path = ['at rest', 'request b', 'pass, before look at b (1): crash a (disk full)', 'tick', 'pass'];
  const lines: string[] = [];
  await replay(scope, await rootsOf(scope), path, (line) => lines.push(line));
  assert.deepEqual(
    lines.filter((line) => line.startsWith('!!')),
    [],
  );
});

test('an unfenced primary that is powered on again behind a partition is not open when its standby is promoted', async () => {
  const scope: ModelScope = { ...mutantWorld, events: 9, writes: 9 };
  const path = 'failed over|power on a|pass|tick|tick|pull b|pass|tick|pass|power on b|pass'.split('|');
  const lines: string[] = [];
  await replay(scope, await rootsOf(scope), path, (line) => lines.push(line));
  assert.deepEqual(
    lines.filter((line) => line.startsWith('!!')),
    [],
  );
});

test('a standby that is promoted by hand between two distant looks starts no program before the lease has ended', async () => {
  const scope: ModelScope = {
    ...mutantWorld,
    only: [''],
    events: 9,
    writes: 9,
    nodes: ['a', 'b'],
    fences: false,
  };
  const path = 'at rest|tick|pull a|promote b by hand|pass|tick|tick|pass'.split('|');
  const lines: string[] = [];
  await replay(scope, await rootsOf(scope), path, (line) => lines.push(line));
  assert.deepEqual(
    lines.filter((line) => line.startsWith('!!')),
    [],
  );
});
