import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scriptFindings } from '../../../reconcilers/findings/script-writes.ts';
import { groupOf, replicaOf } from '../group-of.ts';

for (const [version, isReported] of [
  ['Redis 6.2.0', true],
  ['Redis 6.2.6', true],
  ['Redis 6.2.7', false],
  ['Redis 6.2.14', false],
  ['Redis 6.9.240', true],
  ['Redis 6.9.241', false],
  ['Redis 7.0.0', false],
  ['Valkey 7.2.5', false],
] as const)
  test(`the scripts of ${version} ${isReported ? 'bypass' : 'obey'} the write fence`, () => {
    const group = groupOf({ nodes: { ct101: { redis: replicaOf('ct100', { version }) } } });
    assert.deepEqual(
      scriptFindings(group).map(({ subject }) => subject),
      isReported ? ['ct101'] : [],
    );
  });
