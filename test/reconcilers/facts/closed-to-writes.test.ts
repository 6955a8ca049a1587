import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fenceNamed, isClosedToWrites, refusesAlone } from '../../../reconcilers/facts/closed-to-writes.ts';
import { primaryView } from '../group-of.ts';

/** By min-replicas-to-write: whether the controller has closed it to all writes, and whether it takes none alone. */
const cases: readonly (readonly [string | undefined, string, boolean, boolean])[] = [
  [undefined, 'an unknown figure', false, false],
  ['0', 'Redis as it comes', false, false],
  ['1', 'a primary that needs its standby', false, true],
  ['2', "a user's own value", false, true],
  ['1000', "a node's own watch", false, true],
  ['1001', 'the controller', true, true],
  ['1002', 'its start', true, true],
];

for (const [figure, whose, isClosed, refuses] of cases)
  test(`min-replicas-to-write ${figure ?? 'unknown'} (${whose}): ${isClosed ? 'closed to writes' : refuses ? 'refuses writes alone' : 'writes alone'}`, () => {
    const view = primaryView({ config: figure === undefined ? {} : { 'min-replicas-to-write': figure } });
    assert.deepEqual([isClosedToWrites(view), refusesAlone(view)], [isClosed, refuses]);
  });

test("the released values keep their names, and a user's own value has none", () => {
  assert.deepEqual(['0', '1', '1000', '1001', 1002, '2', undefined].map(fenceNamed), [
    'off',
    'fenced',
    'closedByWatchdog',
    'closedByController',
    'closedAtStart',
    undefined,
    undefined,
  ]);
});
