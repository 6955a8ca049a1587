import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lanLines, pairLines } from '../../../reconcilers/adopt/group-draft.ts';
import { type MeasuredLink, timingsFor } from '../../../reconcilers/adopt/timings.ts';

const near: MeasuredLink = { from: 'a', to: 'b', ms: 0.3 };

test('a group on a LAN gets the fast timings for its kind of controller', () => {
  assert.deepEqual(timingsFor([near], 'one'), {
    lines: lanLines,
    message:
      'The longest round trip is under 1 ms (a to b), so the group gets the fast timings for a LAN in spec.failover.',
  });
  assert.equal(timingsFor([near], 'onEachNode').lines, pairLines);
});

test('one distant link keeps the defaults, and is named', () => {
  for (const controllers of ['one', 'onEachNode'] as const)
    assert.deepEqual(timingsFor([near, { from: 'this machine', to: 'b', ms: 150.4 }, near], controllers), {
      lines: '',
      message:
        'The longest round trip is 150 ms (this machine to b), so the group keeps the default timings of spec.failover.',
    });
});

test('a link that could not be measured does not count as a LAN', () => {
  const { lines, message } = timingsFor([near, { from: 'b', to: 'a', ms: undefined }], 'one');
  assert.equal(lines, '');
  assert.match(message, /from b to a could not be measured/);
  assert.equal(timingsFor([], 'one').lines, '');
});
