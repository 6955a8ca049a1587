import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseInfo } from '../../../../controller/adapters/redis/probe/info.ts';
import { UnappendedWrites } from '../../../../controller/adapters/redis/probe/unappended-writes.ts';
import { primaryView } from '../../../reconcilers/group-of.ts';

type Probe = readonly [offset: number, aofBytes: number, unsavedChanges: number, rewriting: 0 | 1];

function sizes(version: string, probes: readonly Probe[]) {
  const writes = new UnappendedWrites();
  return probes.map(([offset, aofBytes, unsavedChanges, rewriting]) => {
    const seen = primaryView({ version, offset, aofBytes, unsavedChanges });
    const view = writes.countedIn(seen, parseInfo(`aof_rewrite_in_progress:${rewriting}`));
    return view.state === 'answers' ? view.aofBytes : undefined;
  });
}

const firstRewrite: readonly Probe[] = [
  [0, 100, 0, 0],
  [500, 300, 10, 1],
  [574, 300, 12, 1],
  [588, 300, 12, 1],
  [588, 250, 12, 0],
];

test('writes that Redis 6.2 does not append count in the size of its AOF until the rewrite ends', () => {
  assert.deepEqual(sizes('Redis 6.2.14', firstRewrite), [100, 600, 674, 674, 250]);
  assert.deepEqual(sizes('Redis 7.0.15', firstRewrite), [100, 300, 300, 300, 250]);
});

test('what WAIT and PING add to the stream during an ordinary rewrite is not counted', () => {
  const probes: Probe[] = [
    [0, 100, 0, 0],
    [200 + 5 * 37 + 14, 300, 5, 1],
  ];
  assert.deepEqual(sizes('Redis 6.2.14', probes), [100, 300]);
});
